import fc from "fast-check";
import { expect, test } from "vitest";
import { agreesWith, historiesWith, onOneKey, variedContract } from "../../../dev/testing/arbitrary-history.ts";
import { answer, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import {
  boundFrom,
  outlasted,
  resultOf,
  statusOf,
  toldOtherPayload,
  toldToWait,
  waitsUnderFault,
} from "../../../dev/testing/naive-responses.ts";
import type { Recorded } from "../../../model/run/history.ts";
import { resolvesWithinMs } from "../../../model/run/retry-policy.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { everyKeyResolves } from "./every-key-resolves.ts";

const LEASE_MS = 1000;
const LIMIT_MS = resolvesWithinMs(LEASE_MS, null);
const conflict = answer(409);
const client = { persistent: true };
const check = (sketch: HistorySketch) => everyKeyResolves.check(sketch.build());
const sketch = () => new HistorySketch().contract({ leaseMs: LEASE_MS });

test.each([
  ["stored", "pass"],
  ["released", "fail"],
] as const)("where a failure is %s, its 500 for every retry is a %s", (policy, result) => {
  const failed = sketch()
    .contract({
      leaseMs: LEASE_MS,
      stored: { validation: ["stored"], declined: ["stored"], failedBeforeEffect: [policy] },
    })
    .attempt({ condition: "fails" }, 0, 5, answer(500))
    .attempt(client, 10, 20, answer(500))
    .attempt(client, LIMIT_MS + 20, LIMIT_MS + 30, answer(500));
  expect(check(failed).result).toBe(result);
});

test('a client that gets "in progress" beyond lease and margin is a violation', () => {
  const stuck = sketch().attempt({}, 0, 5, lost).attempt(client, 10, 20, conflict).attempt(client, 900, 910, conflict);
  expect(check(stuck.attempt(client, LIMIT_MS + 20, LIMIT_MS + 30, conflict))).toEqual({
    result: "fail",
    checked: 1,
    violations: [
      {
        harm: "stuck",
        durationMs: 4000,
        kind: "no-final-response",
        message: "a4 (409): after 4.0 s of retries since a2, the key still has no final response",
        expected: "a final response within 4000 ms",
        actual: "409",
        key: "key",
        attempts: ["a2", "a4"],
      },
    ],
  });
});

test("server errors and silence are no final responses", () => {
  for (const outcome of [answer(500), lost, { kind: "indeterminate", reason: "timeout" } as const]) {
    const stuck = sketch()
      .attempt(client, 0, 10, conflict)
      .attempt(client, LIMIT_MS + 10, LIMIT_MS + 19, outcome);
    expect(check(stuck).result).toBe("fail");
  }
});

test("a client that gets its response at last is right, also a refusal", () => {
  for (const outcome of [answer(201), answer(422)]) {
    const done = sketch()
      .attempt(client, 0, 10, conflict)
      .attempt(client, LIMIT_MS, LIMIT_MS + 10, outcome);
    expect(check(done)).toEqual({ result: "pass", checked: 1 });
  }
});

test("the wait restarts if the client held the key itself for a lease, at most three times", () => {
  const tried = (turns: number) => {
    const stuck = sketch();
    for (let turn = 0; turn < turns; turn += 1) stuck.attempt(client, turn * 2_000, turn * 2_000 + LEASE_MS, conflict);
    return stuck.attempt(client, LIMIT_MS + 2_500, LIMIT_MS + 2_510, conflict);
  };
  expect(check(tried(3)).result).toBe("skip");
  expect(check(tried(1)).result).toBe("skip");
  expect(check(tried(1).attempt(client, 2 * LIMIT_MS + 2_510, 2 * LIMIT_MS + 2_520, conflict)).result).toBe("fail");
  const held = sketch();
  for (let turn = 0; turn < 8; turn += 1) held.attempt(client, turn * 2_000, turn * 2_000 + LEASE_MS, conflict);
  expect(check(held).result).toBe("fail");
});

test("a handler that takes longer than a lease keeps its key by renewing that", () => {
  const slowMs = LIMIT_MS + 1_000;
  const waitsFor = (ms: number) =>
    sketch()
      .slow(slowMs)
      .attempt(client, 0, 10, conflict)
      .attempt(client, ms, ms + 9, conflict);
  expect(check(waitsFor(slowMs)).result).toBe("skip");
  expect(check(waitsFor(resolvesWithinMs(LEASE_MS, slowMs) + 10)).result).toBe("fail");
});

test("a client that was interrupted proves nothing", () => {
  const cut = sketch()
    .attempt(client, 0, 10, conflict)
    .attempt(client, LIMIT_MS - 1, LIMIT_MS + 500, conflict);
  expect(check(cut)).toMatchObject({ result: "skip", excused: false });
  expect(check(sketch().attempt(client, 0, 10, conflict).attempt(client, LIMIT_MS, null)).result).toBe("skip");
});

test("a client that comes back after its response has not waited since before", () => {
  const back = sketch()
    .attempt(client, 0, 10)
    .attempt(client, LIMIT_MS, LIMIT_MS + 10, conflict);
  expect(check(back).result).toBe("skip");
});

test("attempts that are not repeated, or have no key, are not looked at", () => {
  const once = sketch()
    .attempt({}, 0, 10, conflict)
    .attempt({}, LIMIT_MS, LIMIT_MS + 10, conflict);
  expect(check(once).result).toBe("skip");
  const keyless = { key: null, ...client };
  expect(
    check(
      sketch()
        .attempt(keyless, 0, 9, conflict)
        .attempt(keyless, LIMIT_MS, LIMIT_MS + 9, conflict),
    ).result,
  ).toBe("skip");
});

test("an error that a fault explains is not judged, but a conflict during a fault is", () => {
  const during = (outcome: typeof conflict) =>
    check(
      sketch()
        .paused(0, LIMIT_MS - 100, LIMIT_MS + 100)
        .attempt(client, 0, 10, conflict)
        .attempt(client, LIMIT_MS + 10, LIMIT_MS + 20, outcome),
    ).result;
  expect(during(lost)).toBe("skip");
  expect(during(answer(503))).toBe("skip");
  expect(during(conflict)).toBe("fail");
});

test("a paused holder keeps its key for a lease, and explains no later response of another replica", () => {
  const held = (fault: string, replica: number) =>
    sketch()
      .fault(fault, { replica: 0 }, 100, 60_000)
      .attempt({}, 0, 60_000, lost)
      .attempt({ ...client, replica }, 200, 210, answer(500))
      .attempt({ ...client, replica }, LIMIT_MS + 300, LIMIT_MS + 310, answer(500));
  for (const fault of ["pause-replica", "kill-replica"]) {
    expect(check(held(fault, 1)).result, fault).toBe("fail");
    expect(check(held(fault, 0)).result, fault).toBe("skip");
  }
  // The database does not notice that connections were cut, so they keep their locks.
  expect(check(held("link-down", 1)).result).toBe("skip");
});

test("on a busy machine, the wait starts at the first conflict and not when the request was sent", () => {
  const told = (last: number) =>
    sketch()
      .attempt(client, 0, 900, conflict)
      .attempt(client, last, last + 10, conflict);
  expect(check(told(LIMIT_MS + 899)).result).toBe("skip");
  expect(check(told(LIMIT_MS + 900)).result).toBe("fail");
});

test("a server error or a timeout after a whole lease means that the client held the key itself", () => {
  for (const outcome of [answer(503), { kind: "indeterminate", reason: "timeout" } as const]) {
    const short = sketch()
      .attempt(client, 0, LEASE_MS, outcome)
      .attempt(client, LEASE_MS + 10, LEASE_MS + 20, conflict);
    expect(check(short.attempt(client, LIMIT_MS + 500, LIMIT_MS + 510, conflict)).result).toBe("skip");
  }
});

test("a target that cannot be reached says nothing of the key", () => {
  const gone = sketch().attempt(client, 0, 10, conflict);
  expect(check(gone.attempt(client, LIMIT_MS, LIMIT_MS + 1, { kind: "refused", reason: "ECONNREFUSED" })).result).toBe(
    "skip",
  );
});

test("where the response in flight is undocumented the usual ones are not final", () => {
  const inFlight = { answers: "undocumented", retryAfter: "optional" } as const;
  for (const status of [409, 423, 425, 429]) {
    const silent = new HistorySketch().contract({ leaseMs: LEASE_MS, inFlight }).attempt(client, 0, 9, answer(status));
    expect(check(silent).result).toBe("skip");
  }
});

test("a key that resolves counts without a documented lease too", () => {
  const silent = new HistorySketch().contract({ leaseMs: "undocumented" }).attempt(client, 0, 10);
  expect(check(silent)).toEqual({ result: "pass", checked: 1 });
});

test("without a documented lease only patienceMs makes a key that stays in progress a violation", () => {
  const waiting = (untilMs: number) =>
    new HistorySketch()
      .contract({ leaseMs: "undocumented" })
      .attempt(client, 0, 10, answer(409))
      .attempt(client, untilMs, untilMs + 10, answer(409))
      .build();
  const patient = (untilMs: number) => {
    const history = waiting(untilMs);
    return { ...history, run: { ...history.run, patienceMs: 5_000 } };
  };
  expect(everyKeyResolves.check(waiting(4_000))).toMatchObject({ result: "skip", excused: true });
  expect(everyKeyResolves.check(waiting(31_000))).toMatchObject({
    result: "inconclusive",
    reason: expect.stringContaining("set `contract.leaseMs`"),
  });
  expect(everyKeyResolves.check(patient(4_000)).result).toBe("skip");
  expect(everyKeyResolves.check(patient(5_100))).toMatchObject({ result: "fail", violations: [{ harm: "stuck" }] });
});

test("a frozen holder's key is stuck whether its retries hang or get a conflict, and the fault is named", () => {
  const hung = { kind: "indeterminate", reason: "timeout" } as const;
  const frozen = (others: Outcome) =>
    sketch()
      .paused(0, 100, 60_000)
      .attempt({}, 0, 60_000, lost)
      .attempt({ ...client, replica: 1 }, 200, 210, others)
      .attempt({ ...client, replica: 1 }, LIMIT_MS + 300, LIMIT_MS + 310, others);
  expect(check(frozen(hung))).toMatchObject({
    violations: [{ harm: "stuck", message: expect.stringContaining("after a freeze of the process on replica 0") }],
  });
  expect(check(frozen(conflict))).toMatchObject({
    violations: [{ harm: "stuck", message: expect.stringContaining("after a freeze of the process on replica 0") }],
  });
});

test("a record without an expiry proves that its key is stuck, however short the wait was", () => {
  const waiting = (record: object) =>
    new HistorySketch()
      .contract({ leaseMs: "undocumented" })
      .attempt(client, 0, 10, conflict)
      .attempt(client, 110, 120, conflict)
      .books([], { records: [{ key: "key", state: "in_progress", ...record }] });
  expect(check(waiting({}))).toMatchObject({ result: "skip", excused: true });
  expect(check(waiting({ isEndless: true }))).toMatchObject({
    result: "fail",
    violations: [{ harm: "stuck", message: expect.stringContaining("its record has no expiry") }],
  });
  expect(check(waiting({ isEndless: true, state: "completed" })).result).toBe("skip");
});

test("a fault that fires once restarts the wait for one lease, and no more", () => {
  for (const fault of ["kill-replica", "hang", "delay", "throw"]) {
    const place = fault === "kill-replica" ? { replica: 0 } : { replica: 0, operation: "op", phase: "claimed" };
    const stuck = (lastAt: number) =>
      sketch()
        .fault(fault, place, 500, 60_000)
        .attempt(client, 0, 510, lost)
        .attempt({ ...client, replica: 1 }, 600, 610, conflict)
        .attempt({ ...client, replica: 1 }, lastAt, lastAt + 10, conflict);
    expect(check(stuck(LIMIT_MS + 499)).result, fault).toBe("skip");
    expect(check(stuck(LIMIT_MS + 610)).result, fault).toBe("fail");
  }
});

test("a fault that continues may take one holder after the other, until it is healed", () => {
  const during = (heals: number) =>
    sketch()
      .fault("processor", { operation: "op" }, 0, heals)
      .attempt(client, 10, 20, answer(503))
      .attempt(client, 30, 40, conflict)
      .attempt(client, 9_000, 9_010, conflict);
  expect(check(during(20_000)).result).toBe("skip");
  expect(check(during(6_000)).result).toBe("skip");
  expect(check(during(5_000)).result).toBe("fail");
});

test("a fault of another operation excuses nothing", () => {
  const other = sketch()
    .fault("hang", { operation: "another", phase: "claimed", replica: 0 }, 0, 60_000)
    .attempt({ operation: "another", key: "another" }, 0, 60_000, lost)
    .attempt(client, 10, 20, answer(503));
  expect(check(other.attempt(client, LIMIT_MS + 10, LIMIT_MS + 20, answer(503))).result).toBe("fail");
});

test("agrees with a brute-force checker", () => {
  const histories = historiesWith({
    contract: variedContract,
    sketch: onOneKey.sketch,
    outcome: fc.constantFrom(...[201, 409, 409, 409, 409, 409, 429, 503].map((status) => answer(status)), lost, {
      kind: "refused",
      reason: "ECONNREFUSED",
    } as const),
    from: fc.oneof(
      { weight: 3, arbitrary: fc.integer({ min: 0, max: 40 }) },
      { weight: 2, arbitrary: fc.integer({ min: 3_000, max: 3_030 }) },
      { weight: 2, arbitrary: fc.integer({ min: 3_990, max: 4_040 }) },
    ),
  });
  agreesWith(
    everyKeyResolves,
    (history) => {
      const { contract } = history;
      const { leaseMs } = contract;
      const limitMs = leaseMs === "undocumented" ? Infinity : leaseMs + 3_000;
      const isWaiting = (one: Recorded) =>
        contract.inFlight.answers === "undocumented"
          ? [409, 423, 425, 429].includes(statusOf(one)) && !toldOtherPayload(contract, one)
          : toldToWait(contract, one);
      const isFinal = (one: Recorded) => statusOf(one) > 0 && statusOf(one) < 500 && !isWaiting(one);
      let checked = 0;
      let violated = 0;
      for (const operation of new Set(history.attempts.map(({ attempt }) => attempt.operation))) {
        const own = history.attempts.filter(({ attempt }) => attempt.operation === operation);
        const [first] = own;
        const isFreed = own.some((one) => statusOf(one) === 201 && one.invokedAt > (first?.completedAt ?? 0));
        if (first && statusOf(first) >= 500 && isFreed && !own.some(({ attempt }) => attempt.persistent)) checked += 1;
        const tries = history.attempts.filter((one) => {
          if (one.attempt.operation !== operation || !one.attempt.persistent || one.attempt.key === null) return false;
          if (isFinal(one) || isWaiting(one)) return true;
          if (one.outcome.kind === "refused" || waitsUnderFault(history, one)) return false;
          return one.outcome.kind === "responded" || !["open", "aborted"].includes(one.outcome.reason);
        });
        const last = tries.at(-1);
        if (last === undefined) continue;
        const turns = tries.filter((one) => statusOf(one) > 0 && !isFinal(one) && outlasted(contract, one));
        const waiting = tries.filter((one) =>
          tries.every(
            (done) => !(isFinal(done) || turns.slice(0, 3).includes(done)) || done.completedAt < one.invokedAt,
          ),
        );
        const waited = waiting.includes(last) ? last.invokedAt - boundFrom(history, waiting[0] ?? last, last) : 0;
        if (isFinal(last)) checked += 1;
        else if (waited >= limitMs * 1000) {
          checked += 1;
          violated += 1;
        }
      }
      return resultOf(checked, violated);
    },
    3_000,
    histories,
  );
});

const throttled = answer(429, {}, { "retry-after": "1" });

test("a key that keeps the 429 of a rate limit fails permanently, once new keys are served", () => {
  const stuck = () =>
    sketch()
      .attempt(client, 0, 10, throttled)
      .attempt(client, 1_010, 1_020, throttled)
      .attempt(client, 2_020, 2_030, throttled);
  expect(check(stuck()).result).toBe("skip");
  expect(check(stuck().attempt({ operation: "new", key: "new" }, 1_500, 1_510))).toMatchObject({
    result: "fail",
    violations: [{ harm: "fails-for-good", attempts: ["a1", "a3"] }],
  });
});

test("a key that keeps its 429 until the retention is over fails, even if its last request is served", () => {
  const other = { ...client, operation: "other", key: "other" };
  const forgotten = sketch()
    .contract({ retentionMs: 5_000 })
    .attempt(client, 0, 10, throttled)
    .attempt(other, 0, 10, throttled)
    .attempt(client, 1_010, 1_020, throttled)
    .attempt({ operation: "new", key: "new" }, 1_500, 1_510)
    .attempt(client, 2_020, 2_030, throttled)
    .attempt(other, 5_010, 5_020);
  expect(check(forgotten)).toMatchObject({ result: "fail", violations: [{ attempts: ["a1", "a5"] }] });
});

test("a rate limit that lets a waiting client through is working, and is no violation", () => {
  const other = { ...client, operation: "other", key: "other" };
  const busy = sketch()
    .attempt(client, 0, 10, throttled)
    .attempt(other, 0, 10, throttled)
    .attempt(client, 1_010, 1_020, throttled)
    .attempt(other, 1_010, 1_020)
    .attempt({ operation: "new", key: "new" }, 1_500, 1_510)
    .attempt(client, 2_020, 2_030, throttled);
  expect(check(busy)).toEqual({ result: "pass", checked: 1 });
});

test("a success after an error shows that the key is free, also if its client stops there", () => {
  const failed = () => sketch().attempt({}, 0, 5, answer(500));
  expect(check(failed().attempt({}, 10, 20))).toMatchObject({ result: "pass", checked: 1 });
  expect(check(failed().attempt({}, 10, 20, conflict)).result).not.toBe("pass");
});

test.each([
  ["in progress", "fail"],
  ["key was used", "skip"],
])("a refused request whose retries all get 409 %j: %s", (error, result) => {
  const invalid = { payload: { kind: "invalid" } } as const;
  const refused = new HistorySketch()
    .contract({ leaseMs: "undocumented" })
    .attempt(invalid, 0, 10, answer(400))
    .attempt({ ...invalid, ...client }, 20, 30, answer(409, { error }))
    .attempt({ ...invalid, ...client }, 6000, 6010, answer(409, { error }))
    .event({ type: "claim", at: 6_020_000, scenario: SCENARIO, key: { operation: "op", gaveUpAt: 6_000_000 } });
  expect(check(refused).result).toBe(result);
});
