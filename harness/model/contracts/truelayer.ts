/**
 * The documentation says that a different payload gets an error, but not which one. It does not show the response to a
 * retry.
 */
import { profile } from "./profile.ts";

export const truelayer = profile({
  id: "truelayer",
  title: "TrueLayer Payments v3",
  source: "https://docs.truelayer.com/docs/add-idempotency-to-your-payments-requests.md",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, format: "uuid" },
  replay: { body: "current-state" },
  mismatch: [{ status: 400 }, { status: 409 }, { status: 422 }],
  retentionMs: 2_592_000_000,
});
