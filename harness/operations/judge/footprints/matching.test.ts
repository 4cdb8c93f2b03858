import fc from "fast-check";
import { expect, test } from "vitest";
import type { Span } from "../../../model/run/writes.ts";
import { matched, overlap } from "./matching.ts";

const spans = fc.array(
  fc
    .tuple(fc.nat(20), fc.oneof(fc.nat(6), fc.constant(Infinity)))
    .map(([from, length]) => ({ from, until: from + length })),
  { maxLength: 6 },
);

function mostPairs([first, ...rest]: readonly Span[], others: readonly Span[]): number {
  if (first === undefined) return 0;
  const paired = others.map((other, index) =>
    overlap(first, other) ? 1 + mostPairs(rest, others.toSpliced(index, 1)) : 0,
  );
  return Math.max(mostPairs(rest, others), ...paired);
}

test("no other choice makes more pairs of overlapping spans", () => {
  fc.assert(
    fc.property(spans, spans, (ones, others) => {
      const pairs = matched(ones, others);
      expect([...pairs].every(([one, other]) => overlap(one, other))).toBe(true);
      expect(pairs.size / 2).toBe(mostPairs(ones, others));
    }),
    { seed: 41, numRuns: 500 },
  );
});
