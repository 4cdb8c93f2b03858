/** Notes about the writes and commits that the database refused one after the other. They change no verdict. */
import type { FaultWindow, History } from "../../model/run/history.ts";
import { isSuccess } from "./responses.ts";

export function refusalNotes(history: History): readonly string[] {
  // The trials of a group show what each refusal has left behind.
  if (history.related !== undefined) return [];
  const refusals = history.faults.filter(({ fault, struck }) => fault === "write-refused" && struck !== undefined);
  return [...unnoticed(history, refusals), ...untried(history, refusals)];
}

/**
 * The database refused a write, but every client got a success. The target repeated the write or continued without it,
 * or the write belonged to a background job, so that the fault missed the operation. These cases look the same from
 * outside.
 */
function unnoticed(history: History, refusals: readonly FaultWindow[]): readonly string[] {
  const found = refusals.filter((window) => meanwhile(history, window).every((one) => isSuccess(history, one)));
  if (found.length === 0) return [];
  const places = [...new Set(found.map(({ struck }) => struck))].join("; ");
  return [
    `${history.scenario.id}: the database refused ${refusals.length} writes and commits, and ${found.length} of them failed no request (${places}): the service repeated or ignored them, or they belonged to a background job`,
  ];
}

/** If even the last write that is tried could be refused, the operation may make more. */
function untried(history: History, refusals: readonly FaultWindow[]): readonly string[] {
  const last = refusals.find(({ isLastTried }) => isLastTried);
  const [struck] = last === undefined ? [] : meanwhile(history, last);
  if (struck === undefined) return [];
  return [
    `${history.scenario.id}: an operation of ${struck.attempt.endpoint} may make more writes and commits than a run refuses in turn, so a failure of its last ones was not tested`,
  ];
}

function meanwhile(history: History, { from, until }: FaultWindow): History["attempts"] {
  return history.attempts.filter(({ invokedAt, completedAt }) => invokedAt < until && completedAt > from);
}
