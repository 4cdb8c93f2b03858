/** Which statements a reader of a long trace can skip. Requests, responses, calls, faults, and remarks always stay. */

import { grouped } from "../../core/grouped.ts";
import type { Case } from "./case.ts";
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
} from "./timeline.ts";
import { isEffect } from "./write-marks.ts";

/** With the recipe and the repair, about one screen of a terminal. */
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
  // From the most generous to the strictest.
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

/** A loop over many items. These are the writes of a request that differ from the row before them only in their values. */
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

/** A worker may first finish other jobs. These are the statements that their process sends again before `until`. */
function backlogIn(deeds: readonly Deed[], until: number): ReadonlySet<Deed> {
  const background = deeds.filter(isStatement).filter(({ step, makers }) => makers.length === 0 && step.at < until);
  const repeated = grouped(background, ({ step }) => `${step.worker ?? step.replica} ${step.text}`);
  return new Set([...repeated.values()].flatMap((same) => same.slice(0, -1)));
}

/** A request that waits for its key asks again and again. A second look may still be the one after a lock. */
function pollsIn(deeds: readonly Deed[]): ReadonlySet<Deed> {
  const idle = deeds.filter(isStatement).filter((deed) => deed.makers.length > 0 && !isChange(deed));
  const repeated = grouped(idle, ({ step, makers }) => `${makers[0]?.attempt.id} ${step.text} ${step.result}`);
  return new Set([...repeated.values()].flatMap((same) => same.slice(2)));
}

/** A statement that stays keeps the begin and the end of its transaction. */
function foldedBy(entries: readonly Entry[], isKept: (deed: Deed) => boolean): ReadonlySet<Entry> {
  const statements = entries.flatMap((entry) => (entry.type === "deed" && isStatement(entry.deed) ? entry.deed : []));
  const transactions = new Set(statements.filter(isKept).map(({ step }) => step.transaction));
  const isFolded = (entry: Entry | undefined): boolean => {
    if (entry?.type !== "deed" || !isStatement(entry.deed) || isKept(entry.deed)) return false;
    const { kind, transaction } = entry.deed.step;
    return kind === "read" || kind === "write" || kind === "none" || !transactions.has(transaction);
  };
  // A fold of one row saves nothing.
  return new Set(
    entries.filter((entry, index) => isFolded(entry) && (isFolded(entries[index - 1]) || isFolded(entries[index + 1]))),
  );
}
