/**
 * Adds a note if a scenario that fails each database write in turn may not have reached all writes. The note does not
 * affect the verdict.
 */
import type { FaultWindow, History } from "../../../../model/run/history.ts";

export function refusalNotes(history: History): readonly string[] {
  // Groups need no note, because their trials show the result of each refusal.
  if (history.related !== undefined) return [];
  const refusals = history.faults.filter(({ fault, struck }) => fault === "write-refused" && struck !== undefined);
  // If the last planned refusal still hit a write, the operation may have more writes that were not tested.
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
