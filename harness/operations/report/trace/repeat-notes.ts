/** Adds notes to the steps that could have prevented a duplicate effect. */

import type { TracedStatement } from "../../../model/run/trace.ts";
import type { Case } from "../../../report/trace/case.ts";
import {
  type Deed,
  haveOneKey,
  isChange,
  isLasting,
  isLock,
  isRemoval,
  isSameActor,
  isStatement,
  note,
  type Remark,
  rowsOf,
  type Words,
} from "../../../report/trace/timeline.ts";
import { openBeside } from "../../../report/trace/transaction-notes.ts";
import { lostRecord, missedLookup } from "./lookup-notes.ts";

export function repeatNotes(found: Case, first: Deed, second: Deed): readonly Remark[] {
  const missed = missedLookup(found, second);
  if (!haveOneKey(first, second)) return [...missed, ...lateLock(found, second, missed[0])];
  const lost = lostRecord(found, first, second);
  const ignored = [first, second].flatMap((effect) => ignoredWrite(found, effect));
  return [
    ...missed,
    // Do not blame a late lock if the key's record was removed, because no lock would have prevented that.
    ...(lost.length > 0 ? lost : lateLock(found, second, missed[0])),
    ...(missed.length + lost.length > 0 ? [] : wayToSecond(found, first, second)),
    ...(ignored.length > 0 || lost.length > 0 ? ignored : ignoredRecord(found, first, second)),
    ...commitWithoutKey(found, first),
  ];
}

/** The key table statements of the request that caused `effect`. */
function keyedOf({ own, isOfKey }: Case, effect: Deed): readonly Deed<TracedStatement>[] {
  if (effect.makers.length === 0) return [];
  return own.filter(isStatement).filter((one) => one !== effect && isOfKey(one) && isSameActor(one, effect));
}

/** Adds a note if the request takes a lock and then acts on data that it read before the lock. */
function lateLock(found: Case, second: Deed, miss: Remark | undefined): readonly Remark[] {
  const before = found.own.filter((one) => isSameActor(one, second) && one.step.at < second.step.at);
  const read = before.find(({ step }) => step === miss?.about);
  const lock = before.findLast((one) => isLock(one) && one.step.at > (read?.step.at ?? Infinity));
  if (read === undefined || lock === undefined || second.makers.length !== 1) return [];
  if (before.some((one) => one.step.at > lock.step.at && found.isOfKey(one))) return [];
  return [
    note(lock.step, (stepOf) => `this lock comes after the lookup in ${stepOf(read.step)}, which is not repeated`),
  ];
}

/** Explains how the second request claimed a key that the first request had already written. */
function wayToSecond(found: Case, first: Deed, second: Deed): readonly Remark[] {
  if (first.makers.length === 0 && second.makers.length === 0) return sharedJob(found, first, second);
  // The last write identifies the table of key records. An earlier write may create a lock instead.
  const writes = keyedOf(found, first).filter((one) => isChange(one) && !isRemoval(one));
  const write = writes.find(({ step }) => step.writes[0] === writes.at(-1)?.step.writes[0]);
  if (write === undefined || second.makers.length !== 1 || isSameActor(first, second)) return [];
  const before = keyedOf(found, second).filter(({ step }) => step.at < second.step.at && step.at > write.step.at);
  const claim = before.find((one) => isChange(one) && one.step.writes.some((to) => write.step.writes.includes(to)));
  if (claim === undefined) return [];
  if (write.fate === "undone" && (write.end?.at ?? Infinity) < claim.step.at)
    return [note(claim.step, (stepOf) => `the key is free again: ${stepOf(write.step)} was rolled back`)];
  const isAtWork = found.own.some(
    (one) => one.makers.length === 1 && isSameActor(one, first) && one.step.at > (claim.step.endedAt ?? Infinity),
  );
  const words: Words = (stepOf) =>
    isAtWork
      ? `this writes the key while the request of ${stepOf(write.step)} is still at work`
      : `this writes the key again, after ${stepOf(write.step)}`;
  return [note(claim.step, words)];
}

