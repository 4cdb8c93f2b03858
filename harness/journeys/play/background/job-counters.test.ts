import { expect, test } from "vitest";
import { countersOf } from "./job-counters.ts";

test.each([
  ["adds one", "0", "1", "update t set n = t.n + ? where n = ?", ["n"], true],
  ["takes one", "3", "2", "update t set n=n-?", [], true],
  ["counts from null", null, "1", "update t set n = coalesce(n, ?) + ?", ["n"], true],
  ["counts inside a function", "0", "1", "select take()", [], true],
  ["sets a state", "0", "1", "update t set n = $1, an = an + ?", [], false],
  ["sets a state inside a function", "0", "1", "select take()", ["n"], false],
  ["moves a deadline", "1700000000", "1700000030", "update t set n = n + ?", [], false],
  ["names its worker", null, "w1", "select take()", [], false],
])("a claim that %s is told by its values and its statement", (_, was, now, poll, finishing, isCounter) => {
  const counters = countersOf({ waiting: { n: was }, claimed: { n: now } }, { polls: [poll], finishing });
  expect(counters).toEqual(isCounter ? ["n"] : []);
});
