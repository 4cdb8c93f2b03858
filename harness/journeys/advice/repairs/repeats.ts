/** Suggests fixes for a request that takes effect again when it is retried. */

import { JOB_AFTER_ITS_END, RETRY_AT_LIMIT } from "../../../model/run/trial-identity.ts";
import { upsertClauseOf } from "../../../model/text/sql.ts";
import {
  type Deed,
  isAt,
  isChange,
  isLasting,
  isSameActor,
  isWrite,
  note,
  rowsOf,
} from "../../../report/trace/timeline.ts";
import { writesOnce } from "../../judge/right-ends.ts";
import { amountIn } from "../../judge/roles/rank.ts";
import { isInbox } from "../../judge/roles/roles.ts";
import { stepsOfNewKey, transactionOf } from "./key-layer.ts";
import { quoted, type Repair, type Seen, type Statement, tablesOf } from "./seen.ts";

/** Detects a retry that finds the row of the first request, and still changes the state. */
export function recognisedRepeat({ first, last, route, wrong: [worst] }: Seen): Repair | undefined {
  const isFound = ({ step }: Statement): boolean =>
    step.kind === "read" &&
    Boolean(rowsOf(step)) &&
    first.some((one) => one.step.text === step.text && rowsOf(one.step) === 0 && step.digest === one.step.digest);
  const lookup = last.find(isFound);
  const write = last.findLast((one) => isLasting(one) && isAt(one, route.places.slice(0, 1)));
  const writesAfterLookup = lookup && write && write.step.at >= lookup.step.at;
  if (!writesAfterLookup || route.damage !== "undone-state") return undefined;
  return {
    id: "skip-what-is-done",
    about: write.step,
    title: "let a repeat leave the state as it is",
    text: "When the request is known, respond with a success and return before this write.",
    facts: [`The repeat finds the first request with ${quoted(lookup)}, and still changes ${worst?.column}.`],
    notes: [note(lookup.step, () => "this finds the first request")],
  };
}

/** Detects a duplicate that continues although its conditional write has changed no row. */
export function ignoredGuard(seen: Seen): Repair | undefined {
  const { statements, effects, violation, group, route } = seen;
  // Count only inserts that record the request or book an amount.
  // An "insert if missing" of a customer is no duplicate check.
  const receipts = writesOnce(group)
    .filter((change) => change.kind === "insert" && !route.places.includes(change.place))
    .filter((change) => isInbox(group, change.place) || amountIn(group, { change, side: "extra" }) !== undefined)
    .map(({ place }) => place);
  const isGuard = (one: Statement): boolean =>
    isWrite(one) &&
    rowsOf(one.step) === 0 &&
    (one.step.hasKey === true || /^(update|delete) /.test(one.step.text) || isAt(one, receipts));
  const isLate = (guard: Statement): boolean =>
    statements.some((one) => one.step.text === guard.step.text && isLasting(one) && !isSameActor(one, guard));
  const guard = statements.find(
    (one) => isGuard(one) && isLate(one) && one.fate !== "undone" && effects.some((effect) => isSameActor(effect, one)),
  );
  if (guard === undefined || violation.harm !== "twice") return undefined;
  const own = effects.filter((one) => isSameActor(one, guard));
  const isInPlace = own.every(
    ({ step }) => step.at > guard.step.at && (step.type === "call" || step.transaction === guard.step.transaction),
  );
  return {
    id: guard.step.hasKey ? "atomic-claim" : "guard-the-write",
    about: guard.step,
    title: "go on only if this statement has changed a row",
    text: `${isInPlace ? "" : `Run it first, in ${transactionOf(seen)}. `}If it changes no row, another request has the work: roll back, and replay or refuse.`,
    facts: [`${quoted(guard)} changes no row for the second request, which still does the work.`],
    notes: [note(guard.step, () => "this changes nothing, but the request still does its work")],
  };
}

/**
 * Detects idempotency keys kept in process memory: only a retry on another replica runs again,
 * and no statement uses the key.
 */
export function keysInMemory({ trial, last, effects }: Seen): Repair | undefined {
  if (!trial.end.needsTwoReplicas || last.some(({ step }) => step.hasKey)) return undefined;
  return {
    id: "share-keys",
    about: effects.at(-1)?.step,
    title: "keep the keys where every process sees them",
    text: "Store the key in a database, under a unique index, before the work or in its transaction. Memory is also lost in each restart.",
    facts: ["A repeat to the same replica is safe. A repeat to another one takes effect again."],
  };
}

/** Detects two copies that both run in the one process that has their key in its memory. */
export function lateKeyInMemory({ trial, violation, effects }: Seen): Repair | undefined {
  const isOfCopies = trial.end.identity?.family === "duplicate-race" && violation.harm === "twice";
  if (!trial.plan?.staysOnReplica || !isOfCopies) return undefined;
  return {
    id: "atomic-claim",
    about: effects.at(-1)?.step,
    title: "claim the key before the work begins",
    text: "Look the key up and mark it as pending in one step, before this write. Let a duplicate wait, or respond with 409.",
    facts: ["A later repeat to the same replica is safe. Two copies at once both run there."],
  };
}

