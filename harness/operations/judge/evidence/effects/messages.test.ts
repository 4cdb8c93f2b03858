import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import { reconciled } from "../../../../dev/testing/reconciled.ts";
import { webhook } from "../../../../model/contracts/webhook.ts";
import { invariants } from "../../invariants/list.ts";

const receiver = () => new HistorySketch().receiver().contract(webhook);
const ELSEWHERE = { operation: "first", reference: "op", endpoint: "refund" };

function expectLost(sketch: HistorySketch, effects: number, lost: number): void {
  const history = sketch.books(Array(effects).fill(effect("op"))).build();
  const verdicts = invariants.filter(({ id }) => id !== "atomic-record-and-effect").map((one) => one.check(history));
  const harms = verdicts.flatMap((one) => (one.result === "fail" ? one.violations.map(({ harm }) => harm) : []));
  expect([...new Set(harms)]).toEqual(lost > 0 ? ["lost"] : []);
  expect(reconciled(history).counts.lost).toBe(lost);
}

test("an acknowledged message without an effect is lost, unless it is unreadable", () => {
  expectLost(receiver().attempt({ payload: { kind: "invalid" }, condition: "fails" }, 0, 10), 0, 0);
  expectLost(receiver().attempt({ condition: "fails" }, 0, 10), 0, 1);
  expectLost(receiver().attempt({}, 0, 10), 0, 1);
});

test.each([
  [200, 0, 1],
  [200, 1, 0],
  [200, 2, 0],
  [400, 0, 0],
  [400, 1, 0],
  [500, 1, 0],
])("after a %i from another endpoint, an event with %i effects counts as %i lost", (status, effects, lost) => {
  const first = { ...ELSEWHERE, payload: { kind: "invalid", eventOf: "create" } } as const;
  expectLost(receiver().attempt(first, 0, 10, answer(status)).attempt({}, 20, 30), effects, lost);
});

test("an event that two endpoints must handle needs two effects", () => {
  const payload = { kind: "original", isFanOut: true } as const;
  const both = () =>
    receiver()
      .attempt({ ...ELSEWHERE, payload }, 0, 10)
      .attempt({ payload }, 20, 30);
  expectLost(both(), 2, 0);
  expectLost(both(), 1, 1);
});
