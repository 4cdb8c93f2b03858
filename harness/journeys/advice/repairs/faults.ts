/** Suggests fixes for work that a fault leaves undone or half done. */

import {
  isAt,
  isChange,
  isLasting,
  isRemoval,
  isSameActor,
  isSql,
  isWrite,
  note,
} from "../../../report/trace/timeline.ts";
import { openBeside } from "../../../report/trace/transaction-notes.ts";
import { ignoredErrorIn } from "../ignored-error.ts";
import { redoneAfterError } from "../route-remarks.ts";
import { committedAt, isFirstAccepted, quoted, type Repair, type Seen, type Statement, tablesOf } from "./seen.ts";

/** Detects a success response that is sent before the work, or a job for it, has been committed. */
export function earlyAcknowledgement(seen: Seen): Repair | undefined {
  const { trial, violation, first, statements, history, route } = seen;
  const [request] = history.attempts;
  // For SQLite, only the timestamps in the trace show whether the failed statement ran after the response.
  const refusedAt = statements.find(({ step }) => step.hasFailed)?.step.at ?? 0;
  const isLate = trial.end.isInJob || refusedAt > (request?.completedAt ?? Infinity);
  if (!isLate || violation.harm !== "lost" || !isFirstAccepted(seen)) return undefined;
  const isOfJob = ({ step }: Statement): boolean => step.worker !== undefined || step.isBackground === true;
  if (request === undefined || statements.some((one) => isOfJob(one) && one.step.kind === "write" && isChange(one)))
    return undefined;
  const open = first.find((one) => isChange(one) && isAt(one, route.places) && committedAt(one) > request.completedAt);
  if (open)
    return {
      id: "confirm-after-commit",
      about: open.step,
      title: "commit before you respond",
      text: "Commit in the handler, and wait for that. Code that runs after the response, such as the end of a dependency in FastAPI, cannot report its error.",
      facts: [`The success is sent while the transaction of ${quoted(open)} is still open.`],
      notes: [note(open.step, (stepOf) => `not yet committed when the client gets its success in ${stepOf(request)}`)],
    };
  const stored = first.filter(isLasting);
  if (stored.some((one) => !isSql(one) && !one.step.hasKey)) return undefined;
  return {
    id: "acknowledge-after-commit",
    about: (first.findLast((one) => tablesOf(one).length > 0) ?? statements.find((one) => tablesOf(one).length > 0))
      ?.step,
    title: "store the work before you acknowledge it",
    text: "Commit the work, or a row for it, before the response. Let a worker take each such row until it is done, also after a restart. A task in memory is lost with its first error.",
    facts: [
      stored.length === 0
        ? "Nothing is committed before the success, and nothing tries the work again."
        : "The work runs after the success, and nothing reads the stored rows to try it again.",
    ],
  };
}

/** Detects a worker that deletes its job, or marks it as done, before the job's work is committed. */
export function jobEndedFirst({ trial, violation, statements, route }: Seen): Repair | undefined {
  const errorAt = statements.find(({ step }) => step.hasFailed)?.step.at ?? Infinity;
  const taken = statements.find((one) => {
    const isEarlyWriteOfWorker = one.makers.length === 0 && isLasting(one) && committedAt(one) < errorAt;
    const endsJob = isRemoval(one) || /^(update |b?[lr]pop |xack )/.test(one.step.text);
    return isEarlyWriteOfWorker && endsJob && !isAt(one, route.places);
  });
  if (!trial.end.isInJob || violation.harm !== "lost" || taken === undefined) return undefined;
  return {
    id: "finish-job-last",
    about: taken.step,
    title: "keep a job until its work is done",
    text: "Remove the job, or mark it as done, only after its work. Until then hold it with a lock or a lease that expires, so that it runs again after a failure.",
    facts: [`${quoted(taken)} is committed before the fault, and no worker takes the job again.`],
    notes: [note(taken.step, () => "after this, no worker takes the job again")],
  };
}

export function swallowedError(seen: Seen): Repair | undefined {
  const { trial, violation, first, route } = seen;
  const ignored = ignoredErrorIn(seen);
  const refused = ignored ?? first.find(({ step }) => step.hasFailed);
  const write = first.findLast(
    (one) => one.step.transaction === refused?.step.transaction && isWrite(one) && isAt(one, route.places),
  );
  const isAccepted = isFirstAccepted(seen) && trial.fault?.id === "write-refused";
  const isLostDespiteSuccess = isAccepted && !trial.end.isInJob && violation.harm === "lost";
  if (!write || !isSql(write) || !isLostDespiteSuccess) return undefined;
  const isOtherStatement = refused !== write && (ignored !== undefined || (refused?.step.at ?? 0) > write.step.at);
  if (refused && isOtherStatement && refused.step.kind !== "commit")
    return {
      id: "confirm-after-commit",
      about: refused.step,
      title: "do not ignore an error inside a transaction",
      text: "Let the error of this statement fail the request. If the statement is optional, give it a savepoint, or run it after the commit.",
      facts: [`The error of ${quoted(refused)} undoes ${quoted(write)}, and the client still gets a success.`],
    };
  const isApart = first.some((one) => isWrite(one) && one.step.transaction !== write.step.transaction);
  return {
    id: "confirm-after-commit",
    about: write.step,
    title: "do not respond with a success after a failed write",
    text: isApart
      ? "Wait for this write, make it in the transaction of the others, and let its error fail the request."
      : "Wait for this write and its commit, and let their errors fail the request.",
    facts: [`${quoted(write)} is not committed, and the client still gets a success.`],
  };
}

