/**
 * A guideline: the response is stored whether it succeeded or failed. Comparing requests is optional, and 400 for another
 * request is a recommendation. The header is declared with the format `uuid`.
 */
import type { Contract } from "../model/target/contract.ts";

export const zalando: Contract = {
  id: "zalando",
  title: "Zalando REST guideline 230",
  source: "https://opensource.zalando.com/restful-api-guidelines/#230",
  asOf: "2026-12-01",
  key: {
    placement: { header: "Idempotency-Key" },
    maxLength: "undocumented",
    missing: "executes",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "verbatim", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: [{ status: 400 }],
  mismatchInFlight: "undocumented",
  stored: { validation: ["stored"], failedBeforeEffect: ["stored"], declined: "undocumented" },
  retentionMs: 86_400_000,
  afterRetention: ["new"],
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: { "no-replay-across-mismatch": "should", "every-outcome-field-is-fingerprinted": "should" },
};
