/**
 * Adds notes to the lookups that a request or job uses to detect an earlier execution, and to the steps between the two
 * executions.
 */
import type { Case } from "../../../report/trace/case.ts";
import {
  type Deed,
  hasValues,
  haveOneKey,
  isChange,
  isLasting,
  isRemoval,
  isSameActor,
  isStatement,
  isUnnamed,
  note,
  type Remark,
  rowsOf,
  type Words,
} from "../../../report/trace/timeline.ts";
import type { Statement } from "../advice/key-steps.ts";

/**
 * Explains a lookup that found nothing. `second` is the step that duplicates an effect, because its request or job
 * missed the first effect.
 */
export function missedLookup(found: Case, second?: Deed): readonly Remark[] {
  // Include the lookups of a job that starts before the commit. They may contain only a serial id, and so be
  // unattributed.
  const isOfJob = (one: Statement): boolean =>
    found.violation.harm === "lost" &&
    isUnnamed(one) &&
    hasValues(one.step) &&
    found.own.some(({ step, end = step }) => step.at < one.step.at && one.step.at < end.at);
  const statements = found.deeds.filter(isStatement).filter((one) => found.own.includes(one) || isOfJob(one));
  const goesOn = (read: Deed): boolean =>
    second === undefined
      ? !found.isOfKey(read) ||
        found.own.some((one) => one.step.at > read.step.at && isChange(one) && isSameActor(one, read))
      : read.step.at < second.step.at && isSameActor(read, second);
  // Whether a later identical poll found the work, so that this empty poll did no harm.
  const isMadeGood = ({ step, makers }: Statement): boolean =>
    second === undefined &&
    makers.length === 0 &&
    found.deeds
      .filter(isStatement)
      .some(
        (one) =>
          one.step.at > step.at && one.step.text === step.text && step.digest === one.step.digest && rowsOf(one.step),
      );
  const misses = statements
    .filter((read) => !isMadeGood(read))
    .flatMap((read) => {
      const write =
        isMiss(read, second === undefined && !found.isOfKey(read)) && goesOn(read)
          ? missedWrite(found, read)
          : undefined;
      // Ignore a miss after the commit, because an extra condition may explain it, such as paying only an unpaid order.
      const isPast = write?.fate === "committed" && (write.end?.at ?? Infinity) < read.step.at;
      return write === undefined || (isPast && second === undefined && !found.isOfKey(read)) ? [] : { read, write };
    });
  const miss = misses.findLast(({ read }) => found.isOfKey(read)) ?? misses.at(second === undefined ? 0 : -1);
  return miss === undefined ? [] : missNotes(found, miss.read, miss.write);
}

function isMiss({ step }: Statement, mayUpdate: boolean): boolean {
  return rowsOf(step) === 0 && (step.writes.length === 0 || (mayUpdate && step.text.startsWith("update")));
}

/**
 * Finds the write that `read` missed. There is none for the first request and for most polls, which are expected to
 * find nothing.
 */
function missedWrite({ own }: Case, read: Statement): Statement | undefined {
  const writes = own
    .filter(isStatement)
    .filter(
      (one) =>
        !isRemoval(one) &&
        one !== read &&
        one.step.writes.some((table) => [...read.step.reads, ...read.step.writes].includes(table)),
    )
    .filter((one) => (isChange(one) || one.step.hasFailed) && (read.makers.length === 0 || !isSameActor(one, read)))
    .filter((one) => !read.step.hasKey || haveOneKey(one, read))
    .filter((one) => (one.makers[0]?.invokedAt ?? one.step.at) < read.step.at);
  return writes.find(isChange) ?? writes[0];
}

function missNotes(found: Case, read: Statement, write: Statement): readonly Remark[] {
  const { step: written, end, fate, makers } = write;
  const nothing = (words: Words): Remark => note(read.step, (stepOf) => `finds nothing${words(stepOf)}`);
  const who = makers.length === 1 && makers[0] ? `${found.labelOf(makers[0])} writes there` : "the write comes";
  if (written.hasFailed)
    return written.at < read.step.at ? [nothing((stepOf) => `: the write of ${stepOf(written)} has failed`)] : [];
  if (written.at > read.step.at) return [nothing((stepOf) => `: ${who} only in ${stepOf(written)}`)];
  if (end === undefined) return [];
  if (end.at > read.step.at) return [nothing((stepOf) => `: ${stepOf(written)} is not committed yet`)];
  if (fate === "undone") return [nothing((stepOf) => `: ${stepOf(written)} was rolled back`)];
  if (fate !== "committed" || (end.endedAt ?? Infinity) >= read.step.at) return [];
  const removal = changesBetween(found, write, read).findLast(isRemoval);
  if (removal !== undefined) return [nothing((stepOf) => ` after the delete in ${stepOf(removal.step)}`)];
  // If the read's transaction began before the commit, it may have used an older snapshot.
  const begin = found.own.filter(isStatement).find(({ step }) => step.transaction === read.step.transaction)?.step;
  const older: Words = (stepOf) =>
    begin && begin.at < end.at ? `. Its own transaction began earlier, in ${stepOf(begin)}` : "";
  return [
    nothing((stepOf) => `, although ${stepOf(written)} was committed${older(stepOf)}`),
    ...otherValues(found, read),
  ];
}

