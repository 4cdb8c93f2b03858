import fc from "fast-check";
import { expect, test } from "vitest";
import { agreesWith, historiesWith, variedContract } from "../../../dev/testing/arbitrary-history.ts";
import { answer, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import {
  faultsOver,
  mayMeanOtherwise,
  meet,
  resultOf,
  sameRequest,
  sameText,
  statusOf,
  succeeded,
  toldOtherPayload,
  toldToWait,
} from "../../../dev/testing/naive-responses.ts";
import type { Recorded } from "../../../model/run/history.ts";
import { conflictOnlyWhileInFlight } from "./conflict-only-while-in-flight.ts";

const conflict = answer(409);
const check = (sketch: HistorySketch) => conflictOnlyWhileInFlight.check(sketch.build());

test("a conflict when the only other attempt was over is a violation", () => {
  const sketch = new HistorySketch().attempt({}, 0, 20).attempt({}, 30, 40, conflict).attempt({}, 50, 60, conflict);
  expect(check(sketch)).toEqual({
    result: "fail",
    checked: 2,
    violations: [
      {
        kind: "conflict-without-duplicate",
        message:
          'a2 (409) got an "in progress" response, but among 3 attempts with key key, no other one was still running',
        expected: 'a response other than "in progress", because no request was running',
        actual: "a2 (409)",
        key: "key",
        attempts: ["a1", "a2"],
      },
    ],
  });
});

test('"in progress" for a different payload is reported as a mismatch with the wrong status', () => {
  const sketch = new HistorySketch().attempt({}, 0, 20).attempt({ payload: { kind: "other" } }, 30, 40, conflict);
  expect(check(sketch)).toMatchObject({
    result: "fail",
    violations: [
      {
        message: expect.stringContaining(
          'a2 (409) reused the key key of a1 (201) with a different payload and got 409, which means "in progress", but the contract promises 422',
        ),
        expected: "422",
        actual: "a2 (409)",
      },
    ],
  });
});

test('two attempts that both got "in progress" do not excuse each other', () => {
  expect(check(new HistorySketch().attempt({}, 0, 20, conflict).attempt({}, 1, 21, conflict)).result).toBe("fail");
});

test('an attempt that outlived its lease may have been the holder, and may get "in progress"', () => {
  const sketch = (until: number) => new HistorySketch().contract({ leaseMs: 100 }).attempt({}, 0, until, conflict);
  expect(check(sketch(100)).result).toBe("skip");
  expect(check(sketch(99)).result).toBe("fail");
});

test("a holder that lost its lease explains the conflicts until then", () => {
  const sketch = (at: number) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({}, 0, 200, conflict)
      .attempt({ replica: 1 }, at, at + 5, conflict);
  expect(check(sketch(50)).result).toBe("pass");
  expect(check(sketch(201)).result).toBe("fail");
});

test("a background process may hold the key while a call to the processor is unresolved", () => {
  const sketch = (endpoint: string) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({ endpoint }, 0, 20, lost)
      .attempt({ endpoint }, 5_000, 5_010, conflict);
  expect(check(sketch("charge")).result).toBe("pass");
  expect(check(sketch("create")).result).toBe("fail");
});

test("an attempt that is rejected may lock the key until its response, and no longer", () => {
  const other = { operation: "other", payload: { kind: "other" } } as const;
  const during = (from: number, to: number) =>
    check(new HistorySketch().attempt({}, 0, 5).attempt(other, 10, 30, answer(422)).attempt({}, from, to, conflict));
  expect(during(11, 20).result).toBe("pass");
  expect(during(31, 40).result).toBe("fail");
});

test("a refused attempt does not execute", () => {
  const refused = new HistorySketch().attempt({}, 0, 30, { kind: "refused", reason: "ECONNREFUSED" });
  expect(check(refused.attempt({}, 10, 20, conflict)).result).toBe("fail");
});

test("a conflict while another attempt may be executing is right, also at equal times", () => {
  const during = new HistorySketch().attempt({}, 0, 100).attempt({}, 10, 20, conflict);
  expect(check(during)).toEqual({ result: "pass", checked: 1 });
  expect(check(new HistorySketch().attempt({}, 0, 20).attempt({}, 20, 30, conflict)).result).toBe("pass");
  expect(check(new HistorySketch().attempt({}, 0, 20, conflict).attempt({}, 20, 30)).result).toBe("pass");
});

test("the other attempt may be anyone's with the same key text, and need not succeed", () => {
  const bob = { caller: "bob", endpoint: "refund", operation: "bob's" };
  expect(check(new HistorySketch().attempt(bob, 0, 100).attempt({}, 10, 20, conflict)).result).toBe("pass");
  const failing = new HistorySketch().attempt({ condition: "fails" }, 0, 100, answer(503));
  expect(check(failing.attempt({}, 10, 20, conflict)).result).toBe("pass");
});

test("an invalid request may have the key while it is judged, under a status that also means another payload", () => {
  const strange = { payload: { kind: "invalid" } } as const;
  const sketch = new HistorySketch().attempt(strange, 0, 30, answer(400)).attempt({}, 10, 20, conflict);
  expect(check(sketch.contract({ mismatch: [{ status: 400 }] })).result).toBe("pass");
});

test("an attempt without a response may be executing until its lease is over", () => {
  const sketch = (at: number) =>
    new HistorySketch()
      .contract({ leaseMs: 1000 })
      .attempt({}, 0, 20, lost)
      .attempt({}, at, at + 10, conflict);
  expect(check(sketch(2_015)).result).toBe("pass");
  expect(check(sketch(2_035)).result).toBe("fail");
  const open = new HistorySketch().contract({ leaseMs: 1000 }).attempt({}, 0, null);
  expect(check(open.attempt({}, 90_000, 90_010, conflict)).result).toBe("pass");
  expect(check(sketch(90_000).contract({ leaseMs: "undocumented" })).result).toBe("pass");
});

test("a gateway error does not end the service's work", () => {
  const sketch = (status: number) =>
    new HistorySketch().attempt({}, 0, 20, answer(status)).attempt({}, 50, 60, conflict);
  expect(check(sketch(504)).result).toBe("pass");
  expect(check(sketch(500)).result).toBe("fail");
});

test("what was sent to a paused replica may begin when it wakes up", () => {
  const sketch = (at: number) =>
    new HistorySketch()
      .contract({ leaseMs: 1000 })
      .paused(0, 10, 8_000)
      .attempt({}, 5, 100, { kind: "indeterminate", reason: "timeout" })
      .attempt({ replica: 1 }, at, at + 10, conflict);
  expect(check(sketch(8_500)).result).toBe("pass");
  expect(check(sketch(12_500)).result).toBe("fail");
});

test("a status that also means another payload is judged only where there is one payload", () => {
  const both = { mismatch: [{ status: 409 }] };
  const one = new HistorySketch().contract(both).attempt({}, 0, 20).attempt({}, 30, 40, conflict);
  expect(check(one).result).toBe("fail");
  const other = { operation: "other", payload: { kind: "other" } } as const;
  const two = new HistorySketch().contract(both).attempt({}, 0, 20).attempt(other, 30, 40, conflict);
  expect(check(two).result).toBe("skip");
});

test("a status that may stand for what the contract is silent on is not judged", () => {
  const other = { operation: "other", payload: { kind: "other" } } as const;
  const silent = new HistorySketch().contract({ mismatch: "undocumented" }).attempt({}, 0, 20);
  expect(check(silent.attempt(other, 30, 40, conflict)).result).toBe("skip");
  const scope = { caller: "undocumented", endpoint: "undocumented", query: "undocumented" } as const;
  const shared = new HistorySketch().contract({ scope }).attempt({}, 0, 20);
  expect(check(shared.attempt({ operation: "bob's", caller: "bob" }, 30, 40, conflict)).result).toBe("skip");
});

test("an expired key may be refused with any status", () => {
  const late = (afterRetention: "new" | "refused") =>
    new HistorySketch()
      .contract({ retentionMs: 100, afterRetention: [afterRetention] })
      .attempt({}, 0, 20)
      .attempt({}, 500, 510, conflict);
  expect(check(late("refused")).result).toBe("skip");
  expect(check(late("new")).result).toBe("fail");
});

test("an attempt that lost the acknowledgement of its own claim finds the key held until the lease ends", () => {
  const sketch = (at: number) =>
    new HistorySketch()
      .contract({ leaseMs: 1_000 })
      .fault("link-down", { replica: 0 }, 0, 5)
      .attempt({}, 2, 10, conflict)
      .attempt({ replica: 1 }, at, at + 5, conflict);
  expect(check(sketch(500)).result).toBe("pass");
  expect(check(sketch(5_000)).result).toBe("fail");
});

test("a response that may be the success itself is not judged as a conflict", () => {
  const inFlight = { answers: [{ status: 201 }], retryAfter: "optional" as const };
  expect(check(new HistorySketch().contract({ inFlight }).attempt({}, 0, 20).attempt({}, 30, 40)).result).toBe("skip");
});

test("a silent contract and one that holds duplicates back are excused", () => {
  const sketch = (answers: "undocumented" | []) =>
    new HistorySketch().contract({ inFlight: { answers, retryAfter: "optional" } }).attempt({}, 0, 20, conflict);
  expect(check(sketch("undocumented"))).toMatchObject({ result: "skip", excused: true });
  expect(check(sketch([]))).toMatchObject({ result: "skip", excused: true });
  expect(check(new HistorySketch().attempt({}, 0, 20))).toMatchObject({ result: "skip", excused: false });
});

const leased = () => new HistorySketch().contract({ leaseMs: 1_000 });

test("the lease of a holder that was killed makes conflicts true, until lease and margin are over", () => {
  const killed = (at: number) =>
    check(
      leased()
        .fault("kill-replica", { replica: 0 }, 10, 300)
        .attempt({}, 0, 12, lost)
        .attempt({ replica: 1 }, at, at + 5, conflict),
    ).result;
  expect(killed(2_010)).toBe("pass");
  expect(killed(2_011)).toBe("fail");
});

test("if responses are slow, a request may begin long after its client disconnected", () => {
  const hungUp = (took: number) =>
    check(
      leased()
        .attempt({}, 0, 12, lost)
        .attempt({ operation: "other", key: "other" }, 100, 100 + took)
        .attempt({}, 2_500, 2_510, conflict),
    ).result;
  expect(hungUp(500)).toBe("pass");
  expect(hungUp(100)).toBe("fail");
});

test("a server error under a fault may leave the key held, one without a fault may not", () => {
  const held = (operation: string) =>
    check(
      leased()
        .fault("processor", { operation }, 0, 400)
        .attempt({ operation: "other", key: "other" }, 0, 5)
        .attempt({}, 0, 20, answer(503))
        .attempt({}, 500, 510, conflict),
    ).result;
  expect(held("op")).toBe("pass");
  expect(held("other")).toBe("fail");
});

test("a timeout of the processor leaves its call unresolved, even without a fault", () => {
  const sketch = (took: number) =>
    leased().attempt({ endpoint: "charge" }, 0, took, answer(503)).attempt({ endpoint: "charge" }, 500, 510, conflict);
  expect(check(sketch(250)).result).toBe("pass");
  expect(check(sketch(249)).result).toBe("fail");
});

test("a slow holder may continue after its client has disconnected", () => {
  const sketch = (condition: "slow" | null) => {
    const history = leased().attempt({ condition }, 0, 20, lost).attempt({}, 4_000, 4_010, conflict).build();
    const create = { success: [201], invalidStatus: [400], answer: null, slowMs: 3_000 };
    return conflictOnlyWhileInFlight.check({ ...history, run: { ...history.run, endpoints: { create } } }).result;
  };
  expect(sketch("slow")).toBe("pass");
  expect(sketch(null)).toBe("fail");
});

test("if a call may be unresolved, a background process may take the key from its holder", () => {
  const sketch = (endpoint: string) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({ endpoint }, 0, 100, answer(409))
      .attempt({ endpoint }, 500, 510, answer(409));
  expect(check(sketch("create")).result).toBe("fail");
  expect(check(sketch("charge"))).toEqual({ result: "pass", checked: 1 });
});

test("a failed request may keep its claim for a lease, unless the contract promises to release it", () => {
  const resultOf = (failedBeforeEffect: "undocumented" | ["released"], last: number) =>
    conflictOnlyWhileInFlight.check(
      new HistorySketch()
        .contract({
          leaseMs: "undocumented",
          stored: { validation: "undocumented", declined: "undocumented", failedBeforeEffect },
        })
        .attempt({ condition: "fails" }, 0, 10, answer(500))
        .attempt({}, 20, 30, answer(409))
        .attempt({ persistent: true }, 800, 810, answer(last))
        .build(),
    ).result;
  expect(resultOf("undocumented", 201)).toBe("pass");
  expect(resultOf("undocumented", 409)).toBe("fail");
  expect(resultOf(["released"], 201)).toBe("fail");
});

test("agrees with a brute-force checker", () => {
  const late = fc.oneof(
    { weight: 3, arbitrary: fc.integer({ min: 0, max: 40 }) },
    { weight: 1, arbitrary: fc.integer({ min: 990, max: 1_060 }) },
    { weight: 1, arbitrary: fc.integer({ min: 3_000, max: 3_100 }) },
  );
  const outcome = fc.constantFrom(...[201, 201, 409, 409, 422, 400, 503, 504].map((status) => answer(status)), lost, {
    kind: "refused",
    reason: "ECONNREFUSED",
  } as const);
  const histories = historiesWith({ contract: variedContract, from: late, outcome });
  agreesWith(
    conflictOnlyWhileInFlight,
    (history) => {
      const { contract, attempts } = history;
      const withText = (one: Recorded) => attempts.filter((other) => sameText(contract, one, other));
      const certainly = (one: Recorded, isOne: boolean): boolean =>
        toldToWait(contract, one) &&
        one.attempt.malformed === null &&
        !(one.attempt.payload.kind === "invalid" && statusOf(one) === 400) &&
        !succeeded(one) &&
        !mayMeanOtherwise(contract, one, withText(one)) &&
        (isOne || !toldOtherPayload(contract, one));
      const endOf = (one: Recorded): number => {
        const over = faultsOver(history, one);
        const isImpatient = one.attempt.endpoint === "charge" && one.completedAt - one.invokedAt >= 250_000;
        const hasLease =
          contract.leaseMs !== "undocumented" ||
          withText(one).every((other) => !other.attempt.persistent) ||
          withText(one).some((other) => succeeded(other) && other.invokedAt > one.completedAt);
        const mayKeep = one.attempt.condition === "fails" && contract.stored.failedBeforeEffect === "undocumented";
        const mayHold =
          (statusOf(one) >= 500 && mayKeep && hasLease) ||
          [502, 504].includes(statusOf(one)) ||
          (statusOf(one) === 503 && isImpatient) ||
          (statusOf(one) >= 500 && over.length > 0);
        if (one.outcome.kind === "responded" && !mayHold) return one.completedAt;
        if (contract.leaseMs === "undocumented" || one.attempt.endpoint === "charge") return Infinity;
        const killed = history.faults.filter(
          ({ fault, replica, from }) =>
            fault === "kill-replica" && replica === one.attempt.replica && from > one.invokedAt,
        );
        const last = Math.max(one.completedAt, ...over.map(({ until }) => until + 2_000_000));
        const plain = attempts.filter(
          (other) =>
            other.attempt.condition === null &&
            other.outcome.kind === "responded" &&
            faultsOver(history, other).length === 0,
        );
        const delay = Math.max(0, ...plain.map(({ invokedAt, completedAt }) => completedAt - invokedAt));
        const end = Math.min(last + delay, ...killed.map(({ from }) => from));
        return end + contract.leaseMs * 1000 + 1_000_000;
      };
      let checked = 0;
      let violated = 0;
      for (const conflict of attempts) {
        const same = withText(conflict);
        const isOne = same.every(
          (one) =>
            sameRequest(contract, one, conflict) &&
            one.attempt.caller === conflict.attempt.caller &&
            one.attempt.endpoint === conflict.attempt.endpoint &&
            one.attempt.query === conflict.attempt.query,
        );
        if (same.length === 0 || !certainly(conflict, isOne)) continue;
        const isLong = (one: Recorded): boolean =>
          contract.leaseMs !== "undocumented" && one.completedAt - one.invokedAt >= contract.leaseMs * 1000;
        const [first] = same.filter(({ outcome }) => outcome.kind !== "refused");
        const metItself = (one: Recorded): boolean => one === first && faultsOver(history, one).length > 0;
        if (isLong(conflict) || metItself(conflict)) continue;
        checked += 1;
        const isTrue = same.some((one) => {
          if (one === conflict || one.outcome.kind === "refused") return false;
          if (certainly(one, isOne)) {
            const left = contract.leaseMs === "undocumented" ? Infinity : contract.leaseMs * 1000 + 1_000_000;
            const end = one.completedAt + (isLong(one) ? 0 : left);
            return (
              (isLong(one) || metItself(one)) &&
              meet(
                one.invokedAt,
                one.attempt.endpoint === "charge" ? Infinity : end,
                conflict.invokedAt,
                conflict.completedAt,
              )
            );
          }
          const isInvalid = one.attempt.payload.kind === "invalid" && statusOf(one) === 400;
          const isTurnedDown = toldOtherPayload(contract, one) && !isOne && !isInvalid;
          const end = isTurnedDown ? one.completedAt : endOf(one);
          return meet(one.invokedAt, end, conflict.invokedAt, conflict.completedAt);
        });
        if (!isTrue) violated += 1;
      }
      return resultOf(checked, violated);
    },
    6_000,
    histories,
  );
});
