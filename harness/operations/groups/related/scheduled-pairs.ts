/**
 * Pairs scheduled operations with the same `setup`, which process the same items. Each may have a lock that does not
 * exclude the other.
 */
import { isDeepStrictEqual } from "node:util";
import { grouped } from "../../../core/grouped.ts";

/** A quick run limits the pairs, because their number grows quadratically. */
const QUICK_PAIRS_MAX = 3;

interface Scheduled {
  readonly name: string;
  readonly setup: unknown;
}

/** All pairs, in file order. `obstacle` is null for a pair that is tested, and otherwise says how to get it tested. */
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

/** Sentences about the untested pairs whose first operation is `name`. */
export function unpairedWith(name: string, pairs: ReturnType<typeof pairsOf>): readonly string[] {
  const own = pairs.filter(({ one, obstacle }) => one.name === name && obstacle !== null);
  return [...grouped(own, ({ obstacle }) => obstacle)].map(
    ([obstacle, some]) =>
      `${name} was not overlapped with ${some.map(({ other }) => other.name).join(", ")}. ${obstacle}`,
  );
}
