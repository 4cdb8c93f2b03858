import { expect, test } from "vitest";
import { agreesWith } from "../../../dev/testing/arbitrary-history.ts";
import { answer, type CallSketch, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { inTime, isForgotten, requestsOf, resultOf, succeeded } from "../../../dev/testing/naive.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { oneDownstreamOperation } from "./one-downstream-operation.ts";

const check = (sketch: HistorySketch) => oneDownstreamOperation.check(sketch.build());
const charge = { endpoint: "charge" };
const retried = () => new HistorySketch().attempt(charge, 0, 20, lost).attempt(charge, 30, 50).books([]);
const after = (...calls: readonly CallSketch[]) => check(retried().account(calls));

test("two charges of one operation are a violation that names the attempts", () => {
  expect(after({ result: "charged" }, { result: "charged" })).toMatchObject({
    result: "fail",
    checked: 1,
    violations: [{ attempts: ["a1", "a2"], expected: "at most 1 charge" }],
  });
});

test("a fresh key for the second call, or none, is a violation though it was charged once", () => {
  expect(after({ result: "failed", key: "one" }, { result: "charged", key: "two" })).toMatchObject({
    violations: [{ actual: "2 keys" }],
  });
  expect(after({ result: "charged", key: null })).toMatchObject({ violations: [{ actual: "a call without a key" }] });
});

test("calls under one key and one charge are right, and so are status queries and a decline", () => {
  expect(after({ result: "charged" }, { result: "found" }, { result: "replayed" })).toEqual({
    result: "pass",
    checked: 1,
  });
  expect(after({ result: "declined" }, { result: "declined" })).toEqual({ result: "pass", checked: 1 });
  expect(after({ result: "unknown", key: "another" }, { result: "charged" }).result).toBe("pass");
});

test("operations that share a marker on purpose are charged once each", () => {
  const shared = new HistorySketch()
    .attempt({ ...charge, operation: "one", key: "1", reference: "op" }, 0, 20)
    .attempt({ ...charge, operation: "two", key: "2", reference: "op" }, 0, 20)
    .books([]);
  const calls = (...keys: string[]) => shared.account(keys.map((key) => ({ result: "charged", key })));
  expect(check(calls("1", "2")).result).toBe("pass");
  expect(check(calls("1", "2", "3")).result).toBe("fail");
});

test("a retry after retention may charge again", () => {
  const late = new HistorySketch()
    .contract({ retentionMs: 100 })
    .attempt(charge, 0, 20)
    .attempt(charge, 150, 170)
    .books([]);
  expect(check(late.account([{ result: "charged" }, { result: "charged" }])).result).toBe("skip");
});

test("without a processor it is excused, with an account that was never read it is inconclusive", () => {
  expect(check(retried())).toMatchObject({ result: "skip", excused: true });
  expect(check(new HistorySketch().attempt(charge, 0, 20).account([])).result).toBe("inconclusive");
  expect(after()).toMatchObject({ result: "skip", excused: false });
});

test("after a decline that is not stored the next call has a key of its own", () => {
  const sketch = (declined: "stored" | "released") =>
    new HistorySketch()
      .contract({ stored: { ...strict.stored, declined: [declined] } })
      .attempt({ endpoint: "charge" }, 0, 20, answer(402))
      .attempt({ endpoint: "charge" }, 30, 50)
      .account([
        { result: "declined", key: "d1" },
        { result: "charged", key: "d2" },
      ])
      .books([effect("op")])
      .build();
  expect(oneDownstreamOperation.check(sketch("released"))).toEqual({ result: "pass", checked: 1 });
  expect(oneDownstreamOperation.check(sketch("stored")).result).toBe("fail");
});

test("a key that expires while its charge is unresolved leaves a charge without an effect", () => {
  const again = (effects: number, ...last: readonly Outcome[]) =>
    check(
      last
        .reduce(
          (sketch, outcome) => sketch.attempt(charge, 90, 100, outcome),
          new HistorySketch().contract({ retentionMs: 50 }).attempt(charge, 0, 20, lost),
        )
        .account([{ result: "charged" }, { result: "charged", key: "other" }])
        .books(Array.from({ length: effects }, () => effect("op"))),
    );
  expect(again(1, answer(201))).toMatchObject({ result: "fail", violations: [{ expected: "at most 1 charge" }] });
  expect(again(2, answer(201))).toEqual({ result: "pass", checked: 1 });
  // If the retry's response is lost, the second charge may be unresolved too.
  expect(again(1, lost).result).toBe("skip");
});

test("agrees with a brute-force checker", () => {
  agreesWith(oneDownstreamOperation, (history) => {
    if (!history.calls.known) return history.calls.absent ? "skip" : "inconclusive";
    let checked = 0;
    let violated = 0;
    for (const [reference, calls] of history.calls.value) {
      const names = history.operations.filter((one) => one.reference === reference);
      const made = calls.filter(({ result }) => result !== "read");
      if (names.length === 0 || made.length === 0) continue;
      if (isForgotten(history, reference)) {
        const last = history.attempts.findLast(({ attempt }) => attempt.reference === reference);
        const charged = calls.filter(({ result }) => result === "executed").length;
        if (last === undefined || !succeeded(last) || !history.effects.known) continue;
        const wasKnown = names.some(({ attempts }) =>
          attempts.some((one) => succeeded(one) && inTime(history, attempts[0] ?? one, one)),
        );
        if (wasKnown || charged <= requestsOf(history, reference)) continue;
        checked += 1;
        if (charged > (history.effects.value.get(reference) ?? []).length) violated += 1;
        continue;
      }
      checked += 1;
      const isOver = JSON.stringify(history.contract.stored.declined) === '["stored"]';
      const spent = made.filter(({ result }) => result === "declined" && !isOver).map(({ key }) => key);
      const isRight =
        calls.filter(({ result }) => result === "executed").length <= requestsOf(history, reference) &&
        made.every(({ key }) => key !== null) &&
        new Set(made.map(({ key }) => key).filter((key) => !spent.includes(key))).size <=
          requestsOf(history, reference);
      if (!isRight) violated += 1;
    }
    return resultOf(violated, checked);
  });
});
