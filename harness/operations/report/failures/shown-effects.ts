/**
 * Lists an operation's effects for the report: the rows of the `effects` query, or else one entry per execution of the
 * main write.
 */
import type { Effect } from "../../../model/run/event.ts";
import type { History } from "../../../model/run/history.ts";

/** Returns null if the effects are unknown. */
export function shownEffects({ effects, footprints }: History, references: Iterable<string>): readonly Effect[] | null {
  const markers = [...new Set(references)];
  if (effects.known) return markers.flatMap((marker) => effects.value.get(marker) ?? []);
  if (!footprints?.executions) return null;
  return markers.flatMap((operation) => {
    const site = footprints.tallies.get(operation)?.find(({ isMain }) => isMain)?.site ?? "";
    return Array<Effect>(footprints.executions?.get(operation) ?? 0).fill({
      operation,
      columns: { "written to": site },
    });
  });
}
