/** Keeps a key for one hour. Reusing it with a different payload or endpoint gets 400. */
import { profile } from "./profile.ts";

export const mollie = profile({
  id: "mollie",
  title: "Mollie",
  source: "https://docs.mollie.com/overview/api-idempotency",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, missing: "executes", format: "visible-ascii" },
  scope: { endpoint: ["mismatch"] },
  replay: { body: "verbatim", marker: { header: "idempotent-replayed", value: "true" } },
  inFlight: { answers: [{ status: 409 }] },
  mismatch: [{ status: 400 }],
  mismatchInFlight: [{ status: 400 }, { status: 409 }],
  retentionMs: 3_600_000,
  afterRetention: ["new"],
  internalHeaders: ["idempotent-replayed"],
});
