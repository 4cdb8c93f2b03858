import { expect, test } from "vitest";
import { provedRun } from "../../../api/judge/judge-run.ts";
import { answer, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { Sample, SampleWrite, TableReading, TableRules, Trait } from "../../../model/run/writes.ts";
import { invariants } from "../invariants/list.ts";
import { judge } from "../judge.ts";

const BALANCE = { table: "x1", column: "x2", kind: "sum", net: 50, commits: 1 } as const;

/** The times of the attempts of each operation. One with a retry lost its first response. */
type Traffic = Readonly<Record<string, readonly (readonly [from: number, until: number])[]>>;

/** `a` and `d` have no retry. */
const TRAFFIC: Traffic = {
  a: [[0, 5]],
  b: [
    [10, 15],
    [20, 25],
  ],
  c: [
    [30, 35],
    [40, 45],
  ],
  d: [[9000, 9005]],
};

interface Options {
  readonly traits?: readonly Trait[];
  readonly isPerAttempt?: boolean;
  readonly isByOthers?: boolean;
  /** The amount that a timer adds during each retried sample and each GET. */
  readonly timer?: number;
  readonly rules?: Partial<TableRules>;
  readonly isRefused?: boolean;
  readonly plants?: boolean;
  /** `a` has a scenario of its own. */
  readonly isSplit?: boolean;
}

/** No change names an operation. `changes`: the times at which each amount was added to the balance. */
function judged(changes: Readonly<Record<number, readonly number[]>>, options: Options = {}) {
  const sketch = new HistorySketch().withoutGroundTruth();
  for (const [index, [operation, attempts]] of Object.entries(TRAFFIC).entries()) {
    const key = `3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e0${index}`;
    for (const [number, [from, until]] of attempts.entries()) {
      const last = options.isRefused && operation === "d" ? answer(422) : answer(201, { id: index });
      const isLost = number < attempts.length - 1 && options.timer === undefined;
      sketch.attempt({ operation: `op-${operation}`, key }, from, until, isLost ? lost : last);
    }
  }
  const write: SampleWrite = { ...BALANCE, traits: ["untied", ...(options.traits ?? ["amount"])], transactions: [0] };
  const { timer = write.net } = options;
  const writes: Partial<Record<Sample["kind"], SampleWrite>> = {
    retried: options.isPerAttempt ? { ...write, net: write.net + timer, commits: 2 } : write,
    other: { ...write, net: timer },
  };
  const sample = (kind: Sample["kind"]): Sample => ({
    endpoint: "create",
    kind,
    request: '/orders {"reference":""}',
    writes: [writes[kind] ?? write],
  });
  const reading: TableReading = {
    written: [],
    quiet: true,
    omitted: [],
    untied: Object.entries(changes).map(([net, times]) => ({
      writes: [{ ...BALANCE, net: Number(net) }],
      spans: times.map((ms) => ({ from: ms * 1000, until: ms * 1000 })),
    })),
    samples: (["retried", "once", "once", "once", ...(options.isByOthers ? (["other"] as const) : [])] as const).map(
      sample,
    ),
    rules: { count: [], ignore: [], queried: [], records: [], ...options.rules },
  };
  const events = sketch.events().map((event): Event => {
    const create = event.type === "run" ? event.run.endpoints["create"] : undefined;
    if (event.type !== "run" || create === undefined) return event;
    return { ...event, run: { ...event.run, endpoints: { create }, undecided: "inconclusive" } };
  });
  const split = events.flatMap((event): readonly Event[] => {
    if (event.type === "scenario") return [{ ...event, id: "first" }, event];
    if (event.type !== "invoked" || event.attempt.operation !== "op-a") return [event];
    return [{ ...event, attempt: { ...event.attempt, scenario: "first" } }];
  });
  const recorded = historyOf([
    ...(options.isSplit ? split : events),
    { type: "written", at: 0, stage: "calm", reading },
  ]);
  const found = judge(recorded, invariants);
  const violations = found.invariants.flatMap((one) => one.violations.map(({ violation }) => violation));
  return {
    harms: [...new Set(violations.flatMap(({ harm, attempts }) => (harm ? `${harm} ${attempts.join()}` : [])))],
    questions: found.history.watchedTables?.warnings.map(({ name }) => name),
    isUndecided: found.reasons.length > 0,
    ...(options.plants && {
      proof: provedRun(recorded).proof?.map(({ second, missing }) => [second, missing]),
    }),
  };
}

const CLEAN = { harms: [], questions: [], isUndecided: false };
const ASKS = { harms: [], questions: ["x1.x2"], isUndecided: true };

test("one change in the window of each operation is clean, whichever attempt made it", () => {
  expect(judged({ 50: [2, 12, 42, 9002] })).toEqual(CLEAN);
});

test("the first request may make its change after a retry got the replay", () => {
  expect(judged({ 50: [2, 27, 42, 9002] })).toEqual(CLEAN);
  expect(judged({ 50: [2, 42, 9002] }).harms).toEqual(["lost a3"]);
});

test("a second change belongs to the operation that was retried at that time", () => {
  expect(judged({ 50: [2, 12, 22, 42, 9002] }).harms).toEqual(["twice a2,a3"]);
});

test("a surplus in one window does not hide a loss in another", () => {
  expect(judged({ 50: [2, 12, 22, 9002] }).harms).toEqual(["twice a2,a3", "lost a5"]);
});

test("a change in the window of a refused request makes the refusal untrue", () => {
  expect(judged({ 50: [2, 12, 42] }, { isRefused: true })).toEqual(CLEAN);
  expect(judged({ 50: [2, 12, 42, 9002] }, { isRefused: true }).harms).toEqual(["wrong-answer a6"]);
});

test("a change that is taken back is no second execution", () => {
  expect(judged({ 50: [2, 12, 22, 42, 9002], [-50]: [14] })).toEqual(CLEAN);
});

test("a job with another step neither causes nor hides a duplicate", () => {
  expect(judged({ 50: [2, 12, 42, 9002], 7: [3, 21, 5000] })).toEqual(CLEAN);
  const doubled = { 50: [2, 12, 22, 42, 9002], 7: [3, 21, 5000] };
  expect(judged(doubled)).toEqual(ASKS);
  expect(judged(doubled, { rules: { count: ["x1.x2"] } }).harms).toEqual(["twice a2,a3"]);
});

test("a defect is planted into the change of an operation, not into that of a job just before it", () => {
  const changes = { 50: [2, 12, 42, 9002], 7: [1, 11, 31, 9001] };
  expect(judged(changes, { rules: { count: ["x1.x2"] }, plants: true }).proof).toEqual([["fails", "fails"]]);
});

test("a planted loss is noticed, also if it is booked to an operation of a later scenario", () => {
  expect(judged({ 50: [2, 12, 42, 9002] }, { plants: true, isSplit: true }).proof?.[0]?.[1]).toBe("fails");
});

test("a job with the same step causes no violation, and the run cannot pass", () => {
  expect(judged({ 50: [2, 3, 12, 22, 42, 9002, 9003, 20_000] })).toEqual(ASKS);
});

test("a write that grows with each attempt is settled by evidence or by the target file", () => {
  const each = (options: Options) => judged({ 50: [2, 12, 22, 32, 42, 9002] }, { isPerAttempt: true, ...options });
  const twice = ["twice a2,a3", "twice a4,a5"];
  expect(each({ traits: [] })).toEqual(ASKS);
  expect(each({ traits: ["amount"] }).harms).toEqual(twice);
  expect(each({ traits: [], rules: { count: ["x1.x2"] } }).harms).toEqual(twice);
  // In these cases no write counts as an effect any more, so the result is undecided.
  for (const options of [{ isByOthers: true }, { rules: { ignore: ["x1"] } }]) {
    expect(each({ traits: [], ...options })).toEqual({ ...CLEAN, isUndecided: true });
  }
});

test.each([
  [7, { 50: [2, 12, 9002], 7: [1000, 2000, 3000, 4000, 5000] }],
  [50, { 50: [2, 12, 5000, 9002] }],
])("a timer that adds %i during the retried samples and the GETs does not make a sum a log", (timer, changes) => {
  expect(judged(changes, { traits: [], isPerAttempt: true, isByOthers: true, timer })).toEqual(ASKS);
});

test.each([{ 50: [2, 12, 22, 32, 42, 9002] }, { 150: [25, 9002] }])(
  "a sum that counts each request of the run is a log, also in batches: %j",
  (changes) => {
    expect(judged(changes, { traits: [], isPerAttempt: true, isByOthers: true, timer: 50 }).questions).toEqual([]);
  },
);