export function unrecordedRequest(seen: Seen): Repair | undefined {
  const { group, trial, violation, first, last } = seen;
  const again = last.find((one) => isLasting(one) && first.some(({ step }) => step.text === one.step.text));
  const isStored = first.some((one) => one.step.hasKey && isWrite(one));
  const miss = last.find(({ step }) => !isStored && step.kind === "read" && step.hasKey && rowsOf(step) === 0);
  const isLookup = (one: Statement): boolean =>
    one.step.kind === "read"
      ? one.step.hasKey === true && (isStored || rowsOf(one.step) !== 0)
      : one.step.writes.length > 0 && (!isChange(one) || upsertClauseOf(one.step.text) !== undefined);
  const isAccepted = trial.end.responses.every(({ reading }) => reading === "success");
  const hasRunTwice = violation.harm === "twice" && trial.sent.length >= 2 && isAccepted;
  if (!again || !hasRunTwice || last.some(isLookup)) return undefined;
  const onceBy = group.facts.onceBy[group.name];
  const id =
    onceBy === "event" ? "the id of the event" : onceBy === "header" || onceBy === "field" ? "the key" : undefined;
  return (
    id && {
      id: "recognise-retries",
      about: (miss ?? again).step,
      ...(miss && { notes: [note(miss.step, () => `this finds nothing, because no statement has stored ${id}`)] }),
      title: `record ${id}, and skip the work if it is there`,
      text: [
        `Insert ${id} under a unique index, first in ${transactionOf(seen)}. Go on only if it was new. Allow no null in its column.`,
        ...stepsOfNewKey(seen),
        onceBy === "event"
          ? "Acknowledge a known event with a success."
          : "Store the response with the key, and send it to each retry.",
      ].join("\n"),
      facts: [`No statement of the repeat finds ${id}, and it commits ${quoted(again)} again.`],
    }
  );
}

/** Suggests a fix for a repeated request without an idempotency key: check the object's status, or introduce a key. */
export function unguardedRepeat({ group, first, last, effects, violation }: Seen): Repair | undefined {
  const isOfLast = (one: Deed): boolean => last.some((own) => isSameActor(own, one));
  const again = effects.find(isOfLast);
  const onceBy = group.facts.onceBy[group.name];
  const hasKey = onceBy !== undefined && onceBy !== "owner";
  if (again === undefined || violation.harm !== "twice" || hasKey) return undefined;
  const setsState = (one: Statement): boolean =>
    isLasting(one) && /^update .*\bset .*(status|state)\w* ?=/.test(one.step.text);
  const update = first.find(setsState);
  const read = last.find(
    ({ step }) =>
      step.at < again.step.at && rowsOf(step) && step.reads.some((one) => update?.step.writes.includes(one)),
  );
  if (update && read)
    return {
      id: "skip-what-is-done",
      about: read.step,
      title: "return early if the state shows that the work is done",
      text: "Check the state after this read, under a lock of its row, and before any write or call.",
      facts: [`The first request commits ${quoted(update)}. The repeat reads that row, and does the work again.`],
      notes: [note(read.step, (stepOf) => `this reads the state that ${stepOf(update.step)} has set`)],
    };
  if (onceBy !== "owner") return undefined;
  return {
    id: "recognise-retries",
    about: again.step,
    title: "give each request a key, and skip the work if it is known",
    text: "Let the client send an `Idempotency-Key`, or put a random token into the form. Insert it under a unique index, in the transaction of this write.",
    facts: ["The request has no key, so a repeat looks like a new request."],
  };
}

export function limitBeforeKey({ trial, violation, last }: Seen): Repair | undefined {
  if (trial.end.identity?.name !== RETRY_AT_LIMIT.name || violation.kind !== "refused-despite-effect") return undefined;
  return {
    id: "replay-before-checks",
    about: last.find((one) => tablesOf(one).length > 0)?.step,
    title: "return the stored response before you check the limit",
    text: "The first request has used up the balance or the stock. Look up the key first, so that its retry never reaches that check.",
    facts: ["A retry gets the first response only while there is room for one more request."],
  };
}

export function finishedJobTaken({ trial }: Seen): Repair | undefined {
  if (trial.end.identity?.name !== JOB_AFTER_ITS_END.name) return undefined;
  return {
    id: "skip-finished-jobs",
    about: undefined,
    title: "let the poll skip a job that has ended",
    text: "Mark the job as done, or delete it, in the transaction of its work. Let the poll check that mark beside the time of the lease.",
    facts: ["No request is repeated, and nothing fails. The job runs again when its lease runs out."],
  };
}
