/** Filters the attempts of a history by their properties, with a fast path for histories without a match. */
import type { History, Recorded } from "../../../model/run/history.ts";
import type { Attempt } from "../../../model/target/operation.ts";

/** Returns the matching attempts in order of invocation. `isWanted` must not read the id or the replica. */
export function attemptsOfKind(history: History, isWanted: (kind: Attempt) => boolean): readonly Recorded[] {
  const isThere = history.operations.some(({ kinds }) => kinds.some(isWanted));
  return isThere ? history.attempts.filter(({ attempt }) => isWanted(attempt)) : [];
}
