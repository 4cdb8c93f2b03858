/**
 * The accepted requests of a race must also be acceptable one after another, and the refused ones must have no effect.
 */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const raceEndsAsSequence = {
  id: "race-ends-as-sequence",
  level: "must",
  statement: "Competing requests end as some sequence of them would",
  check: (history: History) => relatedVerdict(history, "race"),
} as const satisfies Invariant;
