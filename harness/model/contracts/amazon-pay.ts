/**
 * A key has at most 32 characters, so Idemproof sends UUIDs without dashes. Responses are kept permanently, which this
 * profile models as one year. Each merchant has its own keys.
 */
import { profile } from "./profile.ts";

export const amazonPay = profile({
  id: "amazon-pay",
  title: "Amazon Pay",
  source: "https://developer.amazon.com/docs/amazon-pay-api-v2/idempotency.html",
  asOf: "2026-12-01",
  key: { placement: { header: "x-amz-pay-idempotency-key" }, maxLength: 32, missing: "executes", format: "uuid" },
  scope: { caller: ["separate"] },
  replay: { body: "verbatim" },
  retentionMs: 31_536_000_000,
  afterRetention: ["kept"],
});