/**
 * Adds a note if the second request finds the key's record but continues. The same query must have returned no row to
 * the first request, because a count query always returns a row.
 */
function ignoredRecord(found: Case, first: Deed, second: Deed): readonly Remark[] {
  if (second.makers.length !== 1 || isSameActor(first, second)) return [];
  const missed = keyedOf(found, first).filter(({ step }) => step.writes.length === 0 && rowsOf(step) === 0);
  const hit = keyedOf(found, second)
    .filter(({ step }) => step.at < second.step.at && step.endedAt !== null && !step.hasFailed)
    .findLast(({ step }) => rowsOf(step) !== 0 && missed.some((one) => one.step.text === step.text));
  if (hit === undefined) return [];
  return [note(hit.step, (stepOf) => `this finds a record, but the request goes on to ${stepOf(second.step)}`)];
}

/** Adds a note if two workers found work with the same statement before either committed its effect. */
function sharedJob({ deeds }: Case, first: Deed, second: Deed): readonly Remark[] {
  const polls = deeds
    .filter(isStatement)
    .filter((one) => one.makers.length + one.step.names.length === 0 && rowsOf(one.step));
  const [earlier, later] = [first, second]
    .flatMap((effect) => polls.findLast((one) => isSameActor(one, effect) && one.step.at < effect.step.at)?.step ?? [])
    .sort((one, other) => one.at - other.at);
  if (earlier === undefined || later === undefined || earlier === later || earlier.text !== later.text) return [];
  if ([first, second].some(({ step, end = step }) => end.at < later.at)) return [];
  return [note(later, (stepOf) => `this finds work too, while the job of ${stepOf(earlier)} is not finished`)];
}

/**
 * Adds a note if a request continues although its last key write, before the effect or its commit, failed or changed
 * nothing.
 */
function ignoredWrite(found: Case, effect: Deed): readonly Remark[] {
  const writes = keyedOf(found, effect).filter((one) => one.step.writes.length > 0 && !isRemoval(one));
  const last = [effect.step, effect.end ?? effect.step]
    .flatMap(({ at }) => writes.findLast(({ step }) => step.at < at) ?? [])
    .find(({ step }) => rowsOf(step) === 0 || step.hasFailed);
  if (last === undefined || effect.makers.length !== 1) return [];
  const result = last.step.hasFailed ? "fails" : "changes nothing";
  const next = last.step.at < effect.step.at ? "goes on to" : "still commits";
  return [note(last.step, (stepOf) => `this ${result}, but the request ${next} ${stepOf(effect.step)}`)];
}

/** Adds a note if the effect is committed first and the key is written later, in another transaction. */
function commitWithoutKey(found: Case, effect: Deed): readonly Remark[] {
  if (!isStatement(effect) || effect.end === undefined || found.isOfKey(effect)) return [];
  const { transaction, at, text } = effect.step;
  const isWrite = (one: Deed<TracedStatement>): boolean => one.step.writes.length > 0 && !isRemoval(one);
  const writes = keyedOf(found, effect).filter(isWrite);
  const clean = (found.clean ?? []).filter(isStatement).filter((one) => isLasting(one) && isWrite(one));
  const usual = clean.find(({ step }) => step.text === text)?.step;
  const isLater =
    writes.some(({ step }) => step.at > at) ||
    clean.some((one) => found.isOfKey(one) && usual && one.step.at > usual.at);
  if (!isLater || effect.makers.length !== 1 || writes.some(({ step }) => step.transaction === transaction)) return [];
  if (openBeside(found, effect) !== undefined) return [];
  const { end } = effect;
  const isAlone = end === effect.step || (end.type === "statement" && end.isAutocommit);
  return [
    isAlone
      ? note(effect.step, () => "this is committed at once, separately from any write of the key")
      : note(end, (stepOf) => `this commits ${stepOf(effect.step)} separately from any write of the key`),
  ];
}
