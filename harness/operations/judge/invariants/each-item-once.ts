/** Several runs of a scheduled operation must have the effects of one fault-free run. */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const eachItemOnce = {
  id: "each-item-once",
  level: "must",
  statement: "Scheduled runs handle each item once, and leave none behind",
  check: (history: History) => relatedVerdict(history, "scheduled"),
} as const satisfies Invariant;
