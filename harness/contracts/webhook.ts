/**
 * What a sender of webhooks may expect of a receiver: any 2xx acknowledges the message, and nothing else is promised. Harm is
 * judged all the same, so a message must take effect once.
 */
import type { Contract } from "../model/target/contract.ts";
import { ACKNOWLEDGED } from "../model/target/delivery.ts";

export const webhook: Contract = {
  id: "webhook",
  title: "A receiver of webhooks",
  source: "https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md",
  asOf: "2026-12-01",
  key: {
    placement: { body: "/id" },
    maxLength: "undocumented",
    missing: "undocumented",
    malformed: "undocumented",
    caseSensitive: "undocumented",
    format: "uuid",
  },
  scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
  fingerprint: "none",
  replay: { body: "current-state", statuses: [...ACKNOWLEDGED], headers: [], marker: null },
  inFlight: { answers: "undocumented", retryAfter: "optional" },
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" },
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
  levels: {},
};
