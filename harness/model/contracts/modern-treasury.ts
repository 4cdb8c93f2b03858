/** Stores only successful responses. An idempotency key is scoped to the caller's API key, not to the route. */
import { profile } from "./profile.ts";

export const modernTreasury = profile({
  id: "modern-treasury",
  title: "Modern Treasury",
  source: "https://docs.moderntreasury.com/reference/idempotent-requests",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, missing: "executes", format: "visible-ascii" },
  scope: { caller: ["separate"], endpoint: ["shared", "mismatch"] },
  replay: { body: "verbatim" },
  inFlight: { answers: [{ status: 409 }] },
  stored: { validation: ["released"], failedBeforeEffect: ["released"], declined: ["released"] },
  retentionMs: 86_400_000,
  // Only a recommendation, because Modern Treasury does not document the response to a reused key with a different
  // payload.
  levels: { "no-replay-across-mismatch": "should" },
});
