/** How many effects each marker has, by the query or else by the main write of its footprint. */
import type { History } from "../../../model/run/history.ts";

type Counter = (reference: string) => number;

/** Null: nothing ties effects to markers. */
export function effectCounter(history: History): Counter | null {
  return history.effects.known || history.footprints?.isNamed ? likelyEffectCounter(history) : null;
}

/** Also where only a window shows the operation. That is enough for advice. */
export function likelyEffectCounter({ effects, footprints }: History): Counter | null {
  if (effects.known) return (reference) => effects.value.get(reference)?.length ?? 0;
  const executions = footprints?.executions;
  return executions ? (reference) => executions.get(reference) ?? 0 : null;
}
