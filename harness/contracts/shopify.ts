/**
 * GraphQL. The mutation takes its key as `@idempotent(key: $idempotencyKey)`. Errors stand in its `userErrors`, under the
 * name of the mutation: a target file names them in `refused`.
 */
import type { Contract } from "../model/target/contract.ts";

export const shopify: Contract = {
  id: "shopify",
  title: "Shopify GraphQL Admin",
  source: "https://shopify.dev/docs/api/usage/implementing-idempotency",
  asOf: "2026-12-01",
  key: {
    placement: { body: "/variables/idempotencyKey" },
    maxLength: "undocumented",
    missing: "undocumented",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "undocumented",
  replay: { body: "current-state", statuses: [], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: 86_400_000,
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
