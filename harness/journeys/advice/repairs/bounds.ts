/** Suggests fixes for defects that need neither a race nor a fault. */

import type { EffectBound } from "../../../model/run/effect-bound.ts";
import type { ConfirmedTrial } from "../../../model/run/recipe.ts";
import { baseNameOf } from "../../../model/run/writes.ts";
import { isAt, isLasting, note } from "../../../report/trace/timeline.ts";
import type { Repair, Seen } from "./seen.ts";

const REPAIRS = {
  savedState: {
    id: "restore-guard",
    title: "check the state and the limit of the object before this step takes effect",
    text: "This step had no such effect here when the snapshot was written. Look for a condition, a sum, or a unique index that has changed since.",
  },
  otherOperation: {
    id: "know-operation-by-its-parts",
    title: "know a repeat by all parts that your answer names",
    text: "Put each of those parts into the unique index and into its lookup. If the request cannot run, refuse it.",
  },
  secondUse: {
    id: "finish-object-once",
    title: "let the object, and not the key, decide whether the work is done",
    text: "Update the object only where it still has its old state, or store its id under a unique index.\nMove the amount and make the call only if that has changed a row, on each route that finishes the object.",
  },
  equalEffects: {
    id: "remove-second-step",
    title: "do this step once in each request",
    text: "Two paths of the handler do the same work. Remove one of them, or remove the duplicates from the list that the handler walks.",
  },
  afterUndo: {
    id: "key-each-change",
    title: "give each change of the object a key of its own",
    text: "A key from only the object and the action is the same after an undo. Add the id of the request or event, or a version that each change raises.",
  },
  whileQueued: {
    id: "key-job-by-operation",
    title: "know a job by its operation, and not by its object",
    text: "The queue takes the new job for the one that is still open. Put the id of the request into the id of the job, or refuse the request with 409.",
  },
  otherSender: {
    id: "scope-event-by-sender",
    title: "store the id of an event with its sender",
    text: "Put the sender into the unique index of the event ids, and into each lookup of an id.",
  },
  lostWebhook: {
    id: "reconcile-open-work",
    title: "ask the provider about work that stays open",
    text: "Let a job select the rows that have waited too long, look up each at the provider, and run the code of the webhook for it.",
  },
};

const OF_TWO_STEPS = {
  ...REPAIRS.equalEffects,
  title: "do this work in only one step of the object",
  text: "An earlier request has already done this work. Remove it from one of the two handlers, or mark it on the object, and let both check that mark.",
};

const OF_RETRY = {
  ...REPAIRS.equalEffects,
  title: "send each try of this call with the same provider key",
  text: "Only some requests call twice, so look for a retry after a timeout, or two workers that take one job. Derive the provider key from the operation, outside the retry.",
};

const OF_LATE_STEP = {
  id: "handle-expired-object",
  title: "decide what a late request does with an expired object",
  text: "Check the state and the deadline while you lock the object. If it has expired, reserve its goods again, or refuse the request. Refund a payment that you cannot refuse.",
};

export function boundRepair(seen: Seen, { kind, effects, repeatsStep, isAfterWait }: EffectBound): Repair {
  const places = effects.map(({ place }) => place);
  if (kind === "staleRead") return staleReadRepair(seen, places);
  const { deeds, statements } = seen;
  // A guard stands before the first booking. The last one may be a mail that a job sends.
  const first = deeds.find((one) => isLasting(one) && isAt(one, places));
  const isOfGuard = kind === "savedState" || kind === "secondUse";
  const deed =
    (isOfGuard ? first : undefined) ??
    deeds.findLast((one) => isLasting(one) && isAt(one, places)) ??
    statements.find(({ step }) => step.hasKey);
  const isOfRetry = kind === "equalEffects" && (seen.trial as ConfirmedTrial).plan?.isIntermittent;
  return {
    ...(isAfterWait ? OF_LATE_STEP : repeatsStep ? OF_TWO_STEPS : isOfRetry ? OF_RETRY : REPAIRS[kind]),
    about: deed?.step,
    facts: ["It needs no race and no error."],
  };
}

/**
 * Suggests a fix for a stale read across requests. One customer's early request reads a value, a second customer
 * changes it, and the first customer's later request still relies on the old value.
 */
function staleReadRepair({ first, effects }: Seen, places: readonly string[]): Repair {
  const reads = first.filter(({ step }) => step.reads.some((table) => places.map(baseNameOf).includes(table)));
  // Prefer a read without the idempotency key, because the lookup of that key may read the same table.
  const read = reads.find(({ step }) => !step.hasKey) ?? reads[0];
  return {
    id: "decide-in-writing-request",
    title: "decide in the request that writes",
    text: "Check the limit again, or draw the number, in the transaction of the last write, under a lock or a unique index.\nOr let the earlier request reserve what it offers.",
    about: (read ?? effects.at(-1))?.step,
    notes: read
      ? [note(read.step, () => "the first flow still trusts this result after the second one has written")]
      : [],
    facts: ["It needs no simultaneous requests: two open forms are enough."],
  };
}
