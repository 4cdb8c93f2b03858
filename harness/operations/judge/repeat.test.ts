import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import type { Remedy } from "../../model/run/repeat.ts";
import { REPEATS_MAX } from "../../model/run/tolerances.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { atMostOneEffect } from "./invariants/at-most-one-effect.ts";
import { duplicatesCauseNoServerError } from "./invariants/duplicates-cause-no-server-error.ts";
import { everyKeyResolves } from "./invariants/every-key-resolves.ts";
import { judge } from "./judge.ts";

const TIMEOUT: Outcome = { kind: "indeterminate", reason: "timeout" };
const scenario = new HistorySketch().build().scenario.id;
const OTHER = { operation: "other", key: "other" };
const FRESH = { operation: "op~2", key: "fresh" };

function verdictOn(sketch: HistorySketch): ScenarioVerdict | undefined {
  return judge(historyOf(sketch.events()), [atMostOneEffect, duplicatesCauseNoServerError, everyKeyResolves])
    .scenarios[0];
}

function repeated(sketch: HistorySketch, atMs: number, remedy: Remedy = "run-again"): HistorySketch {
  return sketch.event({ type: "scenario", at: atMs * 1000, id: scenario, state: "repeated", reason: "why", remedy });
}

function busy(sketch: HistorySketch, fromMs: number, untilMs: number, isStall?: true): HistorySketch {
  const spans = [{ from: fromMs * 1000, until: untilMs * 1000, ...(isStall && { isStall }) }];
  return sketch.event({ type: "busy", at: untilMs * 1000, spans });
}

/** One request times out while another one is slow. */
function crowded(): HistorySketch {
  return new HistorySketch()
    .contract({ retentionMs: "undocumented", leaseMs: "undocumented" })
    .attempt({}, 0, 4_000, TIMEOUT)
    .attempt(OTHER, 0, 3_000);
}

function missed(sketch: HistorySketch): HistorySketch {
  return sketch.event({ type: "fault", at: 0, scenario, fault: "throw", replica: null, state: "missed" });
}

test("timeouts in a crowd ask for a repeat, and for a retry of the open key", () => {
  expect(verdictOn(crowded().books([effect("other")]))).toMatchObject({
    result: "inconclusive",
    repeat: { remedy: "run-again", operations: ["op"] },
  });
});

test.each([
  ["pass", answer(201), 1],
  ["fail", answer(201), 2],
  ["inconclusive", answer(409), 0],
] as const)("after a clean repeat the key of the first try decides: %s", (result, outcome, effects) => {
  const sketch = repeated(crowded(), 5_000)
    .attempt({ persistent: true }, 5_000, 5_010, outcome)
    .attempt(FRESH, 5_100, 5_110)
    .books([effect("other"), effect("op~2"), ...Array.from({ length: effects }, () => effect("op"))]);
  expect(verdictOn(sketch)?.result).toBe(result);
});

test("a history that ends during a repeat does not use the ground truth from before it", () => {
  const events = new HistorySketch()
    .attempt({}, 0, 10)
    .books([effect("op")])
    .events();
  const history = historyOf([
    ...events,
    { type: "scenario", at: 1e9, id: scenario, state: "repeated", reason: "missed", remedy: "run-again" },
  ]);
  expect(history).toMatchObject({ ending: "cut", scenarios: [{ effects: { known: false } }] });
});

test("no repeat is asked for if another reason would stay", () => {
  const unread = missed(new HistorySketch().attempt({}, 0, 10));
  expect(verdictOn(unread)).toMatchObject({ result: "inconclusive", repeat: undefined });
  expect(verdictOn(unread.books([effect("op")]))?.repeat?.remedy).toBe("run-again");
});