/** The committed updates and deletes on the table of `write` between the two steps, by any request or process. */
function changesBetween({ deeds }: Case, write: Statement, until: Deed): readonly Statement[] {
  return deeds
    .filter(isStatement)
    .filter(({ step }) => step.at > write.step.at && step.at < until.step.at)
    .filter((one) => isLasting(one) && one.step.writes.some((table) => write.step.writes.includes(table)))
    .filter((one) => isRemoval(one) || /\bupdate\b|^(replace|set)\b/.test(one.step.text));
}

/** Notes whether two requests with the same key used the same lookup values, as they should. */
function otherValues({ own }: Case, read: Statement): readonly Remark[] {
  const { text, at, digest } = read.step;
  const first = own
    .filter(isStatement)
    .find((one) => one.step.text === text && !isSameActor(one, read) && haveOneKey(one, read));
  if (first === undefined || first.step.at > at || digest === undefined) return [];
  const values = first.step.digest === digest ? "the same values as" : "other values than";
  return [note(read.step, (stepOf) => `it looks with ${values} ${stepOf(first.step)}`)];
}

/** Finds the step that deletes or overwrites a key's record between two executions. */
export function lostRecord(found: Case, first: Deed, second: Deed): readonly Remark[] {
  const keyed = found.own.filter(isStatement).filter(found.isOfKey);
  const writes = keyed.filter((one) => isLasting(one) && !isRemoval(one) && isSameActor(one, first));
  const lookups = keyed.filter((one) => !isRemoval(one) && isSameActor(one, second) && one.step.at < second.step.at);
  // Use the last write. An earlier one may create a lock, which the request is expected to remove.
  const write = writes.findLast(({ step }) => step.at < (lookups.at(-1)?.step.at ?? 0));
  const lookup = lookups.findLast(({ step }) =>
    [...step.reads, ...step.writes].some((to) => write?.step.writes.includes(to)),
  );
  if (write === undefined || lookup === undefined || isSameActor(first, second)) return [];
  const claim = writes.find(({ step }) => step.writes[0] === write.step.writes[0]) ?? write;
  const changes = changesBetween(found, claim, lookup);
  const removal = changes.findLast((one) => isRemoval(one) && found.own.includes(one));
  if (removal !== undefined) {
    const isDone = isLasting(first) && (first.end ?? first.step).at < removal.step.at;
    const although = `although ${isDone ? "it has taken effect in" : "it takes effect in"}`;
    return [note(removal.step, (stepOf) => `this frees the key of the operation, ${although} ${stepOf(first.step)}`)];
  }
  const foreign = changes.filter((one) => !found.own.includes(one));
  const read = lookups.find(({ step }) => step.writes.length === 0 && step.reads.includes(write.step.writes[0] ?? ""));
  // Another operation's update affects only its own row, unless the lookup ignores the key.
  const isShared = write.step.hasKey && read !== undefined && !read.step.hasKey;
  const blamed = foreign.findLast(isRemoval) ?? (isShared ? foreign.at(-1) : undefined);
  if (blamed === undefined) return [];
  const verb = isRemoval(blamed) ? "deletes from" : "changes";
  return [
    note(blamed.step, (stepOf) => `this ${verb} the table to which ${stepOf(claim.step)} wrote the key`),
    ...(isShared ? [note(read.step, () => "the key is not among the values of this read")] : []),
  ];
}

/** Adds a note if two requests look up the same record although neither is a retry of the other. */
export function sharedLookup({ deeds, witnesses, isOfKey, labelOf }: Case): readonly Remark[] {
  const [one, other] = [witnesses[0], witnesses.at(-1)];
  if (one === undefined || other === undefined) return [];
  const differences = [
    ...(one.attempt.caller === other.attempt.caller ? [] : ["user"]),
    ...(one.attempt.key === other.attempt.key ? [] : ["key"]),
    ...(one.attempt.request.path === other.attempt.request.path ? [] : ["path"]),
    ...(one.attempt.fingerprint === other.attempt.fingerprint ? [] : ["payload"]),
  ];
  const [firsts = [], seconds = []] = [one, other].map((request) =>
    deeds.filter(isStatement).filter((deed) => isOfKey(deed) && deed.makers.length === 1 && deed.makers[0] === request),
  );
  for (const { step } of differences.length === 0 ? [] : seconds) {
    // If only the payloads differ, compare inserts, because lookups do not contain the payload's fingerprint.
    if (differences[0] === "payload" && !step.text.includes("insert")) continue;
    const same = firsts.find((first) => step.digest !== undefined && first.step.digest === step.digest);
    const although = `although ${labelOf(other)} has another ${differences[0]}`;
    if (same) return [note(step, (stepOf) => `the same values as in ${stepOf(same.step)}, ${although}`)];
  }
  return [];
}
