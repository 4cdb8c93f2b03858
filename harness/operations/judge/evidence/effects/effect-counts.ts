/** Counts the effects of each marker, using the `effects` query or else the operation's main write. */
import type { History } from "../../../../model/run/history.ts";

type Counter = (reference: string) => number;

/** Returns null if effects cannot be attributed to markers. */
export function effectCounter(history: History): Counter | null {
  return history.effects.known || history.footprints?.isNamed ? likelyEffectCounter(history) : null;
}

/**
 * Like `effectCounter`, but also accepts effects that are attributed only by time. That is reliable enough for advice.
 */
export function likelyEffectCounter({ effects, footprints }: History): Counter | null {
  if (effects.known) return (reference) => effects.value.get(reference)?.length ?? 0;
  const executions = footprints?.executions;
  return executions ? (reference) => executions.get(reference) ?? 0 : null;
}
