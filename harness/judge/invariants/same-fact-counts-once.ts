/** Two different messages can announce one payment, so the id of a message does not protect its effect. */
import type { History } from "../../model/run/history.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const sameFactCountsOnce = {
  id: "same-fact-counts-once",
  level: "must",
  statement: "If several messages announce one fact, its effect happens once",
  check: (history: History) => relatedVerdict(history, "same"),
} as const satisfies Invariant;
