/**
 * Checks that different messages about one fact, such as a payment, take effect once. Deduplication by message id is
 * not enough for that.
 */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const sameFactCountsOnce = {
  id: "same-fact-counts-once",
  level: "must",
  statement: "If several messages announce one fact, its effect happens once",
  check: (history: History) => relatedVerdict(history, "same"),
} as const satisfies Invariant;
