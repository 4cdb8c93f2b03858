/** Checks out-of-order delivery. Senders do not guarantee an order, so an old event can arrive after a newer one. */
import type { History } from "../../../model/run/history.ts";
import type { Invariant } from "../../../model/run/invariant.ts";
import { relatedVerdict } from "../ledger/related-verdict.ts";

export const anyOrderSameState = {
  id: "any-order-same-state",
  level: "must",
  statement: "The events of one object end in the same state, in whichever order they arrive",
  check: (history: History) => relatedVerdict(history, "inOrder"),
} as const satisfies Invariant;