test("a repeat that missed is followed by another one only on a busy machine, and only up to a limit", () => {
  const after = (repeats: number): HistorySketch => {
    const sketch = new HistorySketch().attempt({}, 0, 10).books([effect("op")]);
    for (let number = 1; number <= repeats; number += 1) repeated(sketch, number * 100);
    return missed(sketch);
  };
  expect(verdictOn(after(1))).toMatchObject({ repeat: undefined, reasons: [expect.stringContaining("--except")] });
  expect(verdictOn(busy(after(1), 0, 1_000))?.repeat).toBeDefined();
  expect(verdictOn(busy(after(REPEATS_MAX), 0, 1_000))).toMatchObject({
    repeat: undefined,
    reasons: [expect.stringContaining("--except")],
  });
});

test("a timeout during a stall of the machine is no violation, but one on a busy machine is", () => {
  const hung = (): HistorySketch => new HistorySketch().attempt({}, 0, 4_000, TIMEOUT).books([]);
  expect(verdictOn(busy(hung(), 100, 4_000, true))?.repeat?.remedy).toBe("run-again");
  expect(verdictOn(busy(hung(), 100, 4_000))?.result).toBe("fail");
});

test.each([
  ["pass", 2],
  ["inconclusive", 1],
])("a second effect beside a retry after the retention ends as %s if that retry got the id %i", (result, id) => {
  const sketch = new HistorySketch()
    .contract({ retentionMs: 1_000 })
    .attempt({}, 0, 10, answer(201, { id: 1 }))
    .attempt({}, 2_000, 2_010, answer(201, { id }));
  repeated(sketch, 3_000)
    .attempt(FRESH, 3_000, 3_010)
    .books([effect("op"), effect("op"), effect("op~2")]);
  expect(verdictOn(sketch)?.result).toBe(result);
});

test.each([
  ["skip", 500],
  ["skip", 400],
  ["pass", 201],
])("a scenario with only unusual values is a %s if they get %i", (result, status) => {
  const payload = { kind: "changed", field: "/note", variation: "long" } as const;
  const sketch = new HistorySketch().attempt({ payload }, 0, 10, answer(status));
  expect(verdictOn(sketch.books(status === 201 ? [effect("op")] : []))?.result).toBe(result);
});

test("a scenario in which a fault explains every error has tested nothing", () => {
  const sketch = new HistorySketch().paused(0, 0, 100).attempt({}, 10, 20, answer(500)).books([]);
  expect(verdictOn(sketch)).toMatchObject({
    result: "inconclusive",
    reasons: ["no request got a final response (500)"],
  });
});

test.each([
  ["skip", 200, 1],
  ["inconclusive", 50, 1],
  ["fail", 200, 2],
])(
  "a fault with nothing to act on gives %s if the slow request ends at %i with %i effects",
  (result, until, length) => {
    const facts = { scenario, fault: "store-evicts", replica: null, struck: "Redis was empty" };
    const sketch = new HistorySketch()
      .attempt({ condition: "slow" }, 0, until)
      .event({ type: "fault", at: 100_000, state: "impossible", ...facts })
      .books(Array.from({ length }, () => effect("op")));
    expect(verdictOn(sketch)?.result).toBe(result);
  },
);

test("a fault that missed says why, and one whose step does not exist is skipped", () => {
  const verdictWith = (facts: { readonly reason: string; readonly isAbsent?: true }) => {
    const fault = { type: "fault", at: 0, scenario, id: "f1", fault: "throw", replica: null } as const;
    const sketch = new HistorySketch().attempt({}, 0, 10).books([effect("op")]);
    return verdictOn(sketch.event({ ...fault, state: "armed" }).event({ ...fault, state: "missed", ...facts }));
  };
  expect(verdictWith({ reason: "it ended" })).toMatchObject({
    result: "inconclusive",
    reasons: ["1 fault never fired: an injected error: it ended"],
  });
  expect(verdictWith({ reason: "no such phase", isAbsent: true })).toMatchObject({
    result: "skip",
    reasons: [expect.stringContaining("no such phase")],
  });
});
