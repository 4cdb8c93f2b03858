/** Analyses the traced statements of a trial to find how its requests read and wrote the idempotency key. */

import type { Recorded } from "../../../model/run/history.ts";
import type { PlainWrite } from "../../../model/run/plain-write.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import type { TracedStatement } from "../../../model/run/trace.ts";
import { onlyInserts, UNIQUE_VIOLATION } from "../../../model/text/sql.ts";
import { orderOf } from "../../../report/reported-interleaving.ts";
import { deedsOf } from "../../../report/trace/deeds.ts";
import {
  type Deed,
  isChange,
  isLasting,
  isLock,
  isRemoval,
  isStatement,
  rowsOf,
} from "../../../report/trace/timeline.ts";
import type { Incident } from "./incident.ts";
import { tableOf, writesOf } from "./statements.ts";

const ANTI_JOIN = /\bnot (exists|in) ?\(\s*select\b/;

export type Statement = Deed<TracedStatement>;

export interface Bypass {
  /**
   * How a second request passed the key check:
   * - `removed`: a request deleted a record that was complete, or that another request held.
   * - `read-before-lock`: the request did not read the key again after it got its lock.
   * - `ignored`: the request's write of the key changed nothing, but it continued.
   * - `taken-over`: the request took a key that another request had claimed.
   * - `not-unique`: both requests inserted the key.
   * - `found`: the request read the other request's claim, but continued.
   */
  readonly how: "removed" | "read-before-lock" | "ignored" | "taken-over" | "not-unique" | "found";
  readonly text: string;
  /** The request that ran the statement. Undefined if the trace cannot tell. */
  readonly by: Recorded | undefined;
}

/** Finds how a second request passed the key check. Returns null if there is no trace, or it shows no known pattern. */
export function bypassOf(incident: Incident): Bypass | null {
  const own = statementsBy(incident, incident.attempts);
  const executions = own.filter(effectTest(incident)).filter(isLasting);
  const [first] = executions;
  const second = executions.find(({ makers }) => !makers.some((one) => first?.makers.includes(one)));
  const removal = own.find((deed) => isWrongRemoval(incident, deed, own));
  if (removal !== undefined) return bypass("removed", removal);
  if (first === undefined || second?.makers.length !== 1) return null;
  const stepsOf = ({ makers: [maker] }: Statement) => own.filter(({ makers }) => makers.every((one) => one === maker));
  return (
    [second, first].flatMap((one) => pastKey(stepsOf(one), one) ?? []).at(0) ??
    pastClaim(stepsOf(first), stepsOf(second), second) ??
    bothHold(own, first, second)
  );
}

/** Whether the requests changed data without using the key in any statement. */
export function tracesNoKey(incident: Incident): boolean {
  const steps = statementsBy(incident, incident.attempts);
  return steps.some(isLasting) && !steps.some(({ step }) => step.hasKey);
}

/** Returns the last statement with which the `failed` attempt stored its key after an error, if any. */
export function keptAfterError(incident: Incident, failed: Recorded): string | undefined {
  const steps = statementsBy(incident, [failed]);
  const error = steps.findIndex(({ step }) => step.hasFailed || step.kind === "rollback");
  const last = steps.slice(error + 1).findLast((one) => one.step.hasKey && isLasting(one));
  return error < 0 || last === undefined || isRemoval(last) ? undefined : last.step.text;
}

/**
 * Finds an ineffective check for existing work: a read that gives `again` the same result, although `first` has
 * inserted the row.
 */
export function blindGuardOf(incident: Incident, first: Recorded, again: Recorded) {
  const [before, after] = [statementsBy(incident, [first]), statementsBy(incident, [again])];
  const inserts = before.filter((one) => isLasting(one) && one.step.text.startsWith("insert"));
  for (const { step } of before) {
    const rows = rowsOf(step);
    if (step.kind !== "read" || rows === null || (rows > 0 && !ANTI_JOIN.test(step.text))) continue;
    const insert = inserts.find(
      (one) => one.step.at > step.at && one.step.writes.some((to) => step.reads.includes(to)),
    );
    const isSame = ({ step: other }: Statement): boolean =>
      other.text === step.text && other.digest === step.digest && other.result === step.result;
    if (insert !== undefined && after.some(isSame)) return { read: step.text, rows, insert: insert.step.text };
  }
  return undefined;
}

/**
 * Returns the statement with which `failed` stored its result. Applies only if `retry` then read the key and had no
 * error of its own.
 */
export function storedForRetry(incident: Incident, failed: Recorded, retry: Recorded): string | undefined {
  const steps = statementsBy(incident, [retry]);
  const hasFound = steps.some(({ step }) => step.hasKey && step.kind === "read" && rowsOf(step) !== 0);
  if (!hasFound || steps.some((one) => one.step.hasFailed && !one.step.hasKey)) return undefined;
  return statementsBy(incident, [failed]).findLast((one) => one.step.hasKey && isLasting(one))?.step.text;
}

/**
 * Finds a key write that `failed` made after its effect, and that stayed committed although the effect was rolled back.
 */
export function storedTooEarly(incident: Incident, failed: Recorded): string | undefined {
  const steps = statementsBy(incident, [failed]);
  const isEffect = effectTest(incident);
  const undone = steps.findIndex((deed) => deed.fate === "undone" && isEffect(deed));
  if (undone < 0) return undefined;
  return steps.slice(undone).find((one) => one.step.hasKey && isLasting(one) && !isRemoval(one))?.step.text;
}

/** Returns the statement with which the `refused` attempt changed the idempotency key table, if any. */
export function keyChangeBy(incident: Incident, refused: Recorded): string | undefined {
  const record = writesOf(incident).find(({ hasKey }) => hasKey);
  const table = record && tableOf(record)?.split(".").at(-1);
  const isOfRecord = ({ step }: Statement): boolean => step.hasKey === true && step.writes.includes(table ?? "");
  return statementsBy(incident, [refused]).find((one) => isOfRecord(one) && isLasting(one))?.step.text;
}

/** The write of `loser` that a unique constraint refused, in a trace or in an interleaving. */
export function uniqueViolationOf(
  incident: Incident,
  loser: Recorded,
): Pick<PlainWrite, "text" | "hasKey"> | undefined {
  const interleaved = orderOf(incident.history, incident.violation)?.steps ?? [];
  const steps = [
    ...statementsBy(incident, [loser]).map(({ step }) => step),
    ...interleaved.filter(({ attemptId }) => attemptId === loser.attempt.id),
  ];
  const text = steps.findLast(({ result }) => UNIQUE_VIOLATION.test(result))?.text;
  if (text === undefined) return undefined;
  return { text, hasKey: writesOf(incident).some((one) => one.hasKey && text.startsWith(one.text)) };
}

/**
 * Returns a write that `loser` had already committed before its unique violation. Ignores the write that claims the
 * key.
 */
export function committedByLoser(incident: Incident, loser: Recorded): string | undefined {
  const traced = statementsBy(incident, [loser]);
  const refusal = traced.findLastIndex(({ step }) => UNIQUE_VIOLATION.test(step.result));
  const committed =
    refusal < 0
      ? committedInOrder(incident, loser)
      : traced.slice(0, refusal).flatMap((one) => (isLasting(one) ? one.step : []));
  const claim = writesOf(incident).find(({ hasKey, isEffect }) => hasKey && !isEffect);
  return committed.find((step) => tableOf(step) !== null && tableOf(step) !== (claim && tableOf(claim)))?.text;
}

/**
 * The writes that `loser` committed in an interleaving. Interleavings also record a `commit` for writes outside a
 * transaction.
 */
function committedInOrder({ history, violation }: Incident, loser: Recorded): readonly { readonly text: string }[] {
  const own = (orderOf(history, violation)?.steps ?? []).filter(({ attemptId }) => attemptId === loser.attempt.id);
  const steps = own.slice(
    0,
    Math.max(
      0,
      own.findLastIndex(({ result }) => UNIQUE_VIOLATION.test(result)),
    ),
  );
  const endAfter = (index: number) => steps.slice(index).find(({ text }) => /^(commit|rollback)\b/.test(text));
  return steps.filter(({ result }, index) => !/^error| 0$/.test(result) && endAfter(index)?.text.startsWith("commit"));
}

/** Returns a predicate that matches the statements with which a fault-free request writes its effect. */
export function effectTest(incident: Incident): (deed: Statement) => boolean {
  const effects = writesOf(incident).filter(({ isEffect }) => isEffect);
  return (deed) => effects.some((one) => isLike(deed, one));
}

export function statementsBy({ history }: Incident, requests: readonly Recorded[]): readonly Statement[] {
  return deedsOf(history, history.trace?.steps ?? [], history.attempts)
    .filter(isStatement)
    .filter(({ makers }) => makers.length > 0 && makers.every((one) => requests.includes(one)));
}

/** Whether a request deleted a completed key record or another request's claim. It may delete its own claim. */
function isWrongRemoval(incident: Incident, removal: Statement, all: readonly Statement[]): boolean {
  const { step, makers } = removal;
  const writes = writesOf(incident);
  if (!step.hasKey || !isRemoval(removal) || !isLasting(removal)) return false;
  if (writes.some((one) => isLike(removal, one)) || makers.every((one) => isSuccess(incident.history, one)))
    return false;
  const held = all.findLast(
    (one) =>
      one.step.at < (step.endedAt ?? step.at) &&
      !isRemoval(one) &&
      one.step.writes.some((table) => step.writes.includes(table)) &&
      isChange(one) &&
      one.fate !== "undone",
  );
  if (held === undefined) return false;
  const effect = writes.find(({ isEffect }) => isEffect);
  const written = writes.find((one) => isLike(held, one));
  const isComplete = effect !== undefined && written !== undefined && written.commit >= effect.commit;
  return isComplete || !held.makers.some((one) => makers.includes(one));
}

/** Detects `read-before-lock` and `ignored`. `steps` belong to the request that made `effect`. */
function pastKey(steps: readonly Statement[], effect: Statement): Bypass | null {
  const before = steps.slice(0, steps.indexOf(effect));
  const lock = before.findIndex(isLock);
  const isLookUp = ({ step }: Statement): boolean =>
    step.hasKey === true && (/\bfrom\b/.test(step.text) || step.kind === "read");
  const stale = before.slice(0, Math.max(0, lock)).findLast(isLookUp);
  if (stale !== undefined && !before.slice(lock + 1).some(isLookUp) && !before[lock]?.step.text.includes(" from "))
    return bypass("read-before-lock", stale);
  const writes = steps.filter(
    (one) => one.step.hasKey && one.step.writes.length > 0 && !isRemoval(one) && !isLock(one),
  );
  const [claim] = writes;
  const hasClaimed = writes.some((one) => (one === claim || before.includes(one)) && isChange(one));
  return claim && !hasClaimed && (rowsOf(claim.step) === 0 || claim.step.hasFailed) ? bypass("ignored", claim) : null;
}

/** Detects `found`: the loser reads the record that the winner has written, and continues without taking it over. */
function pastClaim(winner: readonly Statement[], loser: readonly Statement[], effect: Statement): Bypass | null {
  const before = loser.slice(0, loser.indexOf(effect)).filter(({ step }) => step.hasKey);
  const read = before.findLast(
    ({ step }) =>
      step.kind === "read" &&
      !step.hasFailed &&
      rowsOf(step) !== 0 &&
      winner.some((one) => one.step.text === step.text && rowsOf(one.step) === 0),
  );
  return read === undefined || before.some(isChange) ? null : bypass("found", read);
}

/** Classifies the cases in which both requests changed the key's record. */
function bothHold(all: readonly Statement[], first: Statement, second: Statement): Bypass | null {
  const [one, other] = [first, second]
    .flatMap(({ makers: [maker] }) => {
      const isOwn = (deed: Statement): boolean => deed.makers.every((each) => each === maker) && isLasting(deed);
      return all.find((deed) => deed.step.hasKey && !isLock(deed) && isOwn(deed)) ?? [];
    })
    .sort((a, b) => a.step.at - b.step.at);
  if (one === undefined || other === undefined || all.some(isRemoval)) return null;
  // An update that both requests run completes the record. It is not a takeover.
  const same = all.find(({ step, makers }) => step.text === other.step.text && makers[0] !== other.makers[0]);
  if (other.step.text.startsWith("update ") && same !== undefined && same.step.at > other.step.at)
    return rowsOf(same.step) === 0 ? bypass("ignored", same) : null;
  if (/^update |\bdo update\b/.test(other.step.text) && other.step.at < second.step.at)
    return bypass("taken-over", other);
  return onlyInserts(other.step.text) && one.step.text === other.step.text ? bypass("not-unique", other) : null;
}

/** Compares by prefix, because only the start of a fault-free write is stored. */
function isLike({ step }: Statement, write: { readonly text: string }): boolean {
  return step.text.startsWith(write.text);
}

function bypass(how: Bypass["how"], { step, makers }: Statement): Bypass {
  return { how, text: step.text, by: makers.length === 1 ? makers[0] : undefined };
}
