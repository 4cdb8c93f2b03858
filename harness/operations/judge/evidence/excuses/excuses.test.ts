import { expect, test } from "vitest";
import { answer, effect, HistorySketch, SCENARIO } from "../../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { Event } from "../../../../model/run/event.ts";
import { waitsForIdle } from "../../../../model/run/lock-wait.ts";
import { duplicatesCauseNoServerError } from "../../invariants/duplicates-cause-no-server-error.ts";
import { everyKeyResolves } from "../../invariants/every-key-resolves.ts";
import { lockAdvice } from "../../ledger/outlasted-lease.ts";
import { excusesOf } from "./excuses.ts";

const timeout = { kind: "indeterminate", reason: "timeout" } as const;
const fresh = (name: string | number, replica = 0) => ({ operation: `${name}`, key: `${name}`, replica });
const scenariosOf = (sketch: HistorySketch, more: readonly Event[] = []) =>
  historyOf([...sketch.events(), ...more]).scenarios;
const excuses = (sketch: HistorySketch, more: readonly Event[] = []) =>
  scenariosOf(sketch, more).flatMap((history) => [...excusesOf(history).values()]);

function fault(name: string, untilMs: number, facts: object = {}): Event[] {
  const event = { type: "fault", scenario: SCENARIO, id: "f", fault: name, replica: 0, ...facts } as const;
  return [
    { ...event, at: 10_000, state: "injected" },
    { ...event, at: untilMs * 1000, state: "healed" },
  ];
}

function blocked(fromMs: number, untilMs: number, scenario = SCENARIO): Event {
  const block = { holder: `postgres session ${fromMs}`, waiters: [1], from: fromMs * 1000, until: untilMs * 1000 };
  return { type: "blocked", at: block.until, scenario, faultId: "f", block };
}

/** Errors with a success before and after each. */
function flaky(errors: number, fromMs = 5_000): HistorySketch {
  const sketch = new HistorySketch();
  for (let index = 0; index <= 2 * errors; index += 1) {
    sketch.attempt(fresh(index), fromMs + 10 * index, fromMs + 10 * index + 5, answer(index % 2 === 1 ? 500 : 201));
  }
  return sketch;
}

test("each cut connection excuses one error, on its own replica and for a limited time", () => {
  const cut = fault("sessions-ended", 20, { connections: [2, 9] });
  expect(excuses(flaky(3), cut)).toEqual(["cut-connection", "cut-connection", null]);
  expect(excuses(flaky(1, 700_000), cut)).toEqual([null]);
});

test("the scenarios of an environment share the cut connections", () => {
  const events = [...flaky(2).events(), ...fault("sessions-ended", 20, { connections: [1] })].map((event) =>
    event.type === "invoked" && event.at > 5_015_000
      ? { ...event, attempt: { ...event.attempt, scenario: "next" } }
      : event,
  );
  expect(historyOf(events).scenarios.map((one) => [...excusesOf(one).values()])).toEqual([["cut-connection"], [null]]);
});

test("a history without a count excuses one pool, and a slow link cuts nothing", () => {
  expect(excuses(flaky(21), fault("database-crash", 20)).indexOf(null)).toBe(20);
  expect(excuses(flaky(1), fault("latency", 20, { link: "database" }))).toEqual([null]);
});

test("a replica may reconnect for a limited time, and a key that always fails shows no outage", () => {
  const cut = fault("database-crash", 20, { connections: [1] });
  const down = (atMs: number, sketch = new HistorySketch()) =>
    sketch.attempt({}, atMs, atMs + 5, answer(500)).attempt(fresh("back"), atMs + 50, atMs + 60);
  expect(excuses(down(9_000), cut)).toEqual(["reconnecting"]);
  expect(excuses(down(16_000), cut)).toEqual(["cut-connection"]);
  expect(excuses(down(9_000, new HistorySketch().attempt({}, 0, 15, answer(500))), cut)).toEqual([
    "fault",
    "cut-connection",
  ]);
});

test("a chain of waits leads to its idle head, and a deadlock has none", () => {
  const wait = (waiter: number, blocker: number, idleMark: string | null = null) => ({ waiter, blocker, idleMark });
  const waits = [wait(3, 2), wait(2, 1, "idle"), wait(8, 9), wait(9, 8)];
  expect(waitsForIdle(waits)).toEqual([wait(2, 1, "idle"), wait(3, 1, "idle")]);
});

test.each([SCENARIO, "earlier"])(
  "a lock from the scenario %s excuses only the waiting replica, while it lasts",
  (scenario) => {
    const sketch = new HistorySketch()
      .attempt(fresh("waits", 1), 100, 3_000, timeout)
      .attempt(fresh("elsewhere", 2), 100, 3_000, timeout)
      .attempt(fresh("later", 1), 6_000, 9_000, timeout);
    const pause = fault("pause-replica", 9_000, { scenario });
    expect(excuses(sketch, [...pause, blocked(200, 3_000, scenario)])).toEqual(["blocked", null, null]);
    expect(excuses(sketch, pause)).toEqual([null, null, null]);
  },
);

