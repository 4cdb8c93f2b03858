/** Two scheduled operations with one `setup` handle the same items. A lock that keeps each from itself may not keep them apart. */
import { isDeepStrictEqual } from "node:util";
import { grouped } from "../../../core/grouped.ts";

/** The number of pairs grows with the square of the operations. */
const QUICK_PAIRS_MAX = 3;

interface Scheduled {
  readonly name: string;
  readonly setup: unknown;
}

/** Each two of them, in the order of the file. `obstacle`: why they do not overlap, and what to do. */
export function pairsOf<One extends Scheduled>(all: readonly One[], isQuick: boolean) {
  let count = 0;
  return all.flatMap((one, index) =>
    all.slice(index + 1).map((other) => {
      const hasOneSetup = isDeepStrictEqual(one.setup, other.setup);
      if (hasOneSetup) count += 1;
      const obstacle = !hasOneSetup
        ? "If they handle the same items, give them the same `setup`"
        : isQuick && count > QUICK_PAIRS_MAX
          ? "A run without --quick does that"
          : null;
      return { one, other, obstacle };
    }),
  );
}

/** What the pairs that begin with this group leave out, in sentences. */
export function unpairedWith(name: string, pairs: ReturnType<typeof pairsOf>): readonly string[] {
  const own = pairs.filter(({ one, obstacle }) => one.name === name && obstacle !== null);
  return [...grouped(own, ({ obstacle }) => obstacle)].map(
    ([obstacle, some]) =>
      `${name} was not overlapped with ${some.map(({ other }) => other.name).join(", ")}. ${obstacle}`,
  );
}
