import { isDeepStrictEqual } from "node:util";
import fc from "fast-check";
import { expect, test } from "vitest";
import { agreesWith, historiesWith, onOneKey, variedContract } from "../../../dev/testing/arbitrary-history.ts";
import {
  type AttemptSketch,
  answer,
  type FaultSketch,
  HistorySketch,
  lost,
  SCENARIO,
} from "../../../dev/testing/history-builder.ts";
import {
  maybeSameKey,
  resultOf,
  statusOf,
  succeeded,
  toldOtherPayload,
  toldToWait,
  underFault,
} from "../../../dev/testing/naive-responses.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { Event, StageName } from "../../../model/run/event.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import type { Contract } from "../../../model/target/contract.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { duplicatesCauseNoServerError } from "./duplicates-cause-no-server-error.ts";

const check = (sketch: HistorySketch) => duplicatesCauseNoServerError.check(sketch.build());
const hung = { kind: "indeterminate", reason: "timeout" } as const;

test("server errors and hangs of one key are one violation with a few witnesses", () => {
  const sketch = new HistorySketch().attempt({}, 0, 20).attempt({}, 1, 21, hung);
  for (let copy = 0; copy < 6; copy += 1) sketch.attempt({}, 2, 22, answer(500));
  expect(check(sketch)).toEqual({
    result: "fail",
    checked: 8,
    violations: [
      {
        count: { due: 0, found: 7, noun: "failed request" },
        kind: "server-error",
        message:
          "7 attempts of key key failed, and no fault explains it: a2 (no response: timeout), a3 (500), a4 (500), a5 (500), a6 (500) and 2 more",
        expected: "a status below 500",
        actual: expect.stringMatching(/^6 server errors, 1 timed out; the first error was 500 \{/),
        key: "key",
        attempts: ["a2", "a3", "a4", "a5", "a6"],
      },
    ],
  });
});

test("distinct keys, and operations without a key, are a violation each", () => {
  const sketch = new HistorySketch()
    .attempt({ operation: "one", key: "one" }, 0, 20, answer(500))
    .attempt({ operation: "two", key: null }, 0, 20, answer(500))
    .attempt({ operation: "two", key: null }, 0, 20, hung)
    .attempt({ operation: "three", key: null }, 0, 20, answer(503));
  expect(check(sketch)).toMatchObject({
    violations: [{ attempts: ["a1"] }, { attempts: ["a2", "a3"], key: null }, { attempts: ["a4"] }],
  });
});

test("any response below 500 is right", () => {
  const sketch = new HistorySketch();
  for (const status of [201, 400, 404, 409, 422, 429]) sketch.attempt({}, 0, 20, answer(status));
  expect(check(sketch)).toEqual({ result: "pass", checked: 6 });
});

test("a fault of the previous scenario in the same environment may still cause errors", () => {
  const after = (stage: StageName, at: number) => {
    const [run, started, ...rest] = new HistorySketch().attempt({}, at, at + 10, answer(503)).events();
    const crash = { type: "fault", scenario: "before", fault: "database-crash", replica: null } as const;
    const events = [
      run,
      { ...started, id: "before", stage: "faulty-1" },
      { ...crash, at: 0, state: "injected" },
      { ...crash, at: 100_000, state: "healed" },
      { ...started, stage },
      ...rest,
    ] as readonly Event[];
    const history = historyOf(events).scenarios.find(({ scenario }) => scenario.id === SCENARIO);
    return history && duplicatesCauseNoServerError.check(history).result;
  };
  expect(after("faulty-1", 200)).toBe("skip");
  expect(after("faulty-1", 2_200)).toBe("fail");
  expect(after("faulty-2", 200)).toBe("fail");
});

test("an injected failure is not judged, and neither are the errors that follow from it", () => {
  const sketch = new HistorySketch()
    .attempt({ condition: "fails" }, 0, 20, answer(503))
    .attempt({}, 30, 40, answer(503));
  expect(check(sketch)).toMatchObject({ result: "skip", excused: false });
  expect(check(sketch.attempt({}, 50, 60, hung)).result).toBe("fail");
});

test("what a fault touches is not judged, until two seconds after it was healed", () => {
  const sketch = (from: number) =>
    check(new HistorySketch().paused(0, 100, 200).attempt({}, from, from + 50, answer(503))).result;
  expect(sketch(20)).toBe("fail");
  expect(sketch(50)).toBe("skip");
  expect(sketch(2_200)).toBe("skip");
  expect(sketch(2_201)).toBe("fail");
  expect(check(new HistorySketch().paused(0, 100, null).attempt({}, 9_000, 9_050, hung)).result).toBe("skip");
});

test("a client that disconnects, or a broken connection, is not a timeout of the service", () => {
  for (const reason of ["aborted", "reset", "closed", "truncated"] as const) {
    expect(check(new HistorySketch().attempt({}, 0, 20, { kind: "indeterminate", reason })).result).toBe("skip");
  }
  expect(check(new HistorySketch().attempt({}, 0, null)).result).toBe("skip");
});

test("a 5xx that the contract promises to duplicates is right", () => {
  const inFlight = { answers: [{ status: 503 }], retryAfter: "optional" as const };
  const sketch = new HistorySketch().contract({ inFlight }).attempt({}, 0, 20).attempt({}, 1, 21, answer(503));
  expect(check(sketch)).toEqual({ result: "pass", checked: 2 });
});

test("a 5xx that the contract promises for malformed keys passes only for those keys", () => {
  const key = { ...strict.key, malformed: [{ status: 500 }], missing: [{ status: 501 }] };
  const answered = (attempt: AttemptSketch, status: number) =>
    check(new HistorySketch().contract({ key }).attempt(attempt, 0, 20, answer(status))).result;
  expect(answered({ malformed: "charset" }, 500)).toBe("pass");
  expect(answered({ malformed: "charset" }, 501)).toBe("fail");
  expect(answered({ key: null }, 501)).toBe("pass");
  expect(answered({}, 500)).toBe("fail");
});

test("a connection that a fault cut may fail a request much later, if the service recovers", () => {
  const later = (fault: string, place: FaultSketch, recovered: AttemptSketch | null) => {
    const sketch = new HistorySketch().fault(fault, place, 10, 100).attempt({}, 5_000, 5_010, answer(500));
    return check(recovered === null ? sketch : sketch.attempt(recovered, 5_100, 5_110)).result;
  };
  expect(later("database-crash", {}, {})).toBe("pass");
  expect(later("sessions-ended", {}, {})).toBe("pass");
  expect(later("link-down", { replica: 0, link: "database" }, {})).toBe("pass");
  expect(later("link-down", { replica: 0, link: "client" }, {})).toBe("fail");
  expect(later("database-crash", {}, null)).toBe("fail");
  expect(later("database-crash", {}, { replica: 1 })).toBe("fail");
});

test("a fault excuses no more than it can reach", () => {
  const failing = (fault: string, place: FaultSketch, attempt: AttemptSketch) =>
    check(
      new HistorySketch()
        .fault(fault, place, 10, 100)
        .attempt({ operation: "struck", key: "struck" }, 0, 50, lost)
        .attempt(attempt, 20, 40, answer(500)),
    ).result;
  const ofOperation = { operation: "struck", phase: "claimed", replica: 0 };
  for (const fault of ["delay", "throw", "hang", "processor"]) {
    expect(failing(fault, ofOperation, {}), fault).toBe("fail");
    expect(failing(fault, ofOperation, { operation: "struck", key: "struck", replica: 1 }), fault).toBe("skip");
  }
  for (const fault of ["pause-replica", "kill-replica", "link-down", "latency"]) {
    expect(failing(fault, { replica: 0 }, { replica: 1 }), fault).toBe("fail");
    expect(failing(fault, { replica: 0 }, {}), fault).toBe("skip");
    // This key's holder was on the faulty replica, and may have left locks behind.
    expect(failing(fault, { replica: 0 }, { operation: "struck", key: "struck", replica: 1 }), fault).toBe("skip");
  }
  expect(failing("deadlock", {}, { replica: 1 })).toBe("skip");
  // By default a fault excuses nothing.
  expect(failing("unknown-fault", {}, { replica: 1 })).toBe("fail");
});

test("a control, and an armed fault that never fired, excuse nothing", () => {
  const control = new HistorySketch().fault("latency", { replica: 0, isControl: true }, 0, 100);
  expect(check(control.attempt({}, 20, 40, answer(500))).result).toBe("fail");
});

const stores: Contract["stored"] = {
  validation: "undocumented",
  failedBeforeEffect: ["stored"],
  declined: "undocumented",
};
const underFaultAndAfter = (first: Outcome, later: Outcome) =>
  new HistorySketch().fault("write-refused", {}, 0, 30).attempt({}, 10, 20, first).attempt({}, 5_000, 5_010, later);

test("an error that a fault caused may be stored if the contract says so, and is then replayed exactly", () => {
  const again = underFaultAndAfter(answer(503), answer(503));
  expect(check(again.contract({ stored: stores })).result).toBe("skip");
  expect(check(again.contract({ stored: { ...stores, failedBeforeEffect: "undocumented" } })).result).toBe("skip");
  expect(check(again.contract({ stored: { ...stores, failedBeforeEffect: ["released"] } })).result).toBe("fail");
  expect(check(underFaultAndAfter(answer(503), answer(500)).contract({ stored: stores })).result).toBe("fail");
  const ofAnother = underFaultAndAfter(answer(503), answer(503)).contract({ stored: stores });
  expect(check(ofAnother.attempt({ operation: "two", key: "two" }, 5_000, 5_010, answer(503))).result).toBe("fail");
});

function isSameIdentity({ contract }: History, one: Recorded, other: Recorded): boolean {
  return other.attempt.key === null
    ? one.attempt.key === null && other.attempt.operation === one.attempt.operation
    : maybeSameKey(contract, one, other);
}

function isStored(history: History, one: Recorded): boolean {
  const { contract, attempts } = history;
  const { failedBeforeEffect: policy } = contract.stored;
  if (policy !== "undocumented" && !policy.includes("stored")) return false;
  if (statusOf(one) < 500 || toldToWait(contract, one) || toldOtherPayload(contract, one)) return false;
  return attempts
    .slice(0, attempts.indexOf(one))
    .some(
      (other) =>
        isSameIdentity(history, one, other) &&
        underFault(history, other) &&
        bodyOf(other) === bodyOf(one) &&
        statusOf(other) === statusOf(one),
    );
}

function bodyOf({ outcome }: Recorded): string | null {
  return outcome.kind === "responded" ? outcome.body.text : null;
}

test("a slow gateway error may be a timeout of the processor, and a fast one is a violation", () => {
  const sketch = (endpoint: string, completedAt: number, status = 504) =>
    new HistorySketch().attempt({ endpoint }, 0, completedAt, answer(status)).attempt({ key: "other" }, 0, 10);
  expect(check(sketch("charge", 249)).result).toBe("fail");
  expect(check(sketch("charge", 250))).toEqual({ result: "pass", checked: 1 });
  expect(check(sketch("create", 250)).result).toBe("fail");
  expect(check(sketch("charge", 250, 500)).result).toBe("fail");
});

test("a timeout does not prove a hang if other requests were slow too", () => {
  const beside = (slowest: number) =>
    new HistorySketch()
      .attempt({}, 0, 10_000, hung)
      // The next two slow attempts do not count: one waits for the same key, and the other failed.
      .attempt({}, 0, 9_000)
      .attempt({ operation: "failed", key: "failed", endpoint: "charge" }, 0, 9_000, answer(503))
      .attempt({ operation: "other", key: "other" }, 0, slowest)
      .attempt({ operation: "slow", key: "slow", condition: "slow" }, 0, 9_000);
  expect(check(beside(2_400)).result).toBe("fail");
  expect(check(beside(2_500))).toMatchObject({ result: "inconclusive", reason: expect.stringContaining("--timeout") });
  expect(check(beside(2_500).attempt({}, 20, 30, answer(500))).result).toBe("fail");
});

test("errors of a bench that bypasses the idempotency layer are not blamed on duplicates", () => {
  const around = { endpoint: "baseline", key: null };
  const sketch = new HistorySketch().attempt(around, 0, 10, answer(500));
  expect(check(sketch).result).toBe("skip");
  expect(check(sketch.attempt({ operation: "keyed" }, 20, 30, answer(500))).result).toBe("fail");
  // An overloaded target may reject some requests, and let others wait.
  expect(check(sketch.attempt(around, 0, 10_000, hung))).toMatchObject({
    result: "inconclusive",
    reason: expect.stringContaining("requests without a key timed out too"),
  });
});

function isTurnedAway({ outcome }: Recorded): boolean {
  return outcome.kind === "responded" && [429, 503].includes(outcome.status) && "retry-after" in outcome.headers;
}

/**
 * Whether a key was throttled three times, a new key succeeded after the second time, and no throttled key ever did.
 */
function neverEnds({ attempts, contract }: History, one: Recorded): boolean {
  const triesOf = ({ attempt: { operation } }: Recorded) =>
    attempts.filter(({ attempt }) => attempt.operation === operation);
  const isFinal = (other: Recorded) => {
    const isWait =
      contract.inFlight.answers === "undocumented"
        ? [409, 423, 425, 429].includes(statusOf(other)) && !toldOtherPayload(contract, other)
        : toldToWait(contract, other);
    return statusOf(other) > 0 && statusOf(other) < 500 && !isWait && !isTurnedAway(other);
  };
  const ends = attempts.some((other, at) => {
    const own = triesOf(other);
    return isFinal(other) && own.some((before) => isTurnedAway(before) && attempts.indexOf(before) < at);
  });
  const [, second, third] = triesOf(one).filter(isTurnedAway);
  const isServed = attempts.some(
    (other) => triesOf(other)[0] === other && other.invokedAt > (second?.completedAt ?? Infinity) && succeeded(other),
  );
  return !ends && third !== undefined && isServed;
}

test("agrees with a brute-force checker", () => {
  const outcome = fc.constantFrom(...[201, 409, 422, 503, 500].map((status) => answer(status)), lost, hung);
  const from = fc.oneof(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 1_990, max: 2_060 }));
  agreesWith(
    duplicatesCauseNoServerError,
    (history) => {
      const { contract, attempts } = history;
      let checked = 0;
      let violated = 0;
      for (const one of attempts) {
        if (one.attempt.condition === "fails" || underFault(history, one)) continue;
        if (isStored(history, one)) continue;
        const isPromised = toldToWait(contract, one) || toldOtherPayload(contract, one);
        const isError = statusOf(one) >= 500 && !isPromised;
        const isHung = one.outcome.kind === "indeterminate" && one.outcome.reason === "timeout";
        const wasAskedFor = attempts.some(
          (other) =>
            other.attempt.condition === "fails" &&
            isSameIdentity(history, one, other) &&
            (isError || isDeepStrictEqual(other.outcome, hung)),
        );
        if ((isError || isHung) && wasAskedFor) continue;
        if (isError && isTurnedAway(one) && !neverEnds(history, one)) continue;
        if (statusOf(one) > 0 || isHung) checked += 1;
        if (isError || isHung) violated += 1;
      }
      return resultOf(checked, violated);
    },
    3_000,
    fc.oneof(
      historiesWith({ contract: variedContract, outcome, from }),
      historiesWith({ contract: variedContract, sketch: onOneKey.sketch, from }),
    ),
  );
});

