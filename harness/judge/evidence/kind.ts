/** Finds attempts of a rare kind, with a fast path for histories that have none. */
import type { History, Recorded } from "../../model/run/history.ts";
import type { Attempt } from "../../model/target/operation.ts";

/** In order of invocation. `isWanted` must not look at id and replica. */
export function attemptsOfKind(history: History, isWanted: (kind: Attempt) => boolean): readonly Recorded[] {
  const isThere = history.operations.some(({ kinds }) => kinds.some(isWanted));
  return isThere ? history.attempts.filter(({ attempt }) => isWanted(attempt)) : [];
}
