import fc from "fast-check";
import { expect, test } from "vitest";
import { differingIds, type Rows, withEdits } from "./layered-rows.ts";
import { hasText } from "./row-search.ts";
import type { Row } from "./store-state.ts";

const tokenOf = (n: number): string => `token-${n}-${(n * 2_654_435_761).toString(16)}-end`;
const rowOf = (n: number): Row => ({ token: tokenOf(n) });
const FIRST: Rows = new Map(Array.from({ length: 600 }, (_, n) => [String(n), rowOf(n)]));
const number = fc.integer({ min: 590, max: 610 });
const steps = fc.array(fc.array(fc.tuple(number, fc.option(number, { nil: undefined }))), { maxLength: 5 });

test("each version has the rows, the differences, and the texts that a copy would have", () => {
  const holds = (all: readonly (readonly [number, number | undefined])[][]): void => {
    const versions = [{ rows: FIRST, copy: FIRST }];
    for (const step of all) {
      const { rows = FIRST, copy: last } = versions.at(-1) ?? {};
      const [edits, copy] = [step.map(([id, n]) => [String(id), n ? rowOf(n) : undefined] as const), new Map(last)];
      for (const [id, row] of edits) row ? copy.set(id, row) : copy.delete(id);
      versions.push({ rows: withEdits(rows, edits), copy });
    }
    for (const { rows, copy } of versions) {
      expect([rows.size, [...rows].length, differingIds(new Map(rows), copy)]).toEqual([copy.size, copy.size, []]);
      for (const other of versions)
        expect(differingIds(rows, other.rows).toSorted()).toEqual(differingIds(copy, other.copy).toSorted());
      const tokens = new Set([...copy.values()].map(({ token }) => token));
      for (let n = 585; n < 615; n += 1) expect(hasText(rows, tokenOf(n))).toBe(tokens.has(tokenOf(n)));
    }
  };
  fc.assert(fc.property(steps, holds), { numRuns: 40 });
});

test("a table whose edits are taken back is its first version again", () => {
  const edited = withEdits(
    FIRST,
    new Map([
      ["1", undefined],
      ["new", rowOf(1)],
    ]),
  );
  expect(
    withEdits(
      edited,
      new Map([
        ["1", rowOf(1)],
        ["new", undefined],
      ]),
    ),
  ).toBe(FIRST);
});
