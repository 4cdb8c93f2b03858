/** Two requests must have the effects of one, and an "already done" response must be true. */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const oncePerObject = {
  id: "once-per-object",
  level: "must",
  statement: "A repeated request takes effect once for each object",
  check: (history: History) => relatedVerdict(history, "once"),
} as const satisfies Invariant;
