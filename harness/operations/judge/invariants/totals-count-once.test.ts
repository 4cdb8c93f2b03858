import { expect, test } from "vitest";
import { answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { totalsCountOnce } from "./totals-count-once.ts";

const twice = () => new HistorySketch().attempt({}, 0, 20).attempt({}, 30, 50);

test("a total that each delivery changes is a violation, although the ledger has one row", () => {
  const history = twice()
    .books([effect("op")])
    .totals({ stock: "-1" }, [effect("op", { stock: "-2" })])
    .build();
  expect(totalsCountOnce.check(history)).toMatchObject({
    result: "fail",
    violations: [
      {
        harm: "twice",
        message: "stock of op is -2 after 2 attempts, but -1 after a clean request: a1 (201), a2 (201)",
        expected: "stock: -1",
        actual: "stock: -2",
        attempts: ["a1", "a2"],
      },
    ],
  });
});

test("equal totals in another spelling, and totals that are null for a single delivery, are right", () => {
  const history = twice()
    .books([effect("op")])
    .totals({ stock: "-1", fee: "", note: "sold" }, [effect("op", { stock: "-1.00", fee: "3", note: "sold" })])
    .build();
  expect(totalsCountOnce.check(history)).toEqual({ result: "pass", checked: 1 });
});

test("an acknowledged operation without its total is lost, and one that was never acknowledged may have none", () => {
  const check = (outcome = answer(201)) =>
    totalsCountOnce.check(
      new HistorySketch()
        .attempt({}, 0, 20, outcome)
        .attempt({}, 30, 50, outcome)
        .books([])
        .totals({ stock: "-1" }, [])
        .build(),
    );
  expect(check()).toMatchObject({ result: "fail", violations: [{ harm: "lost", actual: "stock: none" }] });
  expect(check(lost)).toEqual({ result: "pass", checked: 1 });
});

test("requests with another body may add up to something else", () => {
  const history = new HistorySketch()
    .attempt({ body: '{"reference":"op","amount":7}' }, 0, 20)
    .attempt({ body: '{"reference":"op","amount":7}' }, 30, 50)
    .attempt({ operation: "two", key: "two" }, 0, 20)
    .attempt({ operation: "two", key: "two", payload: { kind: "other" } }, 30, 50, answer(422))
    .books([effect("op"), effect("two")])
    .totals({ stock: "-1" }, [effect("op", { stock: "-7" }), effect("two", { stock: "-9" })])
    .build();
  expect(totalsCountOnce.check(history)).toMatchObject({ result: "skip", excused: false });
});

test("a total that differs between operations that were sent once proves nothing", () => {
  const history = twice()
    .attempt({ operation: "single", key: "single" }, 60, 80)
    .books([effect("op"), effect("single")])
    .totals({ balance: "99" }, [effect("op", { balance: "98" }), effect("single", { balance: "97" })])
    .build();
  expect(totalsCountOnce.check(history)).toEqual({
    result: "inconclusive",
    reason:
      "balance of single is 97 after a single attempt, but 99 for the first sample request: `totals` must return the sum of each single operation, not a running total",
  });
});

test("a target file without totals leaves nothing to check", () => {
  expect(totalsCountOnce.check(twice().books([]).build())).toEqual({
    result: "skip",
    kind: "no-totals",
    reason: "the target file has no `totals` query",
    excused: true,
  });
});
