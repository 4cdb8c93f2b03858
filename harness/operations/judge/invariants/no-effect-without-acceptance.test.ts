import { expect, test } from "vitest";
import { agreesWith } from "../../../dev/testing/arbitrary-history.ts";
import { type AttemptSketch, answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { inTime, resultOf, statusOf } from "../../../dev/testing/naive.ts";
import { sameRequest, toldToWait, wasUndisturbed } from "../../../dev/testing/naive-responses.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { Recorded } from "../../../model/run/history.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { noEffectWithoutAcceptance } from "./no-effect-without-acceptance.ts";

const check = (sketch: HistorySketch) => noEffectWithoutAcceptance.check(sketch.build());

test("an effect of a rejected operation is a ghost, shown with its first rejection", () => {
  const sketch = new HistorySketch()
    .attempt({ operation: "accepted", key: "1" }, 0, 5)
    .attempt({}, 10, 20, answer(422))
    .attempt({}, 30, 40, answer(409))
    .books([effect("accepted"), effect("op")]);
  expect(check(sketch)).toEqual({
    result: "fail",
    checked: 1,
    violations: [
      {
        kind: "effect-of-refused-request",
        harm: "wrong-answer",
        count: { noun: "effect", found: 1, due: 0 },
        message: "a2 (422) rejected op, but Idemproof found 1 effect of it in the stored data",
        expected: "at most 0 effects",
        actual: "1 effect in the stored data",
        key: "key",
        attempts: ["a2"],
      },
    ],
  });
});

test("a connection that was refused allows no effect either, but alone it is no rejection", () => {
  const refused = { kind: "refused", reason: "ECONNREFUSED" } as const;
  const sketch = () => new HistorySketch().attempt({}, 0, 5, refused);
  expect(check(sketch().books([])).result).toBe("skip");
  expect(
    check(
      sketch()
        .attempt({}, 10, 15, answer(400))
        .books([effect("op")]),
    ).result,
  ).toBe("fail");
});

test("if the contract promises no rejection of a different payload, none is expected", () => {
  const accepted = () =>
    new HistorySketch()
      .attempt({}, 0, 5)
      .attempt({ operation: "other", payload: { kind: "other" } }, 10, 20)
      .books([effect("op")]);
  expect(check(accepted())).toMatchObject({ result: "skip", excused: false });
  for (const silent of [{ fingerprint: "none" }, { mismatch: "undocumented" }] as const) {
    expect(check(accepted().contract(silent))).toMatchObject({ result: "skip", excused: true });
    expect(
      check(
        new HistorySketch()
          .attempt({}, 0, 5)
          .books([effect("op")])
          .contract(silent),
      ),
    ).toMatchObject({
      excused: false,
    });
  }
});

test("of operations that share a marker only those that may have executed allow an effect", () => {
  const sketch = () =>
    new HistorySketch()
      .attempt({ operation: "one", key: "1", reference: "same" }, 0, 5)
      .attempt({ operation: "two", key: "2", reference: "same" }, 0, 5, answer(422));
  expect(check(sketch().books([effect("same")]))).toEqual({ result: "pass", checked: 1 });
  expect(check(sketch().books([effect("same"), effect("same")])).result).toBe("fail");
});

test.each([
  ["an answer that was lost", lost],
  ["a server error", answer(500)],
  ["a success", answer(201)],
  ["a status that neither accepts nor rejects", answer(202)],
])("%s may have executed, so its effect is no ghost", (_, outcome) => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 5, answer(409))
    .attempt({}, 10, 15, outcome)
    .books([effect("op")]);
  expect(check(sketch).result).toBe("skip");
});

test("an operation whose last retry is rejected permanently must have no effect", () => {
  const sketch = (last: Outcome, again: AttemptSketch = {}, contract: Partial<Contract> = {}) =>
    check(
      new HistorySketch()
        .contract(contract)
        .attempt({}, 0, 5, lost)
        .attempt({}, 10, 15, answer(409))
        .attempt(again, 20, 25, last)
        .books([effect("op")]),
    );
  expect(sketch(answer(400))).toMatchObject({ result: "fail", violations: [{ attempts: ["a1", "a3"] }] });
  expect(sketch(answer(409)).result).toBe("skip");
  expect(sketch(answer(403)).result).toBe("skip");
  expect(sketch(answer(400), { payload: { kind: "invalid" } }).result).toBe("skip");
  expect(sketch(answer(400), {}, { retentionMs: 20 }).result).toBe("skip");
  const racing = new HistorySketch().attempt({}, 0, 25, lost).attempt({}, 20, 30, answer(400));
  expect(check(racing.books([effect("op")])).result).toBe("skip");
});

test("a decline that frees the key ends nothing", () => {
  const sketch = (declined: Contract["stored"]["declined"]) =>
    new HistorySketch()
      .contract({ stored: { ...strict.stored, declined } })
      .attempt({ endpoint: "charge" }, 0, 5, lost)
      .attempt({ endpoint: "charge" }, 10, 15, answer(402))
      .account([{ result: "declined" }, { result: "charged", key: "another" }])
      .books([effect("op")]);
  expect(check(sketch(["released"])).result).toBe("skip");
  expect(check(sketch(["stored"])).result).toBe("fail");
});

test("a 4xx by which the contract replays a success is no rejection", () => {
  const sketch = new HistorySketch()
    .contract({ replay: { body: "verbatim", statuses: [409], headers: [], marker: null } })
    .attempt({}, 10, 15, answer(409))
    .books([effect("op")]);
  expect(check(sketch).result).toBe("skip");
});

