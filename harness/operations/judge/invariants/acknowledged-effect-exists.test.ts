import { expect, test } from "vitest";
import { agreesWith } from "../../../dev/testing/arbitrary-history.ts";
import { answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { resultOf, scopes, succeeded } from "../../../dev/testing/naive.ts";
import type { History } from "../../../model/run/history.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { acknowledgedEffectExists } from "./acknowledged-effect-exists.ts";

const check = (sketch: HistorySketch) => acknowledgedEffectExists.check(sketch.build());

test("an acknowledged operation without an effect is lost, shown by its first acknowledgement", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 5, answer(500))
    .attempt({}, 10, 15)
    .attempt({}, 20, 25)
    .books([effect("other")]);
  expect(check(sketch)).toEqual({
    result: "fail",
    checked: 1,
    violations: [
      {
        harm: "lost",
        kind: "missing-effect",
        count: { noun: "effect", found: 0, due: 1 },
        message: "op got a success response in a2 (201), but Idemproof found 0 effects of it in the stored data",
        expected: "1 effect",
        actual: "0 effects in the stored data",
        key: "key",
        attempts: ["a2"],
      },
    ],
  });
});

test.each<Attempt["payload"]>([
  { kind: "invalid" },
  { kind: "invalid", item: "last" },
  { kind: "changed", field: "/note" },
])("the success of %j proves no loss, because its row may lack the marker", (payload) => {
  const sketch = (first: Attempt["payload"]) =>
    new HistorySketch()
      .attempt({ payload: first }, 0, 5, answer(201, { id: "unmarked" }))
      .attempt({}, 10, 15, answer(201, { id: "marked" }))
      .books([effect("op", { id: "marked" })]);
  expect(check(sketch(payload)).result).toBe("pass");
  expect(check(sketch({ kind: "original" })).result).toBe("fail");
});

test("an accepted invalid body proves no loss, and neither does its replay", () => {
  const accepted = () => new HistorySketch().attempt({ payload: { kind: "invalid" } }, 0, 5).books([]);
  expect(check(accepted()).result).toBe("skip");
  expect(check(accepted().attempt({}, 10, 15).contract({ fingerprint: "none" })).result).toBe("skip");
  expect(check(accepted().attempt({}, 10, 15)).result).toBe("fail");
});

test("an acknowledged operation that calls the processor has a charge there", () => {
  const sketch = (endpoint = "charge") => new HistorySketch().attempt({ endpoint }, 0, 5).books([effect("op")]);
  expect(check(sketch().account([{ result: "failed" }]))).toMatchObject({
    result: "fail",
    violations: [{ expected: "1 charge", actual: "0 charges in the processor's records" }],
  });
  expect(check(sketch().account([{ result: "declined" }])).result).toBe("fail");
  expect(check(sketch().account([{ result: "charged" }])).result).toBe("pass");
  expect(check(sketch("create").account([])).result).toBe("pass");
  expect(check(sketch()).result).toBe("pass");
});

test("without ground truth, the processor's records show what was lost", () => {
  const sketch = (endpoint: string) => new HistorySketch().withoutGroundTruth().attempt({ endpoint }, 0, 5).books([]);
  expect(check(sketch("charge").account([{ result: "failed" }]))).toMatchObject({
    result: "fail",
    violations: [{ expected: "1 charge" }],
  });
  expect(check(sketch("charge").account([{ result: "charged" }]))).toEqual({ result: "pass", checked: 1 });
  expect(check(sketch("create").account([]))).toMatchObject({ result: "skip", excused: true });
});

test("one effect for each acknowledged operation passes; another invariant checks extra effects", () => {
  const sketch = () => new HistorySketch().attempt({}, 0, 5).attempt({}, 10, 15);
  expect(check(sketch().books([effect("op")]))).toEqual({ result: "pass", checked: 1 });
  expect(check(sketch().books([effect("op"), effect("op")]))).toEqual({ result: "pass", checked: 1 });
});

test("operations that share a marker need an effect each, as far as they were acknowledged", () => {
  const sketch = (second = answer(201)) =>
    new HistorySketch()
      .attempt({ operation: "one", key: "1", reference: "same" }, 0, 5)
      .attempt({ operation: "two", key: "2", reference: "same" }, 0, 5, second);
  expect(check(sketch().books([effect("same")]))).toMatchObject({
    result: "fail",
    violations: [{ expected: "2 effects", attempts: ["a1", "a2"] }],
  });
  expect(check(sketch(answer(409)).books([effect("same")])).result).toBe("pass");
  expect(check(sketch(lost).books([effect("same")])).result).toBe("pass");
});