export function repeatedByErrorPath({ first, route, violation }: Seen): Repair | undefined {
  const again = violation.harm === "twice" ? redoneAfterError(first, route.places) : undefined;
  return (
    again && {
      id: "skip-what-is-done",
      about: again.step,
      title: "let the error path skip what is already committed",
      text: "Change a state with a conditional update in the transaction of this write, and write only if that changed a row.",
      facts: [`One request commits ${quoted(again)} before the error, and again after it.`],
    }
  );
}

/** Detects a write that stays after a rollback, because it did not use the connection of the open transaction. */
export function writeBesideTransaction({ deeds, statements, effects, fitsTransaction }: Seen): Repair | undefined {
  const isLeft = (one: Statement): boolean => {
    const begin = effects.includes(one) ? openBeside({ own: deeds }, one) : undefined;
    return begin !== undefined && begin.fate !== "committed";
  };
  const write = fitsTransaction ? statements.find(isLeft) : undefined;
  return (
    write && {
      id: "commit-writes-together",
      about: write.step,
      title: "send this statement through the open transaction",
      text: "It uses another connection, such as one from the pool, so a rollback does not undo it.",
      facts: [`${quoted(write)} is committed, and the transaction around it is not.`],
    }
  );
}

export function severalTransactions(seen: Seen): Repair | undefined {
  const { first, last, route } = seen;
  const { plan, end } = seen.trial;
  const [step] = plan?.steps ?? [];
  if (end.isInJob || step?.do !== "fail") return undefined;
  const { id, at, isAfter } = step.fault;
  const stopsWrite =
    (at.kind === "write" || at.kind === "commit") && (id === "write-refused" || (id === "kill" && !isAfter));
  const errorAt = first.find((one) => one.step.hasFailed)?.step.at ?? Infinity;
  const committed = first.filter((one) => isLasting(one) && (one.end?.at ?? Infinity) < errorAt);
  // For the advice, prefer a committed write to the table whose final data is wrong.
  // Use the last committed write before the fault only as a fallback, because that write may be a mere log entry.
  const kept = committed.findLast((one) => isAt(one, route.places.slice(0, 1))) ?? committed.at(-1);
  // A failed read also prevents the writes after it. Find those among the statements that only the retry ran.
  const isSkipped = (one: Statement): boolean =>
    isLasting(one) && first.every(({ step }) => step.text !== one.step.text);
  const skipped = at.kind === "read" && id === "write-refused" ? last.find(isSkipped)?.step.writes[0] : undefined;
  const place = stopsWrite ? at.place : skipped;
  // If the client got a success, the service swallowed the error, and a single transaction alone would not fix that.
  if (place === undefined || kept === undefined || isFirstAccepted(seen)) return undefined;
  if (!seen.fitsTransaction && !canJoin(seen, kept, errorAt)) return undefined;
  return {
    id: "commit-writes-together",
    about: kept.step,
    title: "commit all writes of the request in one transaction",
    text: `Run this statement and the write to ${place} in one transaction, on one connection. Otherwise a fault between them leaves one without the other.`,
    facts: [`${quoted(kept)} is committed, and the later write to ${place} is not.`],
  };
}

/** Whether a request with calls can still join two writes: only SQL is wrong, and no call lies between them. */
function canJoin({ trial, wrong, deeds }: Seen, kept: Statement, errorAt: number): boolean {
  const isOfSql =
    wrong.length > 0 && wrong.every(({ change }) => change.kind !== "call" && !change.place.includes(":"));
  const between = deeds.filter(
    (one) => isSameActor(one, kept) && kept.step.at <= one.step.at && one.step.at <= errorAt,
  );
  return trial.hasOneDatabase === true && isOfSql && between.filter(isWrite).every(isSql);
}

/** Detects a partial write across two databases: one has committed, and the retry skips the write that failed in the other. */
export function secondDatabase({ first, last, history, violation, trial }: Seen): Repair | undefined {
  const refused = first.find(({ step }) => step.hasFailed);
  const lost = first.find((one) => one.step.transaction === refused?.step.transaction && isWrite(one) && isSql(one));
  const kept = first.find((one) => isLasting(one) && one.step.connection !== lost?.step.connection);
  const isSkipped = violation.harm === "lost" && last.every(({ step }) => step.text !== lost?.step.text);
  if (!history.trace?.hasSeveralDatabases || !isSkipped || trial.end.isInJob) return undefined;
  if (lost === undefined || kept === undefined) return undefined;
  return {
    id: "guard-in-own-store",
    about: lost.step,
    title: "make this write safe to repeat, and repeat it with every retry",
    text: "No transaction spans two databases. Give the write a unique id that is derived from the request, and let a replay make it too. Or commit an outbox row with the first write.",
    facts: [`${quoted(kept)} is committed. ${quoted(lost)} is not, and the retry skips it.`],
  };
}
