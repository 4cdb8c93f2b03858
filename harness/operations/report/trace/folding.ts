/**
 * Selects the statements to collapse in a long trace. Requests, responses, calls, faults, and remarks are always shown.
 */

import { grouped } from "../../../core/grouped.ts";
import type { Case } from "../../../report/trace/case.ts";
import {
  type Deed,
  type Entry,
  isChange,
  isFunction,
  isLock,
  isSameActor,
  isStatement,
  isWrite,
  type Subject,
} from "../../../report/trace/timeline.ts";
import { isEffect } from "./write-marks.ts";

/** This many rows fit on about one terminal screen, together with the trigger conditions and the repair. */
const ROWS_MAX = 26;

export function foldedIn(entries: readonly Entry[], subjects: ReadonlySet<Subject>, found: Case): ReadonlySet<Entry> {
  if (entries.length <= ROWS_MAX) return new Set();
  const isVital = ({ step }: Deed): boolean =>
    subjects.has(step) || step.type !== "statement" || step.hasFailed === true;
  const remarked = found.deeds.filter(({ step }) => subjects.has(step));
  const responses = found.requests.filter(
    (one) => subjects.has(one) || remarked.some(({ makers }) => makers[0] === one),
  );
  const ends = [...remarked.map(({ step, end = step }) => end.at), ...responses.map(({ completedAt }) => completedAt)];
  const until = ends.length === 0 ? Infinity : Math.max(...ends);
  const isEarly = ({ step }: Deed): boolean => step.at <= until;
  const isOpaque = (deed: Deed): boolean => isLock(deed) || (isStatement(deed) && isFunction(deed.step));
  const decides = (deed: Deed): boolean => isVital(deed) || (isEarly(deed) && (found.isOfKey(deed) || isOpaque(deed)));
  const tables = new Set(remarked.filter(isStatement).flatMap(({ step }) => step.writes));
  const isNear = (deed: Deed): boolean =>
    isStatement(deed) &&
    (isEffect(found, deed) || [...deed.step.reads, ...deed.step.writes].some((table) => tables.has(table)));
  const isInvolved = ({ makers }: Deed): boolean =>
    remarked.length === 0 || makers.some((one) => one === found.victims[0] || responses.includes(one));
  const isCentral = (deed: Deed): boolean =>
    (decides(deed) && (isVital(deed) || isInvolved(deed))) || (isEarly(deed) && isNear(deed));
  const backlog = backlogIn(found.deeds, Math.min(...remarked.map(({ step }) => step.at)));
  const isFresh = (deed: Deed): boolean => isVital(deed) || (isCentral(deed) && !backlog.has(deed));
  const polls = pollsIn(found.deeds);
  // Rules for which steps to keep, from least to most strict.
  const rules: readonly ((deed: Deed) => boolean)[] = [
    () => true,
    (deed) => isVital(deed) || isEarly(deed),
    (deed) => decides(deed) || (isEarly(deed) && (isNear(deed) || isWrite(deed))),
    (deed) => decides(deed) || (isEarly(deed) && (isNear(deed) || (isChange(deed) && deed.makers.length === 0))),
    (deed) => decides(deed) || (isEarly(deed) && isNear(deed)),
    isCentral,
    isFresh,
    (deed) => subjects.has(deed.step) || (isFresh(deed) && !polls.has(deed)),
  ];
  const loops = loopsIn(entries);
  const isNew = (deed: Deed): boolean => subjects.has(deed.step) || !loops.has(deed);
  const foldings = rules.map((isKept) => foldedBy(entries, (deed) => isKept(deed) && isNew(deed)));
  return foldings.find((folded) => entries.length - folded.size <= ROWS_MAX) ?? foldings.at(-1) ?? new Set();
}

/** Finds loops over many items: writes of a request that differ from the previous row only in their values. */
function loopsIn(entries: readonly Entry[]): ReadonlySet<Deed> {
  const deeds = entries.map((entry) => (entry.type === "deed" && isStatement(entry.deed) ? entry.deed : undefined));
  return new Set(
    deeds.flatMap((deed, index) => {
      const before = deeds[index - 1];
      if (!deed || !before || deed.makers.length === 0 || !isChange(deed) || !isSameActor(before, deed)) return [];
      return before.step.text === deed.step.text && before.step.result === deed.step.result ? deed : [];
    }),
  );
}

/**
 * Finds the statements of earlier jobs in a worker's backlog: those that the same process sends again before `until`.
 */
function backlogIn(deeds: readonly Deed[], until: number): ReadonlySet<Deed> {
  const background = deeds.filter(isStatement).filter(({ step, makers }) => makers.length === 0 && step.at < until);
  const repeated = grouped(background, ({ step }) => `${step.worker ?? step.replica} ${step.text}`);
  return new Set([...repeated.values()].flatMap((same) => same.slice(0, -1)));
}

/**
 * Finds the repeated polls of a request that waits for its key. The first two lookups are kept, because the second may
 * be a recheck after taking a lock.
 */
function pollsIn(deeds: readonly Deed[]): ReadonlySet<Deed> {
  const idle = deeds.filter(isStatement).filter((deed) => deed.makers.length > 0 && !isChange(deed));
  const repeated = grouped(idle, ({ step, makers }) => `${makers[0]?.attempt.id} ${step.text} ${step.result}`);
  return new Set([...repeated.values()].flatMap((same) => same.slice(2)));
}

/** Returns the entries to collapse. If a statement is kept, the start and end of its transaction are kept too. */
function foldedBy(entries: readonly Entry[], isKept: (deed: Deed) => boolean): ReadonlySet<Entry> {
  const statements = entries.flatMap((entry) => (entry.type === "deed" && isStatement(entry.deed) ? entry.deed : []));
  const transactions = new Set(statements.filter(isKept).map(({ step }) => step.transaction));
  const isFolded = (entry: Entry | undefined): boolean => {
    if (entry?.type !== "deed" || !isStatement(entry.deed) || isKept(entry.deed)) return false;
    const { kind, transaction } = entry.deed.step;
    return kind === "read" || kind === "write" || kind === "none" || !transactions.has(transaction);
  };
  // Do not collapse a single row, because that saves no space.
  return new Set(
    entries.filter((entry, index) => isFolded(entry) && (isFolded(entries[index - 1]) || isFolded(entries[index + 1]))),
  );
}
