/** Suggests fixes for races between two requests or jobs. */
import { loadsRelation } from "../../../report/trace/stale-reads.ts";
import { isChange, isLasting, isSameActor, isSql, note, rowsOf } from "../../../report/trace/timeline.ts";
import { lateLock } from "./late-lock.ts";
import { committedAt, quoted, type Repair, type Seen, type Statement } from "./seen.ts";
import { AGGREGATE, type StaleCheck, staleCheckIn } from "./stale-check.ts";

const GUARD = "guard-the-write";

/**
 * Detects missing fencing: a request pauses beyond its lease,
 * and still does the work after another request has taken over.
 */
export function expiredLease({ trial, effects, statements }: Seen): Repair | undefined {
  const late = effects.at(-1);
  const early = late && effects.find((one) => !isSameActor(one, late));
  if (!trial.end.hasExpired || late === undefined || early === undefined) return undefined;
  const unit = late.step.type === "statement" ? late.step.transaction : undefined;
  const write = statements.find((one) => one.step.transaction === unit && isChange(one));
  const end = statements.find(
    (one) => one.step.transaction === unit && one.step.hasKey && isChange(one) && !effects.includes(one),
  );
  const fence = end ? `Run ${quoted(end)} only` : "In the transaction of this write, update a row";
  return {
    id: "fence-stalled-work",
    about: (write ?? late).step,
    title: "stop stalled work from committing after another request has taken over",
    text: write
      ? `A lock that expires is not enough. ${fence} on the condition that the work is still open or still yours. Roll back if that changes no row. No two claims of a key may get the same token.`
      : "A lock that expires is not enough. Send the call with a provider key that is the same for both requests.",
    facts: ["The lease expires, and another request does the work. The paused one then does it too."],
  };
}

/** Detects two concurrent retries that both take over the same idempotency key after an error. */
export function doubleTakeover({ trial, statements, first, violation }: Seen): Repair | undefined {
  if (trial.plan?.steps.length !== 2 || trial.plan.steps[1]?.do === "fail" || violation.harm !== "twice")
    return undefined;
  const isOfRetries = (one: Statement): boolean =>
    isLasting(one) && first.every(({ step }) => step.text !== one.step.text);
  const [update, ...later] = statements.filter(isOfRetries);
  const second = later.find(({ step }) => step.text === update?.step.text);
  if (second === undefined) return undefined;
  return {
    id: "atomic-takeover",
    about: second.step,
    title: "let only one retry take over an unfinished key",
    text: "Take the key over in one statement that checks the state that you read. 1 row: do the work. 0 rows: another retry was faster.",
    facts: [`${quoted(second)} changed a row for each of the two retries.`],
  };
}

/** Detects a lock, such as `for update`, whose transaction ends before the write that it should protect. */
export function releasedLock({ statements, effects }: Seen): Repair | undefined {
  const isBare = (lock: Statement): boolean =>
    !statements.some((one) => one.step.transaction === lock.step.transaction && isChange(one));
  const locks = statements.filter((one) => / for (no key )?update\b|xact_lock/.test(one.step.text) && isBare(one));
  for (const lock of locks.filter(({ step }) => rowsOf(step) !== 0)) {
    const write = effects.find((one) => isSameActor(one, lock) && one.step.at > committedAt(lock));
    const isRival = (one: Statement): boolean =>
      !isSameActor(one, lock) && one.step.text === lock.step.text && one.step.at > lock.step.at;
    if (write === undefined || !locks.some((one) => isRival(one) && one.step.at < committedAt(write))) continue;
    return {
      id: GUARD,
      about: lock.step,
      title: "hold the lock until the write is committed",
      text: "Begin a transaction before this statement, and make the write in it, on the same connection.",
      facts: [`The transaction of ${quoted(lock)} ends before the write, so both requests get the lock.`],
      notes: [note(lock.step, (stepOf) => `this lock is released before ${stepOf(write.step)}`)],
    };
  }
  return undefined;
}

/** Detects a request that reads on a second connection, and so misses its own uncommitted write. */
export function readBesideWrite({ statements, wrong }: Seen): Repair | undefined {
  if (wrong.some(({ side }) => side === "extra")) return undefined;
  for (const write of statements.filter((one) => isLasting(one) && one.makers.length === 1)) {
    const read = statements.find(({ step, makers }) => {
      const isOfSameRequest = makers.length === 1 && makers[0] === write.makers[0];
      const isBesideTransaction =
        step.transaction !== write.step.transaction && write.step.at < step.at && step.at < (write.end?.at ?? 0);
      const readsItsTable = step.kind === "read" && step.reads.some((table) => write.step.writes.includes(table));
      return isOfSameRequest && isBesideTransaction && readsItsTable;
    });
    if (read === undefined) continue;
    return {
      id: "read-in-one-transaction",
      about: read.step,
      title: "read in the transaction that has written",
      text: "The read on another connection misses a write of its own request. Run it in the transaction of that write, or after the commit. If its result goes into a row, lock that row before the read.",
      facts: [`${quoted(read)} runs on another connection, and cannot see ${quoted(write)} of its own request.`],
      notes: [note(read.step, (stepOf) => `on another connection, so it cannot see ${stepOf(write.step)}`)],
    };
  }
  return undefined;
}

