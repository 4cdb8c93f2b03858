import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../dev/testing/history-builder.ts";
import { scenarioReasons } from "./scenario-reasons.ts";

const retry = { condition: "slow", persistent: true } as const;

function toldToWait(): HistorySketch {
  return new HistorySketch()
    .contract({ leaseMs: "undocumented" })
    .attempt({ condition: "slow" }, 0, 250)
    .attempt(retry, 60, 70, answer(409, {}, { "retry-after": "5" }));
}

test("a scenario whose client gave up on a slow request does not pass", () => {
  expect(scenarioReasons(toldToWait().build())).toEqual([
    { text: expect.stringContaining("1 client gave up"), remedy: "run-again" },
  ]);
});

test("a client that got its response after the wait does not make the scenario inconclusive", () => {
  expect(scenarioReasons(toldToWait().attempt(retry, 900, 910).build())).toEqual([]);
});