test("operations that the contract may treat as one need only one effect", () => {
  const sketch = (scope: Contract["scope"], bobsKey = "key") =>
    new HistorySketch()
      .contract({ scope })
      .attempt({ operation: "alice's", reference: "same" }, 0, 5)
      .attempt({ operation: "bob's", reference: "same", caller: "bob", key: bobsKey }, 10, 15)
      .books([effect("same")]);
  const separate = { caller: ["separate"], endpoint: ["separate"], query: ["separate"] } as Contract["scope"];
  expect(check(sketch(separate)).result).toBe("fail");
  expect(check(sketch({ ...separate, caller: "undocumented" })).result).toBe("pass");
  expect(check(sketch({ ...separate, caller: ["shared"] })).result).toBe("pass");
  expect(check(sketch({ ...separate, caller: "undocumented" }, "another")).result).toBe("fail");
});

test("if only the key counts, or a mismatch is undocumented, another payload may get the first response", () => {
  const both = (changes: Parameters<HistorySketch["contract"]>[0]): HistorySketch =>
    new HistorySketch()
      .contract(changes)
      .attempt({ operation: "first" }, 0, 20)
      .attempt({ operation: "other", payload: { kind: "other" } }, 30, 40);
  expect(check(both({ fingerprint: "none" }).books([effect("first")])).result).toBe("pass");
  expect(check(both({ mismatch: "undocumented" }).books([effect("other")])).result).toBe("pass");
  expect(check(both({ fingerprint: "none" }).books([])).result).toBe("fail");
  expect(check(both({}).books([effect("first")])).result).toBe("fail");
});

test("requests that differ in their marker alone may be one, where their key may be", () => {
  const scope = { caller: "undocumented", endpoint: ["separate"], query: ["separate"] } as Contract["scope"];
  const sketch = (changes: Partial<Contract>) =>
    new HistorySketch()
      .contract(changes)
      .attempt({ operation: "alice's" }, 0, 5)
      .attempt({ operation: "bob's", caller: "bob" }, 10, 15)
      .books([effect("alice's")]);
  expect(check(sketch({ scope })).result).toBe("pass");
  expect(check(sketch({})).result).toBe("fail");
});

test("after its retention, a key may still belong to its first operation if the contract allows that", () => {
  const sketch = (afterRetention: Contract["afterRetention"], at = 400) =>
    new HistorySketch()
      .contract({ retentionMs: 100, afterRetention })
      .attempt({ operation: "first" }, 0, 5)
      .attempt({ operation: "later" }, at, at + 5)
      .books([effect("first")]);
  expect(check(sketch(["kept"])).result).toBe("pass");
  expect(check(sketch("undocumented")).result).toBe("pass");
  expect(check(sketch(["new"])).result).toBe("fail");
  // The target's own clock decides when the retention ends, so there is a margin.
  expect(check(sketch(["new"], 355)).result).toBe("pass");
});

test("a request whose marker was changed may have taken effect under another name", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 5, lost)
    .attempt({ payload: { kind: "changed", field: "/reference" } }, 6, 20)
    .books([effect("op-b")]);
  expect(check(sketch).result).toBe("skip");
});

test("an operation that was not acknowledged may have no effect", () => {
  const sketch = new HistorySketch()
    .attempt({ operation: "lost", key: "1" }, 0, 5, lost)
    .attempt({ operation: "failed", key: "2" }, 0, 5, answer(503))
    .attempt({ operation: "rejected", key: "3" }, 0, 5, answer(422))
    .attempt({ operation: "open", key: "4" }, 0, null);
  expect(check(sketch.books([]))).toEqual({
    result: "skip",
    reason: "no operation got a success response",
    excused: false,
  });
});

test("it is skipped without ground truth, and inconclusive if the database never stopped changing", () => {
  const sketch = () => new HistorySketch().attempt({}, 0, 20);
  expect(check(sketch().withoutGroundTruth())).toMatchObject({ result: "skip", excused: true });
  expect(check(sketch().books([], { quiet: false })).result).toBe("inconclusive");
  expect(check(sketch()).result).toBe("inconclusive");
});

