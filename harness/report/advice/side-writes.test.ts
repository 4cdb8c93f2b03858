import { expect, test } from "vitest";
import { answer, HistorySketch, lost, SCENARIO } from "../../dev/testing/history-builder.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import type { Event } from "../../model/run/event.ts";
import type { TracedStatement } from "../../model/run/trace.ts";
import type { Trait } from "../../model/run/writes.ts";
import { historyOf } from "../../recording/history-builder.ts";
import { reportOf } from "../make-report.ts";
import { toldCauses } from "../reporters/told-causes.ts";

const TRAITS: Record<string, readonly Trait[]> = {
  orders: ["marker", "in-response", "amount"],
  jobs: ["marker"],
  parcels: ["marker", "amount", "late"],
};
const rows = (table: string, net: number) => ({
  table,
  kind: "rows" as const,
  net,
  commits: net,
  states: { usual: net },
});

/** A request writes a job and an order, and the job writes a parcel. `jobCommit`: 1 is before the order, 2 with it. */
function adviceFor(sketch: HistorySketch, counts: Record<string, number>, jobCommit: number) {
  const learned = Object.entries(TRAITS).map(([table, traits]) => {
    const transactions = [{ jobs: jobCommit, orders: 2 }[table] ?? 3];
    return { ...rows(table, 1), traits: ["named" as const, ...traits], transactions };
  });
  const reading = {
    written: [{ references: ["op"], writes: Object.entries(counts).map(([table, net]) => rows(table, net)) }],
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map((kind) => {
      return { endpoint: "create", kind, request: '/orders {"reference":""}', writes: learned };
    }),
    rules: { count: [], ignore: [], queried: [], records: [] },
  };
  const writes = [
    { text: "insert into jobs values ($1)", commit: jobCommit, hasKey: false, isEffect: true },
    { text: "insert into orders values ($1)", commit: 2, hasKey: true, isEffect: true },
  ];
  const events = structuredClone(sketch.withoutGroundTruth().events()).map((event): Event => {
    const create = event.type === "run" && event.run.endpoints["create"];
    if (!create) return event;
    return { ...event, run: { ...event.run, comesBackMs: 1, endpoints: { create: { ...create, writes } } } };
  });
  const history = historyOf([...events, { type: "written", at: 0, stage: "calm", reading }]);
  return toldCauses(reportOf(judge(history, invariants))).map(({ lead }) => lead.advice?.facts[0] ?? "no advice");
}

const EARLY = expect.stringContaining("A request commits `insert into jobs` separately, before its effect");
const crashed = () =>
  new HistorySketch().fault("kill-replica", { replica: 0 }, 0, 1).attempt({}, 0, 1, lost).attempt({}, 2, 3);
const raced = () => new HistorySketch().attempt({}, 0, 3).attempt({ replica: 1 }, 1, 4);

test.each([crashed, raced])("a job that is enqueued before the effect is named as the cause: %o", (sketch) => {
  expect(adviceFor(sketch(), { orders: 1, jobs: 2, parcels: 2 }, 1)).toEqual([EARLY]);
});

test("it is not named if only the work is repeated, or if it commits with the effect", () => {
  expect(adviceFor(crashed(), { orders: 1, jobs: 1, parcels: 2 }, 1)).toEqual(["no advice"]);
  expect(adviceFor(crashed(), { orders: 1, jobs: 2, parcels: 2 }, 2)).toEqual(["no advice"]);
});

test.each([
  [25, "a1 (201) succeeded, and then a job failed at `insert into parcels values ($1)`."],
  [10, "no advice"],
])("lost work is blamed on its job only if a statement failed outside the request: at %i ms", (ms, fact) => {
  const step: TracedStatement = {
    ...{ type: "statement", at: ms * 1000, endedAt: ms * 1000 + 1, replica: 0, connection: 1, transaction: 1 },
    ...{ text: "insert into parcels values ($1)", kind: "write", reads: [], writes: ["parcels"], names: [] },
    ...{ result: "error 53100: disk full", hasFailed: true },
  };
  const trace = { steps: [step], isCut: false, hasStatements: true, logs: [] };
  const sketch = new HistorySketch()
    .fault("write-refused", { operation: "op" }, 0, 30)
    .attempt({ key: "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01" }, 0, 20, answer(201))
    .event({ type: "trace", at: 0, scenario: SCENARIO, trace });
  expect(adviceFor(sketch, { orders: 1, jobs: 1 }, 2)).toEqual([fact]);
});
