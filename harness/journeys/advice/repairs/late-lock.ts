/** Suggests the fix for code that takes the right lock, but only after its check. */
import { lineText } from "../../../core/source-line.ts";
import { isChange, isLock, isSameActor, isSql, rowsOf } from "../../../report/trace/timeline.ts";
import { quoted, type Repair, type Seen, type Statement } from "./seen.ts";
import type { StaleCheck } from "./stale-check.ts";

export function lateLock({ statements, effects }: Seen, check: StaleCheck): Pick<Repair, "title" | "text"> | undefined {
  const { read, missed } = check;
  const until = effects.find((one) => isSameActor(one, read) && one.step.at > read.step.at)?.step.at ?? 0;
  const between = statements.filter(
    (one) => isSameActor(one, read) && one.step.at > read.step.at && one.step.at < until,
  );
  const afterRival = between.filter(({ step }) => (step.endedAt ?? 0) > missed.step.at);
  const mutex = afterRival.find(isMutex);
  if (mutex && !between.some(({ step }) => step.at > mutex.step.at && step.text === read.step.text))
    return {
      title: "read again after you have the lock",
      text: `The other request can finish between this read and ${quoted(mutex)}. Repeat the read under the lock, and stop if the work is done.`,
    };
  const lock = afterRival.find((one) => locksSharedRow(one, check, statements) && isHeldAt(until, one, statements));
  if (lock === undefined) return undefined;
  const [line] = lock.step.source ?? [];
  return {
    title: "check again after you have the lock",
    text: `The other request can finish between this read and ${quoted(lock)}${line ? ` (${lineText(line)})` : ""}. Repeat the check after that lock, and use only values that you read under it.`,
  };
}

function isMutex(one: Statement): boolean {
  if (isSql(one)) return isLock(one) && one.step.reads.length === 0;
  return /^setnx |^set .* NX\b/i.test(one.step.text) && isChange(one);
}

/**
 * Whether `lock` locks a row that the competing request needs too.
 * That request either takes the same lock with the same parameters, or updates a table that `lock` reads.
 */
function locksSharedRow(lock: Statement, { read, missed }: StaleCheck, all: readonly Statement[]): boolean {
  const { text, digest, reads } = lock.step;
  if (!isLock(lock) || reads.length === 0 || rowsOf(lock.step) === 0 || text.includes("skip locked")) return false;
  const twins = all.filter((one) => one.step.text === text && !isSameActor(one, read));
  if (twins.length > 0) return twins.some(({ step }) => step.digest === digest);
  return missed.step.text.startsWith("update") && reads.some((table) => missed.step.writes.includes(table));
}

function isHeldAt(at: number, lock: Statement, all: readonly Statement[]): boolean {
  return all.some(({ step }) => step.transaction === lock.step.transaction && step.at >= at);
}
