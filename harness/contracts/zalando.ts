/**
 * A guideline: the response is stored whether it succeeded or failed. Comparing requests is optional, and 400 for another
 * request is a recommendation. The header is declared with the format `uuid`.
 */
import { profile } from "./profile.ts";

export const zalando = profile({
  id: "zalando",
  title: "Zalando REST guideline 230",
  source: "https://opensource.zalando.com/restful-api-guidelines/#230",
  asOf: "2026-12-01",
  key: { placement: { header: "Idempotency-Key" }, missing: "executes", format: "uuid" },
  replay: { body: "verbatim" },
  mismatch: [{ status: 400 }],
  stored: { validation: ["stored"], failedBeforeEffect: ["stored"] },
  retentionMs: 86_400_000,
  afterRetention: ["new"],
  levels: { "no-replay-across-mismatch": "should", "every-outcome-field-is-fingerprinted": "should" },
});
