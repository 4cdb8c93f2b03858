/** Replays the status, headers, and body of every first response, including errors. Keys apply to POST and PATCH. */
import { profile } from "./profile.ts";

export const zuora = profile({
  id: "zuora",
  title: "Zuora",
  source: "https://developer.zuora.com/docs/guides/idempotent-requests",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, maxLength: 254, missing: "executes", format: "visible-ascii" },
  replay: { body: "verbatim", headers: ["content-type"] },
  inFlight: { answers: [{ status: 409 }] },
  mismatch: [{ status: 422 }],
  mismatchInFlight: [{ status: 422 }, { status: 409 }],
  stored: { validation: ["stored"], failedBeforeEffect: ["stored"], declined: ["stored"] },
  retentionMs: 86_400_000,
});
