import { expect, test } from "vitest";
import { agreesWith } from "../../../dev/testing/arbitrary-history.ts";
import { type AttemptSketch, answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import {
  groupOf,
  hasKeyToItself,
  idOf,
  inTime,
  marked,
  mismatched,
  resultOf,
  statusOf,
  succeeded,
} from "../../../dev/testing/naive.ts";
import { wasUndisturbed } from "../../../dev/testing/naive-responses.ts";
import { isBorrowed } from "../../../dev/testing/naive-telling.ts";
import { strict } from "../../../model/contracts/strict.ts";
import { extended } from "../../../model/run/extended.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { distinctKeysStayDistinct } from "./distinct-keys-stay-distinct.ts";

const check = (sketch: HistorySketch) => distinctKeysStayDistinct.check(sketch.build());
const replayed = { "idempotency-replayed": "true" };
/** Builds a successful operation, and then a second operation with its own key that gets `outcome`. */
const beside = (outcome: Outcome, sketch: AttemptSketch = {}) =>
  new HistorySketch()
    .attempt({ operation: "first", key: "k1" }, 0, 10, answer(201, { of: "first" }))
    .attempt({ operation: "second", key: "k2", ...sketch }, 20, 30, outcome);

test("a mismatch for a key that only one request used is a violation", () => {
  expect(check(beside(answer(422, { error: "mismatch" })))).toEqual({
    result: "fail",
    checked: 2,
    violations: [
      {
        kind: "new-key-refused",
        message: "a2 (422) was refused as a payload mismatch, but no other request ever used the key k2",
        expected: "no mismatch error, because only one request used the key",
        actual: '422 {"error":"mismatch"}',
        key: "k2",
        attempts: ["a2"],
      },
    ],
  });
});

test("the status of a mismatch proves no collision while a duplicate is in flight, if nothing is promised for that", () => {
  const history = new HistorySketch()
    .attempt({ operation: "first", key: "k1" }, 0, 10, answer(201, { of: "first" }))
    .attempt({ operation: "second", key: "k2" }, 20, 40, answer(201, { of: "second" }))
    .attempt({ operation: "second", key: "k2" }, 25, 30, answer(422))
    .build();
  const contract = { ...strict, inFlight: { answers: "undocumented", retryAfter: "optional" } } as const;
  expect(distinctKeysStayDistinct.check(history).result).toBe("fail");
  expect(distinctKeysStayDistinct.check(extended(history, { contract })).result).toBe("pass");
});

test("the first response to a key that is marked as a replay is a violation", () => {
  expect(check(beside(answer(201, {}, replayed)))).toMatchObject({
    violations: [{ actual: "idempotency-replayed: true", attempts: ["a2"] }],
  });
  expect(check(beside(answer(201, { of: "first" }, replayed)))).toMatchObject({
    violations: [{ message: expect.stringMatching(/is marked as a replay: the key k1 got the same response$/) }],
  });
});

test("a success that shows another operation and not its own is a violation", () => {
  expect(check(beside(answer(201, { of: "first" })))).toMatchObject({
    violations: [
      {
        message: expect.stringMatching(/shows another operation, first, which was sent with the key k1$/),
        expected: "the response for second",
        actual: '{"of":"first"}',
        attempts: ["a2"],
      },
    ],
  });
});

test("responses of their own are right, and so are marked replays later on", () => {
  const sketch = beside(answer(201, { of: "second" }))
    .attempt({ operation: "first", key: "k1" }, 40, 50, answer(201, { of: "first" }, replayed))
    .attempt({ operation: "second", key: "k2" }, 40, 50, answer(201, { of: "second" }, replayed));
  expect(check(sketch)).toEqual({ result: "pass", checked: 2 });
});

test.each<[string, Outcome, AttemptSketch]>([
  ["that shows its own reference beside another", answer(201, { of: "second", before: "first" }), {}],
  ["that repeats another reference which it was sent", answer(201, { of: "first" }), { body: '{"of":"first"}' }],
  ["with a word that only contains a reference", answer(201, { of: "firstly" }), {}],
  ["that is a server error", answer(500, { of: "first" }), {}],
  ["that refuses an invalid request with the same status", answer(422), { payload: { kind: "invalid" } }],
  ["that was lost", lost, {}],
  ["of a conflict", answer(409), {}],
])("a response %s is right, or shows nothing", (_, outcome, sketch) => {
  expect(check(beside(outcome, sketch)).result).toMatch(/pass|skip/);
});

test("a status for both mismatch and invalid is a mismatch where the request is known to be valid", () => {
  const mismatch = [{ status: 400 }];
  expect(check(beside(answer(400)).contract({ mismatch })).result).toBe("fail");
  const changed: AttemptSketch = { payload: { kind: "changed", field: "/amount" } };
  expect(check(beside(answer(400), changed).contract({ mismatch })).result).toBe("pass");
});

test("a status for both mismatch and conflict may be a conflict", () => {
  expect(check(beside(answer(409)).contract({ mismatch: [{ status: 409 }] })).result).toBe("pass");
});

test("a first attempt beside others, or with forged headers, may correctly be marked", () => {
  const marked = answer(201, {}, replayed);
  expect(check(beside(marked).attempt({ operation: "second", key: "k2" }, 25, 40)).result).toBe("pass");
  expect(check(beside(marked, { forged: true })).result).toBe("pass");
  expect(check(beside(marked).contract({ replay: { ...strict.replay, marker: null } })).result).toBe("pass");
});

test("after retention a used key may be refused", () => {
  const sketch = (at: number) =>
    beside(answer(201))
      .contract({ retentionMs: 100 })
      .attempt({ operation: "second", key: "k2" }, at, at + 10, answer(422));
  expect(check(sketch(100)).result).toBe("fail");
  expect(check(sketch(110)).result).toBe("pass");
});

test.each<[string, AttemptSketch]>([
  ["two payloads", { payload: { kind: "other" } }],
  ["two operations", { operation: "third" }],
  ["two spellings", { body: "{ }" }],
  ["two callers", { caller: "bob" }],
  ["a malformed key", { malformed: "charset" }],
])("a key with %s is not judged, and a single key cannot collide", (_, more) => {
  const sketch = beside(answer(201)).attempt({ operation: "second", key: "k2", ...more }, 40, 50, answer(422));
  expect(check(sketch)).toMatchObject({ result: "skip", excused: false });
});

test("keys that a target may take for one are not judged", () => {
  const cased = (caseSensitive: true | "undocumented", key: string) =>
    beside(answer(422), { key }).contract({ key: { ...strict.key, caseSensitive } });
  expect(check(cased(true, "K1")).result).toBe("fail");
  expect(check(cased("undocumented", "K1")).result).toBe("skip");
  expect(check(cased("undocumented", "k2")).result).toBe("fail");
  // Trailing spaces are not part of a header's value, but they are part of a value in the body.
  expect(check(beside(answer(422), { key: "k1 " })).result).toBe("skip");
  const inBody = { ...strict.key, placement: { body: "/key" } };
  expect(check(beside(answer(422), { key: "k1 " }).contract({ key: inBody })).result).toBe("fail");
});

test("a marked response that came after a lease may be that of another process with the same key", () => {
  const sketch = (completedAt: number) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({}, 0, completedAt, answer(201, { id: "1" }, replayed))
      .attempt({ operation: "other", key: "other" }, 0, 10);
  expect(check(sketch(99)).result).toBe("fail");
  expect(check(sketch(100)).result).toBe("pass");
});

test("a declined charge may get the status of a mismatch", () => {
  const sketch = (result: "declined" | "charged") =>
    new HistorySketch()
      .attempt({ operation: "one", key: "1", endpoint: "charge" }, 0, 20, answer(422))
      .attempt({ operation: "two", key: "2", endpoint: "charge" }, 0, 20)
      .account([{ result, reference: "one" }])
      .books([effect("two")])
      .build();
  expect(distinctKeysStayDistinct.check(sketch("declined")).result).toBe("pass");
  expect(distinctKeysStayDistinct.check(sketch("charged")).result).toBe("fail");
});

test("an attempt that lost the acknowledgement of its commit may find its own response", () => {
  const marked = answer(201, {}, { "idempotency-replayed": "true" });
  const sketch = (replica: number) =>
    new HistorySketch()
      .fault("link-down", { replica }, 0, 5)
      .attempt({ operation: "one", key: "1" }, 2, 20, marked)
      .attempt({ operation: "two", key: "2" }, 2, 20)
      .build();
  expect(distinctKeysStayDistinct.check(sketch(0)).result).toBe("pass");
  expect(distinctKeysStayDistinct.check(sketch(1)).result).toBe("fail");
});

test("agrees with a brute-force checker", () => {
  agreesWith(
    distinctKeysStayDistinct,
    (history) => {
      const judgedKeys = new Set<string>();
      let checked = 0;
      let violated = 0;
      for (const one of history.attempts) {
        const group = groupOf(history, one);
        const [first] = group;
        if (first === undefined || !hasKeyToItself(history, one)) continue;
        if (group.some(({ attempt }) => attempt.malformed !== null)) continue;
        if (group.some(({ attempt }) => attempt.fingerprint !== one.attempt.fingerprint)) continue;
        judgedKeys.add(one.attempt.key ?? "");
        if (statusOf(one) === 0) continue;
        checked += 1;
        const { kind } = one.attempt.payload;
        const isDeclined =
          history.calls.known &&
          history.calls.value.get(one.attempt.reference)?.some(({ result }) => result === "declined");
        const isLone =
          wasUndisturbed(history, one) && group.every((other) => other === one || other.invokedAt > one.completedAt);
        const isForeign = history.attempts.some(
          ({ attempt: { reference } }) => reference === idOf(one) && reference !== one.attempt.reference,
        );
        if (mismatched(history, one) && inTime(history, first, one) && kind !== "invalid" && !isDeclined) violated += 1;
        else if (isLone && marked(one) && !one.attempt.forged) violated += 1;
        else if (succeeded(one) && isForeign && isBorrowed(history, one)) violated += 1;
      }
      return judgedKeys.size < 2 ? "skip" : resultOf(violated, checked);
    },
    6_000,
  );
});
