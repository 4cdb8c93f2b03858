/**
 * Timestamps are often whole seconds, so two events can have the same time. Only the sender then knows which is newer.
 */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const equalTimesSameState = {
  id: "equal-times-same-state",
  level: "should",
  statement: "Events with equal timestamps also end in the state of the newest one",
  check: (history: History) => relatedVerdict(history, "inOrder", true),
} as const satisfies Invariant;
