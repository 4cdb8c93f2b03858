/**
 * Counts the effects that the query showed while a key's holder was paused. A duplicate may be gone by the end of the
 * run.
 */
import type { History } from "../../../model/run/history.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { readingOf, takeoversOf } from "../evidence/keys/takeover.ts";

/** Returns pairs of marker and count. Lists only duplicates, because the final reading also shows a single effect. */
export function fromPauses(history: History): readonly (readonly [string, Tally])[] {
  return takeoversOf(history).flatMap((takeover) =>
    [...new Set(takeover.group.kinds.map(({ reference }) => reference))].flatMap((reference) => {
      const least = readingOf(history, takeover)?.effects.get(reference)?.length ?? 0;
      const tally = { source: "pause", site: "effects", least, most: Infinity, isProof: true, isMain: false } as const;
      return least > 1 ? [[reference, { ...tally, attempts: [takeover.taker.attempt.id] }] as const] : [];
    }),
  );
}