const frozen = (leaseMs: number | "undocumented") =>
  new HistorySketch().contract({ leaseMs }).attempt({}, 0, 9_000, timeout).attempt({ replica: 1 }, 50, 9_000, timeout);

test("without a report of the store, a hanging retry of the frozen request excuses only slow failures", () => {
  const sketch = frozen("undocumented")
    .attempt(fresh("queued", 1), 99, 9_000, timeout)
    .attempt(fresh("fast", 1), 100, 110, answer(500));
  expect(excuses(sketch, fault("pause-replica", 9_000))).toEqual(["fault", "fault", "blocked", null]);
});

test("a long lock breaks a documented lease, and is advice without one if other operations wait", () => {
  const judged = (sketch: HistorySketch, ...blocks: Event[]) =>
    scenariosOf(sketch, [...fault("pause-replica", 20_000), ...blocks]).flatMap((one) => [
      everyKeyResolves.check(one).result,
      lockAdvice(one).length,
    ]);
  expect(judged(frozen(1_000), blocked(100, 5_000))).toEqual(["fail", 0]);
  expect(judged(frozen("undocumented"), blocked(100, 5_000))).toEqual(["skip", 0]);
  const withOther = frozen("undocumented").attempt(fresh("other", 1), 99, 9_000, timeout);
  expect(judged(withOther, blocked(100, 5_000))).toEqual(["skip", 1]);
  expect(judged(frozen(1_000), blocked(100, 3_000), blocked(3_100, 6_000))).toEqual(["skip", 0]);
  expect(judged(frozen(1_000).attempt({ replica: 1 }, 9_000, 19_000, timeout))).toEqual(["fail", 0]);
});

test.each([
  { errors: 2, tookMs: 1_000, busyMs: 900, result: "pass" },
  { errors: 11, tookMs: 1_000, busyMs: 900, result: "inconclusive" },
  { errors: 2, tookMs: 1_000, busyMs: 100, result: "fail" },
  { errors: 2, tookMs: 100, busyMs: 900, result: "fail" },
])("a busy machine excuses only a few slow errors: %j", ({ errors, tookMs, busyMs, result }) => {
  const sketch = new HistorySketch().attempt({}, 0, 10);
  for (let index = 0; index < errors; index += 1) sketch.attempt(fresh(index), 0, tookMs, answer(500));
  const scenarios = scenariosOf(sketch, [{ type: "busy", at: 0, spans: [{ from: 0, until: busyMs * 1000 }] }]);
  expect(scenarios.map((one) => duplicatesCauseNoServerError.check(one).result)).toEqual([result]);
});

test("a slow request does not explain a timeout a minute later", () => {
  const at = (ms: number) =>
    excuses(new HistorySketch().attempt(fresh("slow"), 0, 1_500).attempt({}, ms, ms + 2_000, timeout));
  expect([at(1_000), at(60_000)]).toEqual([["slow-machine"], [null]]);
});

/** Three waves of clients time out, the last of them at 26 s. */
function queued(): HistorySketch {
  const sketch = new HistorySketch();
  for (const ms of [0, 8_000, 16_000]) sketch.attempt(fresh(ms), ms, ms + 10_000, timeout);
  return sketch;
}

test("a slow response at the end of a queue explains all its timeouts", () => {
  expect(excuses(queued().attempt(fresh("slow"), 26_100, 35_000))).toEqual(Array(3).fill("slow-machine"));
});

test.each([
  { isBusy: true, servesAgain: true, excuse: "slow-machine" },
  { isBusy: true, servesAgain: false, excuse: null },
  { isBusy: false, servesAgain: true, excuse: null },
])("a busy machine explains a queue that ends, and no deadlock: %j", ({ isBusy, servesAgain, excuse }) => {
  const sketch = servesAgain ? queued().attempt(fresh("next"), 27_000, 27_010) : queued();
  const scenarios = scenariosOf(sketch, [{ type: "busy", at: 0, spans: isBusy ? [{ from: 0, until: 30e6 }] : [] }]);
  expect(scenarios.flatMap((one) => [...excusesOf(one).values()])).toEqual(Array(3).fill(excuse));
});

test.each([
  { effects: 2, excuse: "slow-machine" },
  { effects: 1, excuse: null },
])("on a busy machine, a queue whose operations mostly took effect is no deadlock: %j", ({ effects, excuse }) => {
  const sketch = queued().books([0, 8_000].slice(0, effects).map((ms) => effect(fresh(ms).operation)));
  const scenarios = scenariosOf(sketch, [{ type: "busy", at: 0, spans: [{ from: 0, until: 30e6 }] }]);
  expect(scenarios.flatMap((one) => [...excusesOf(one).values()])).toEqual(Array(3).fill(excuse));
});

test("a slow request of another scenario in the same environment explains a timeout", () => {
  const sketch = new HistorySketch().attempt({}, 0, 2_000, timeout).attempt(fresh("slow"), 1, 1_500);
  const events = sketch
    .events()
    .map((event) =>
      event.type === "invoked" && event.at > 0 ? { ...event, attempt: { ...event.attempt, scenario: "other" } } : event,
    );
  expect(historyOf(events).scenarios.flatMap((one) => [...excusesOf(one).values()])).toEqual(["slow-machine"]);
});