test("a 503 with Retry-After means wait, unless it never ends for a key while new keys are served", () => {
  const busy = answer(503, {}, { "retry-after": "1" });
  const client = { operation: "told", key: "told" };
  const sketch = () => new HistorySketch().attempt(client, 0, 10, busy).attempt(client, 1_010, 1_020, busy);
  const newcomer = { operation: "new", key: "new" };
  expect(check(sketch().attempt(newcomer, 1_500, 1_510).attempt(client, 2_020, 2_030)).result).toBe("pass");
  expect(check(sketch().attempt(newcomer, 1_500, 1_510).attempt(client, 2_020, 2_030, busy))).toMatchObject({
    result: "fail",
    violations: [{ key: "told", attempts: ["a1", "a2", "a4"] }],
  });
  expect(check(new HistorySketch().attempt({}, 0, 10, answer(503)).attempt({}, 20, 30)).result).toBe("fail");
});

test("a target may fail on a value that Idemproof generated", () => {
  const odd = { payload: { kind: "changed", field: "/amount", variation: "fraction" } } as const;
  const plain = { payload: { kind: "changed", field: "/amount" } } as const;
  const after = (sketch: AttemptSketch) => new HistorySketch().attempt({}, 0, 10).attempt(sketch, 20, 30, answer(500));
  expect(check(after(odd)).result).toBe("pass");
  expect(check(after(plain)).result).toBe("fail");
});