export function unlockedRead(seen: Seen): Repair | undefined {
  const check = staleCheckIn(seen);
  if (check === undefined) return undefined;
  const { read, missed, lock } = check;
  return {
    id: GUARD,
    about: read.step,
    facts: [
      `${quoted(read)} takes no lock, and runs before ${quoted(missed)} is committed.`,
      ...(lock ? [`The lock of ${quoted(lock)} does not keep the other request out.`] : []),
    ],
    notes: [
      note(read.step, (stepOf) => `this reads without a lock, before the write of ${stepOf(missed.step)} is committed`),
    ],
    ...(check.kind === "overwrite" && check.write && { sharedStep: check.write.step }),
    ...(lateLock(seen, check) ?? ofJob(seen, check) ?? (isSql(read) ? inSql(seen, check) : inRedis(check))),
  };
}

type Words = Pick<Repair, "title" | "text"> & { readonly id?: string };

function ofJob({ statements, group, trial }: Seen, { read }: StaleCheck): Words | undefined {
  const hasItem = statements.some((one) => {
    const claimsItem = one.step.text.includes("skip locked") || (one.step.isBackground && isChange(one));
    return claimsItem && isSameActor(one, read) && one.step.at < read.step.at;
  });
  const isRun = group.facts.isScheduled || (read.step.isBackground && trial.end.isInJob);
  const hasFoundRows = isSql(read) && rowsOf(read.step);
  if (!hasFoundRows || hasItem || !isRun) return undefined;
  return {
    id: "claim-each-item",
    title: "let only one run take an item",
    text: "Claim each item before its work: with `for update skip locked` in the transaction that marks it, or with a conditional update.",
  };
}

function inRedis({ read }: StaleCheck): Words {
  return {
    title: "check and write in one command",
    text:
      rowsOf(read.step) === 0
        ? "Claim the key with `SET … NX PX …` before the work, and go on only if that returns OK."
        : "Change the value with one command such as `INCRBY`, or check and write in one Lua script.",
  };
}

function inSql({ history, wrong: [worst], route, violation }: Seen, { kind, read, missed }: StaleCheck): Words {
  const isSqlite = history.trace?.isOfSqlite === true;
  const lock = (how: string): string =>
    isSqlite
      ? "Read and write in one transaction that starts with `begin immediate`."
      : `${how}, in the transaction that writes.`;
  const column = worst?.column ?? "";
  const isNumber = route.damage === "wrong-amount" && !column.includes("/");
  // `for update` cannot help if the read finds no row or is an aggregate, because it locks only the rows that it returns.
  const hasNoRow = rowsOf(read.step) === 0 || AGGREGATE.test(read.step.text);
  const isLostUpdate = !hasNoRow && kind === "overwrite" && violation.kind !== "extra-effect";
  if (isLostUpdate && (isNumber || route.partners.length > 0)) {
    const other = isNumber
      ? `If the request only adds to the value, \`set ${column} = ${column} + …\` works too.`
      : "Or write only the columns that the request changes, and put each check into the condition of the update.";
    return {
      title: "do not write back a value that may be stale",
      text: `${lock("Read the row with `for update`")} ${other}`,
    };
  }
  const parent = lock("Before this read, lock a row that both requests need, such as that of the owner");
  if (kind === "absence" && fitsUniqueIndex(read))
    return {
      title: "let a unique constraint refuse the second row",
      text: `Put a unique index on the columns of this check, and handle its conflict. The columns must not allow nulls, or the index lets copies in. If no index fits: ${parent}`,
    };
  if (hasNoRow || (missed.step.text.startsWith("insert") && kind !== "state" && kind !== "overwrite"))
    return {
      title: "lock before you check or count",
      text: `A row that does not exist yet cannot be locked. ${parent} If only one row may exist, a unique constraint works too.`,
    };
  return {
    title: "check and write in one step",
    text: `${lock("Read the row with `for update`")} Or put the check into the update, run that before any other write or call, and go on only if it changed a row.`,
  };
}

/**
 * An index can replace only a test for equal values in one table. It cannot prevent overlapping ranges. And a query for
 * the children of a list of parents is how an ORM loads a relation, which may have several rows.
 */
function fitsUniqueIndex(read: Statement): boolean {
  const { text, reads } = read.step;
  return reads.length <= 1 && !loadsRelation(read) && !/ (<=?|>=?|&&|between|overlaps) /.test(text);
}