test("agrees with a brute-force checker", () => {
  agreesWith(acknowledgedEffectExists, (history) => {
    const { effects, calls } = history;
    if (!effects.known && !effects.absent) return "inconclusive";
    const invalid = history.attempts.filter((one) => succeeded(one) && one.attempt.payload.kind === "invalid");
    const firsts = history.operations
      .flatMap(({ attempts }) => attempts.filter((one) => succeeded(one) && keepsMarker(one.attempt)).slice(0, 1))
      .filter((x) => !invalid.some((y) => y.invokedAt <= x.completedAt && mayBeOne(history, x.attempt, y.attempt)));
    const parts: Attempt[][] = [];
    for (const { attempt } of firsts) {
      const same = parts.find((part) => part.some((other) => mayBeOne(history, attempt, other)));
      if (same) same.push(attempt);
      else parts.push([attempt]);
    }
    let [checked, violated] = [0, 0];
    const leaders = new Set(parts.map(([leader]) => leader?.reference));
    for (const leader of leaders) {
      const own = parts.filter((part) => part[0]?.reference === leader);
      const references = new Set(own.flat().map(({ reference }) => reference));
      const found = [...references].flatMap((one) => (effects.known ? (effects.value.get(one) ?? []) : []));
      const charges = [...references].flatMap((one) => (calls.known ? (calls.value.get(one) ?? []) : []));
      const paid = charges.filter(({ result }) => result === "executed");
      const needsCharges = calls.known && own.every(([first]) => first?.endpoint === "charge");
      if (effects.known || needsCharges) checked += 1;
      if (namesMissingRow(history, leader)) violated += 1;
      if ((effects.known && found.length < own.length) || (needsCharges && paid.length < own.length)) violated += 1;
    }
    return resultOf(violated, checked);
  });
});

function keepsMarker({ payload }: Attempt): boolean {
  return !["changed", "invalid"].includes(payload.kind);
}

/** One success of the operation has the id of its effect, and another has an id that no effect has. */
function namesMissingRow({ effects, operations }: History, marker: string | undefined): boolean {
  const [operation, ...others] = operations.filter(({ reference }) => reference === marker);
  if (!effects.known || operation === undefined || others.length > 0) return false;
  if (operation.attempts.some((one) => succeeded(one) && !keepsMarker(one.attempt))) return false;
  const ids = operation.attempts.flatMap((one) =>
    succeeded(one) && one.outcome.kind === "responded" ? String(JSON.parse(one.outcome.body.text).id) : [],
  );
  const rows = [...effects.value.values()].flat();
  return (
    rows.some((row) => row.operation === marker && ids.includes(row.columns["id"] ?? "")) &&
    ids.some((id) => rows.every(({ columns }) => columns["id"] !== id))
  );
}

test("a success whose id is in no row is lost, even if its retry made another row", () => {
  const sketch = (first: string) =>
    new HistorySketch()
      .attempt({}, 0, 5, answer(201, { id: first }))
      .attempt({}, 10, 15, answer(201, { id: "2" }))
      .books([effect("op", { id: "2" })]);
  expect(check(sketch("2")).result).toBe("pass");
  expect(check(sketch("1"))).toMatchObject({ result: "fail", violations: [{ harm: "lost", attempts: ["a1"] }] });
});

/** Whether the target may treat both keys as one, because the contract does not promise to separate them. */
function mayBeOne({ contract }: History, one: Attempt, other: Attempt): boolean {
  if (one.key === null || other.key === null) return false;
  const isSameText =
    one.key === other.key ||
    (contract.key.caseSensitive === "undocumented" && one.key.toLowerCase() === other.key.toLowerCase());
  const areSeparated = scopes.some(
    (dimension) => String(contract.scope[dimension]) === "separate" && one[dimension] !== other[dimension],
  );
  const { fingerprint, mismatch } = contract;
  const onlyKeyCounts = ["none", "undocumented"].includes(fingerprint) || mismatch === "undocumented";
  const fieldsOf = ({ payload }: Attempt) => (payload.kind === "spelling" ? "original" : Object.values(payload).join());
  return isSameText && !areSeparated && (onlyKeyCounts || fieldsOf(one) === fieldsOf(other));
}
