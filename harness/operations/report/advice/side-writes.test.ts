import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { Trait } from "../../../model/run/writes.ts";
import { toldCauses } from "../../../report/reporters/failures/told-causes.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";

const KEY = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01";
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

/**
 * A request writes a job and an order, and the job writes a parcel. With `jobCommit` 1, the job commits before the
 * order. With 2, both commit together.
 */
function causesFor(
  sketch: HistorySketch,
  counts: Record<string, number>,
  jobCommit: number,
  hasStatements = true,
  jobsIn = "postgres",
) {
  const learned = Object.entries(TRAITS).map(([table, traits]) => {
    const transactions = [{ jobs: jobCommit, orders: 2 }[table] ?? 3];
    return { ...rows(table, 1), traits: ["named" as const, ...traits], transactions };
  });
  const reading = {
    written: [
      { references: ["op"], writes: Object.entries(counts).map(([table, net]) => rows(table, net)) },
      { references: ["first"], writes: Object.keys(TRAITS).map((table) => rows(table, 1)) },
    ],
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map((kind) => {
      return { endpoint: "create", kind, request: '/orders {"reference":""}', writes: learned };
    }),
    rules: { count: [], ignore: [], queried: [], records: [] },
  };
  const writes = [
    { text: "insert into jobs values ($1)", commit: jobCommit, hasKey: false, isEffect: true, database: jobsIn },
    { text: "insert into orders values ($1)", commit: 2, hasKey: true, isEffect: true, database: "postgres" },
  ];
  const events = structuredClone(sketch.withoutGroundTruth().events()).map((event): Event => {
    const create = event.type === "run" && event.run.endpoints["create"];
    if (!create) return event;
    return {
      ...event,
      run: { ...event.run, comesBackMs: 1, endpoints: { create: { ...create, writes: hasStatements ? writes : [] } } },
    };
  });
  const history = historyOf([...events, { type: "written", at: 0, stage: "calm", reading }]);
  return toldCauses(reportOf(judge(history, invariants)));
}

function adviceFor(...given: Parameters<typeof causesFor>) {
  return causesFor(...given).map(({ lead }) => lead.advice?.facts[0] ?? "no advice");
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
  [0, "parcels", "a1 (201) succeeded, and then a job met a write that the database refuses (an insert into parcels)."],
  [2, "parcels", "a1 (201) succeeded, and then a job met a write that the database refuses (an insert into parcels)."],
  [0, "orders", "no advice"],
  [2, "jobs", "no advice"],
])(
  "%i parcels after a refused write to %s are blamed on the job only if that write is the job's",
  (count, table, fact) => {
    const fault = { type: "fault", scenario: SCENARIO, id: "f", fault: "write-refused", operation: "op" } as const;
    const sketch = new HistorySketch()
      .event({ ...fault, at: 0, state: "injected", replica: null })
      .event({ ...fault, at: 30_000, state: "healed", replica: null, struck: `an insert into ${table}` })
      .attempt({ key: KEY }, 0, 20, answer(201))
      .attempt({ key: KEY }, 40, 50, answer(201));
    expect(adviceFor(sketch, { orders: 1, jobs: 1, ...(count > 0 && { parcels: count }) }, 2)).toEqual([fact]);
  },
);

test("a request that is refused for its key and leaves only another write must skip that write", () => {
  const sketch = new HistorySketch()
    .attempt({ key: KEY, operation: "first" }, 0, 20, answer(201))
    .attempt({ key: KEY, query: "#other-resource" }, 30, 50, answer(422, { code: "key-reused" }));
  expect(adviceFor(sketch, { parcels: 1 }, 2)).toContainEqual(
    expect.stringMatching(/rejected .* 1 effect of it in parcels/),
  );
});

test("without statements, counts alone advise no transaction", () => {
  expect(adviceFor(crashed(), { orders: 1, jobs: 2, parcels: 2 }, 1, false)).toEqual(["no advice"]);
  expect(causesFor(crashed(), { jobs: 1 }, 1, false)[0]?.lead.advice?.id).toBe("resume-after-failure");
});

test("an operation that has only one of its other writes is said to have that one", () => {
  const [lead] = causesFor(crashed(), { jobs: 1 }, 1).map((cause) => cause.lead);
  expect(lead?.message).toContain("0 effects of it in orders, although it changed jobs");
  expect(lead?.advice?.id).toBe("commit-writes-together");
  expect(causesFor(crashed(), {}, 1, false)[0]?.lead.advice?.id).toBe("resume-after-failure");
});

test("a fault is not blamed for a second job if jobs run twice without one", () => {
  const fault = { type: "fault", scenario: SCENARIO, id: "f", fault: "worker-error", operation: "op" } as const;
  const sketch = new HistorySketch()
    .event({ ...fault, at: 0, state: "injected", replica: null })
    .event({ ...fault, at: 30_000, state: "healed", replica: null })
    .attempt({ key: KEY }, 0, 20, answer(201));
  const counts = { orders: 1, jobs: 1, parcels: 2 };
  expect(adviceFor(sketch, counts, 2)).toEqual([expect.stringContaining("its work met an injected error")]);
  expect(adviceFor(new HistorySketch().attempt({ key: KEY }, 0, 20, answer(201)), counts, 2)).toEqual(["no advice"]);
});

test.each([
  ["postgres", "commit-writes-together"],
  ["mysql", "resume-after-failure"],
])("an order that is missing in postgres, beside a job in %s, gets %s", (database, repair) => {
  const [cause] = causesFor(crashed(), { jobs: 1 }, 1, true, database);
  expect(cause?.lead.advice?.id).toBe(repair);
});
