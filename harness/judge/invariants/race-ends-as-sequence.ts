/** The winners of a race must be able to win one after another, and the losers must leave nothing. */
import type { History } from "../../model/run/history.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const raceEndsAsSequence = {
  id: "race-ends-as-sequence",
  level: "must",
  statement: "Competing requests end as some sequence of them would",
  check: (history: History) => relatedVerdict(history, "race"),
} as const satisfies Invariant;
