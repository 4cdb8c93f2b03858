/** What the `effects` query counted while the holder of a key was paused. A second effect may be gone in the end. */
import type { History } from "../../model/run/history.ts";
import type { Tally } from "../../model/run/tally.ts";
import { readingOf, takeoversOf } from "../evidence/keys/takeover.ts";

/** With their markers. The last reading shows a single effect as well. */
export function fromPauses(history: History): readonly (readonly [string, Tally])[] {
  return takeoversOf(history).flatMap((takeover) =>
    [...new Set(takeover.group.kinds.map(({ reference }) => reference))].flatMap((reference) => {
      const least = readingOf(history, takeover)?.effects.get(reference)?.length ?? 0;
      const tally = { source: "pause", site: "effects", least, most: Infinity, isProof: true, isMain: false } as const;
      return least > 1 ? [[reference, { ...tally, attempts: [takeover.taker.attempt.id] }] as const] : [];
    }),
  );
}