test("a 5xx is a rejection if the contract promises it for a malformed key", () => {
  const key = { ...strict.key, malformed: [{ status: 500 }] };
  const answered = (malformed: AttemptSketch["malformed"]) =>
    check(
      new HistorySketch()
        .contract({ key })
        .attempt({ malformed }, 0, 5, answer(500))
        .books([effect("op")]),
    ).result;
  expect(answered("charset")).toBe("fail");
  expect(answered(null)).toBe("skip");
});

test("after retention, and without an ordinary key, each attempt may have had its own effect", () => {
  const rejected = () =>
    new HistorySketch().attempt({ operation: "two", key: "2", reference: "same" }, 0, 5, answer(422));
  const both = [effect("same"), effect("same")];
  const late = rejected().contract({ retentionMs: 100 });
  late.attempt({ operation: "one", key: "1", reference: "same" }, 0, 5);
  late.attempt({ operation: "one", key: "1", reference: "same" }, 200, 205);
  expect(check(late.books(both)).result).toBe("pass");
  for (const sketch of [{ key: null }, { key: "", malformed: "empty" as const }]) {
    const twice = rejected();
    for (const at of [10, 20]) twice.attempt({ ...sketch, operation: "one", reference: "same" }, at, at + 5);
    expect(check(twice.books(both)).result).toBe("pass");
  }
});

test("it is skipped without ground truth, and inconclusive if the database never stopped changing", () => {
  const sketch = () => new HistorySketch().attempt({}, 0, 20, answer(422));
  expect(check(sketch().withoutGroundTruth())).toMatchObject({ result: "skip", excused: true });
  expect(check(sketch().books([], { quiet: false })).result).toBe("inconclusive");
});

test("a refused request that was charged is a ghost too, even without ground truth", () => {
  const refused = (sketch: HistorySketch, result: "charged" | "declined") =>
    check(sketch.attempt({ endpoint: "charge" }, 0, 5, answer(402)).account([{ result }]).books([]));
  expect(refused(new HistorySketch(), "charged")).toMatchObject({
    result: "fail",
    violations: [{ expected: "at most 0 charges", actual: "1 charge in the processor's records" }],
  });
  expect(refused(new HistorySketch(), "declined")).toEqual({ result: "pass", checked: 1 });
  expect(refused(new HistorySketch().withoutGroundTruth(), "charged").result).toBe("fail");
});

test('an attempt that gets "in progress" after its lease may have left its operation to another process', () => {
  const sketch = (completedAt: number, status: number) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({}, 0, completedAt, answer(status))
      .books([effect("op")]);
  expect(check(sketch(99, 409)).result).toBe("fail");
  expect(check(sketch(100, 409)).result).toBe("skip");
  expect(check(sketch(100, 422)).result).toBe("fail");
});

test('"in progress" for a charge is no rejection: the processor may have charged, and a reconciler finishes', () => {
  const sketch = (status: number) =>
    new HistorySketch().attempt({ endpoint: "charge" }, 0, 5, answer(status)).account([{ result: "charged" }]);
  expect(check(sketch(409).books([])).result).toBe("skip");
  expect(check(sketch(422).books([])).result).toBe("fail");
});

test("agrees with a brute-force checker", () => {
  agreesWith(noEffectWithoutAcceptance, (history) => {
    const { effects, calls } = history;
    if (!effects.known && !effects.absent) return "inconclusive";
    let checked = 0;
    let violated = 0;
    for (const reference of new Set(history.attempts.map(({ attempt }) => attempt.reference))) {
      let allowed = 0;
      const rejected: Recorded[] = [];
      for (const name of new Set(history.attempts.map(({ attempt }) => attempt.operation))) {
        const all = history.attempts.filter(
          ({ attempt }) => attempt.operation === name && attempt.reference === reference,
        );
        const [first] = all;
        if (first === undefined) continue;
        const isRejected = (one: Recorded) =>
          [400, 403, 404, 409, 422, 429].includes(statusOf(one)) &&
          !(toldToWait(history.contract, one) && (one.attempt.endpoint === "charge" || !wasUndisturbed(history, one)));
        const executions = all.filter((one) => one.outcome.kind !== "refused" && !isRejected(one));
        const isJoined = all.every(
          (one) => one.attempt.key !== null && one.attempt.malformed === null && inTime(history, first, one),
        );
        const last = all.at(-1) ?? first;
        const { declined } = history.contract.stored;
        const mayTryAnew =
          (declined === "undocumented" || declined.includes("released")) &&
          calls.known &&
          calls.value.get(reference)?.some(({ result }) => result === "declined");
        const isOver =
          isJoined &&
          !mayTryAnew &&
          [400, 404, 422].includes(statusOf(last)) &&
          all.every((one) => sameRequest(history.contract, one, last)) &&
          all.every((one) => one === last || (one.completedAt < last.invokedAt && statusOf(one) !== 201));
        const own = isOver ? 0 : isJoined ? Math.min(1, executions.length) : executions.length;
        allowed += own;
        if (own === 0)
          rejected.push(...all.filter((one) => statusOf(one) > 0 && !executions.includes(one)).slice(0, 1));
      }
      const own = history.attempts.filter(({ attempt }) => attempt.reference === reference);
      const isCharge =
        calls.known &&
        (own.every(({ attempt }) => attempt.endpoint === "charge") ||
          calls.value.get(reference)?.some(({ result }) => result === "executed"));
      if (rejected.length === 0 || !(effects.known || isCharge)) continue;
      checked += 1;
      const rows = effects.known ? (effects.value.get(reference) ?? []) : [];
      const charges = isCharge ? (calls.value.get(reference) ?? []) : [];
      const paid = charges.filter(({ result }) => result === "executed");
      if (rows.length > allowed || paid.length > allowed) violated += 1;
    }
    return resultOf(violated, checked);
  });
});
