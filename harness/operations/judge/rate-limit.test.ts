import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "./invariants/list.ts";
import { judge } from "./judge.ts";
import { throttledOperations, withRateLimit } from "./rate-limit.ts";

const limited = () => new HistorySketch().attempt({}, 0, 20, answer(429));
const verdictOf = (sketch: HistorySketch) => judge(historyOf(sketch.events()), invariants).scenarios[0];

test("a scenario that got only 429 does not pass, and names the rate limit", () => {
  expect(verdictOf(limited().books([]))).toMatchObject({
    result: "inconclusive",
    reasons: [expect.stringContaining("a rate limit refused 1 of 1 requests with 429")],
  });
});

test("a 429 beside a success decides nothing, but it explains a scenario that is inconclusive", () => {
  const served = () =>
    limited()
      .attempt({}, 30, 50)
      .books([effect("op")]);
  expect(verdictOf(served())?.result).toBe("pass");
  const missed = { text: "1 fault never fired" };
  expect(withRateLimit(served().build(), [missed])).toMatchObject([{ text: expect.stringContaining("429") }, missed]);
});

test("a throttled retry earns its operation no cell, and a 429 for a duplicate in flight does", () => {
  const withRefusalAt = (from: number) =>
    new HistorySketch().attempt({}, 0, 20).attempt({}, from, from + 5, answer(429));
  expect([30, 10].map((from) => throttledOperations(withRefusalAt(from).build()).size)).toEqual([1, 0]);
});
