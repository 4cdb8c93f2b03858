import { expect, test } from "vitest";
import { agreesWith } from "../../../dev/testing/arbitrary-history.ts";
import { answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { groupOf, hasKeyToItself, inTime, isForgotten, requestsOf } from "../../../dev/testing/naive.ts";
import type { History } from "../../../model/run/history.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { atMostOneEffect } from "./at-most-one-effect.ts";

test("two effects of one operation are a violation that names the attempts", () => {
  const history = new HistorySketch()
    .attempt({}, 0, 20, answer(201, { id: 1 }))
    .attempt({}, 1, 21, answer(201, { id: 2 }))
    .books([effect("op"), effect("op")])
    .build();
  expect(atMostOneEffect.check(history)).toMatchObject({
    result: "fail",
    checked: 1,
    violations: [{ key: "key", attempts: ["a1", "a2"], expected: "at most 1 effect" }],
  });
});

test("if every key outlived its retention, the skip says so", () => {
  const sketch = new HistorySketch().contract({ retentionMs: 100 }).attempt({}, 0, 20).attempt({}, 200, 220);
  expect(atMostOneEffect.check(sketch.books([effect("op")]).build())).toEqual({
    result: "skip",
    reason:
      "every key outlived its retention of 100 ms, so a second execution was allowed; start the service with a longer one (contract.retentionMs)",
    excused: false,
  });
});

test("one effect, or none, is right", () => {
  const history = new HistorySketch()
    .attempt({}, 0, 20)
    .attempt({ operation: "lost", key: "other" }, 0, 20)
    .books([effect("op")])
    .build();
  expect(atMostOneEffect.check(history)).toEqual({ result: "pass", checked: 2 });
});

test("two payloads with one key take effect once, if the contract covers the second", () => {
  const sketch = (contract: Partial<Contract>) =>
    new HistorySketch()
      .contract(contract)
      .attempt({ operation: "one" }, 0, 20)
      .attempt({ operation: "two", payload: { kind: "other" } }, 0, 20, lost)
      .books([effect("one"), effect("two")])
      .build();
  expect(atMostOneEffect.check(sketch({}))).toMatchObject({
    result: "fail",
    checked: 3,
    violations: [{ key: "key", attempts: ["a1", "a2"], expected: "at most 1 effect for the key" }],
  });
  expect(atMostOneEffect.check(sketch({ mismatch: "undocumented", fingerprint: "none" })).result).toBe("fail");
  expect(atMostOneEffect.check(sketch({ mismatch: "undocumented" })).result).toBe("pass");
  expect(atMostOneEffect.check(sketch({ fingerprint: "undocumented" })).result).toBe("pass");
});

test("a payload that took effect twice is reported once, even if its key had another payload too", () => {
  const history = new HistorySketch()
    .attempt({ operation: "one" }, 0, 20)
    .attempt({ operation: "two", payload: { kind: "other" } }, 30, 40, answer(422))
    .books([effect("one"), effect("one")])
    .build();
  expect(atMostOneEffect.check(history)).toMatchObject({
    violations: [{ message: expect.stringMatching(/^2 effects of one after/) }],
  });
});

test("operations that share a marker on purpose take effect once each", () => {
  const twice = new HistorySketch()
    .attempt({ operation: "one", key: "1", reference: "same" }, 0, 20)
    .attempt({ operation: "two", key: "2", reference: "same" }, 0, 20);
  expect(twice.books([effect("same"), effect("same")]).build()).toSatisfy(
    (history: History) => atMostOneEffect.check(history).result === "pass",
  );
});

test("where the contract is silent on other payloads, each may take effect once", () => {
  const changed = (contract: Partial<Contract>, effects: number) =>
    new HistorySketch()
      .contract(contract)
      .attempt({}, 0, 20)
      .attempt({ payload: { kind: "changed", field: "/amount" } }, 30, 50)
      .attempt({}, 60, 70)
      .books(Array.from({ length: effects }, () => effect("op")))
      .build();
  expect(atMostOneEffect.check(changed({}, 2)).result).toBe("fail");
  for (const silence of [{ fingerprint: "undocumented" }, { mismatch: "undocumented" }] as const) {
    expect(atMostOneEffect.check(changed(silence, 2)).result).toBe("pass");
    expect(atMostOneEffect.check(changed(silence, 3))).toMatchObject({
      result: "fail",
      violations: [{ expected: "at most 2 effects" }],
    });
  }
});

test("operations under a key that no scope separates are one, and take effect once", () => {
  const onTwoRoutes = (endpoint: Contract["scope"]["endpoint"]) =>
    new HistorySketch()
      .contract({ scope: { caller: ["separate"], endpoint, query: ["separate"] } })
      .attempt({ operation: "one", reference: "same" }, 0, 20)
      .attempt({ operation: "two", reference: "same", endpoint: "refund" }, 0, 20)
      .books([effect("same"), effect("same")])
      .build();
  for (const endpoint of [["shared"], ["mismatch"]] as const) {
    expect(atMostOneEffect.check(onTwoRoutes([...endpoint])).result).toBe("fail");
  }
  for (const endpoint of [["separate"], ["separate", "mismatch"], "undocumented"] as const) {
    expect(atMostOneEffect.check(onTwoRoutes(endpoint === "undocumented" ? endpoint : [...endpoint])).result).toBe(
      "pass",
    );
  }
});

test("a second effect whose retry came after the retention is inconclusive, and the reason names the retry", () => {
  const history = new HistorySketch()
    .contract({ retentionMs: 100 })
    .attempt({}, 0, 20)
    .attempt({}, 150, 170)
    .attempt({ operation: "other", key: "other" }, 0, 20)
    .books([effect("op"), effect("op"), effect("other")])
    .build();
  expect(atMostOneEffect.check(history)).toEqual({
    result: "inconclusive",
    reason: expect.stringMatching(/^2 effects of op, but a2 \(201\) came after the retention of 100 ms/),
  });
});

test.each([
  [50, "fail"],
  [95, "inconclusive"],
])("a second effect after a retry that was left at %d of 100 ms of retention is: %s", (leftAt, result) => {
  const history = new HistorySketch()
    .contract({ retentionMs: 100 })
    .attempt({}, 0, 20)
    .attempt({}, 40, leftAt, { kind: "indeterminate", reason: "aborted" })
    .books([effect("op"), effect("op")])
    .build();
  expect(atMostOneEffect.check(history).result).toBe(result);
});

test("it is skipped without ground truth, and inconclusive if the database never stopped changing", () => {
  const sketch = () => new HistorySketch().attempt({}, 0, 20);
  expect(atMostOneEffect.check(sketch().withoutGroundTruth().build()).result).toBe("skip");
  expect(atMostOneEffect.check(sketch().books([], { quiet: false }).build()).result).toBe("inconclusive");
});

test("agrees with a brute-force checker", () => {
  agreesWith(atMostOneEffect, (history) => {
    if (!history.effects.known) return history.effects.absent ? "skip" : "inconclusive";
    let checked = 0;
    let violated = 0;
    let isLate = false;
    for (const reference of new Set(history.attempts.map(({ attempt }) => attempt.reference))) {
      const names = new Set(
        history.operations.filter((one) => one.reference === reference).map((one) => one.operation),
      );
      if (names.size === 0) continue;
      const isTwice = (history.effects.value.get(reference) ?? []).length > requestsOf(history, reference);
      if (isForgotten(history, reference)) {
        isLate ||= isTwice;
        continue;
      }
      checked += 1;
      if (isTwice) violated += 1;
    }
    const { fingerprint, mismatch } = history.contract;
    const isOneOnly = fingerprint === "none" || (fingerprint !== "undocumented" && mismatch !== "undocumented");
    for (const [index, one] of history.attempts.entries()) {
      const all = groupOf(history, one);
      const ofKey = new Set(all.map(({ attempt }) => attempt.reference));
      const isShared = history.attempts.some((other) => !all.includes(other) && ofKey.has(other.attempt.reference));
      const isPlain = all.every(
        (each) =>
          !each.attempt.forged &&
          each.attempt.condition !== "fails" &&
          each.attempt.malformed === null &&
          inTime(history, all[0] ?? each, each),
      );
      if (!isOneOnly || all[0] !== history.attempts[index] || ofKey.size < 2 || isShared || !isPlain) continue;
      if (!hasKeyToItself(history, one)) continue;
      checked += 1;
      const found = [...ofKey].flatMap((reference) =>
        history.effects.known ? (history.effects.value.get(reference) ?? []) : [],
      );
      if (found.length > 1) violated += 1;
    }
    if (violated === 0 && isLate) return "inconclusive";
    return violated > 0 ? "fail" : checked > 0 ? "pass" : "skip";
  });
});
