import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import type { Outcome } from "../../../../model/target/operation.ts";
import { type Explanation, explanationOf } from "./explanation.ts";

const hung: Outcome = { kind: "indeterminate", reason: "timeout" };
const EVERY: readonly Explanation[] = [
  "fault",
  "cut-connection",
  "missed-deadline",
  "slow-machine",
  "throttled",
  "overloaded",
  "credentials",
  "decline",
];

function explained(sketch: HistorySketch, accepted = EVERY): Explanation | null {
  const history = sketch.build();
  const [first] = history.attempts;
  if (first === undefined) throw new Error("the sketch has no attempt");
  return explanationOf(history, first, accepted);
}

test.each<[Explanation, HistorySketch]>([
  ["fault", new HistorySketch().paused(0, 5, 10).attempt({}, 0, 20, hung)],
  [
    "cut-connection",
    new HistorySketch()
      .fault("database-crash", {}, 0, 100)
      .attempt({}, 50_000, 50_020, answer(500))
      .attempt({ key: "later" }, 60_000, 60_020),
  ],
  ["missed-deadline", new HistorySketch().contract({ leaseMs: 100 }).attempt({}, 0, 150, answer(409))],
  ["slow-machine", new HistorySketch().attempt({}, 0, 2_000, hung).attempt({ key: "other" }, 0, 1_500)],
  ["throttled", new HistorySketch().attempt({}, 0, 20, answer(429))],
  ["overloaded", new HistorySketch().attempt({}, 0, 20, answer(503, {}, { "retry-after": "1" }))],
  ["credentials", new HistorySketch().attempt({}, 0, 20, answer(401))],
  [
    "decline",
    new HistorySketch()
      .attempt({}, 0, 20, answer(402))
      .account([{ result: "declined" }])
      .books([]),
  ],
])("%s explains an attempt only for invariants that accept it", (explanation, sketch) => {
  expect(explained(sketch)).toBe(explanation);
  const others = EVERY.filter((one) => one !== explanation);
  expect(explained(sketch, others)).toBeNull();
});

test("an unknown fault, and a server error by itself, are not explained", () => {
  expect(explained(new HistorySketch().fault("of-tomorrow", {}, 0, 100).attempt({}, 0, 20, answer(500)))).toBeNull();
});

test.each([
  { leaseMs: 1_000, otherMs: 1_500, expected: "slow-machine" },
  { leaseMs: 1_000, otherMs: 50, expected: null },
  { leaseMs: 5_000, otherMs: 1_500, expected: null },
])("a slow machine explains a server error only after the lease, and if others were slow: %j", (row) => {
  const sketch = new HistorySketch().contract({ leaseMs: row.leaseMs }).attempt({}, 0, 2_000, answer(500));
  const history = sketch.attempt({ key: "other" }, 0, row.otherMs).build();
  expect(history.attempts.map((one) => explanationOf(history, one, ["slow-machine"]))).toEqual([row.expected, null]);
});

test.each([
  [250, "slow-machine"],
  [1_400, null],
])("a request that was asked to take %i ms shows a slow machine only by the time beyond that", (slowMs, expected) => {
  const sketch = new HistorySketch().slow(slowMs).attempt({}, 0, 2_000, hung);
  const history = sketch.attempt({ key: "other", condition: "slow" }, 0, 1_500).build();
  expect(history.attempts.map((one) => explanationOf(history, one, ["slow-machine"]))).toEqual([expected, null]);
});
