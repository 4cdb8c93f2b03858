/** The rule for a recorded request: repeats, races, and faults must not change the final result. */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const endsAsCleanSequence = {
  id: "ends-as-clean-sequence",
  level: "must",
  statement: "The state, the calls, and the responses are those of a clean sequence of the same requests",
  check: (history: History) => relatedVerdict(history, "journey"),
} as const satisfies Invariant;
