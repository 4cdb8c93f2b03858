import { expect, test } from "vitest";
import { reportOf } from "../../../../api/reports/run-report.ts";
import { HistorySketch, lost } from "../../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { Event } from "../../../../model/run/event.ts";
import { toldCauses } from "../../../../report/reporters/failures/told-causes.ts";
import { invariants } from "../../../judge/invariants/list.ts";
import { judge } from "../../../judge/judge.ts";

const KEYED = { key: "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01" };
const rows = (table: string, net: number) => ({
  table,
  kind: "rows" as const,
  net,
  commits: net,
  states: { usual: net },
});

/**
 * A request commits an order in `postgres`, and then writes `table` in `database`. That write happens `count` times.
 */
function adviceFor(sketch: HistorySketch, table: string, database: string, count: number) {
  const learned = [
    { ...rows("orders", 1), traits: ["named", "marker", "in-response", "amount"] as const, transactions: [1] },
    { ...rows(table, 1), traits: ["named", "marker", "amount"] as const, transactions: [2] },
  ];
  const reading = {
    written: [{ references: ["op"], writes: [rows("orders", 1), ...(count > 0 ? [rows(table, count)] : [])] }],
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map((kind) => {
      return { endpoint: "create", kind, request: '/orders {"reference":""}', writes: learned };
    }),
    rules: { count: [table], ignore: [], queried: [], records: [] },
  };
  const writes = [
    { text: "insert into orders values ($1)", commit: 1, hasKey: true, isEffect: false, database: "postgres" },
    { text: "insert into bookings values ($1)", commit: 2, hasKey: false, isEffect: false, database },
  ];
  const events: Event[] = structuredClone([...sketch.withoutGroundTruth().events()]);
  for (const event of events)
    if (event.type === "run")
      Object.assign(event.run, { endpoints: { create: { ...event.run.endpoints["create"], writes } } });
  const history = historyOf([...events, { type: "written", at: 0, stage: "calm", reading }]);
  return toldCauses(reportOf(judge(history, invariants)))[0]?.lead.advice;
}

test.each([
  ["bookings", "postgres", "commit-writes-together", "so that a failure leaves nothing"],
  ["bookings", "mysql", "guard-in-own-store", "No transaction spans postgres and mysql"],
  ["redis:bookings:*", "redis", "guard-in-own-store", "No transaction spans postgres and Redis"],
  ["file:bookings/*", "postgres", "guard-in-own-store", "No transaction spans postgres and a file"],
])("a write to %s (%s) that a crash has skipped gets %s", (table, database, id, words) => {
  const crashed = new HistorySketch().fault("kill-replica", { replica: 0 }, 0, 1).attempt(KEYED, 0, 1, lost);
  const advice = adviceFor(crashed.attempt(KEYED, 2, 3), table, database, 0);
  expect(advice).toMatchObject({ id, text: expect.stringContaining(words) });
});

test.each([
  ["bookings", "postgres", "into the transaction"],
  ["bookings", "mysql", "the write to mysql a unique id"],
  ["redis:bookings:*", "redis", "the script that writes to Redis"],
  ["file:bookings/*", "postgres", "the name of the file"],
])("a write to %s (%s) that a retry repeats is guarded in its own store", (table, database, words) => {
  const advice = adviceFor(new HistorySketch().attempt(KEYED, 0, 1).attempt(KEYED, 2, 3), table, database, 2);
  expect(advice).toMatchObject({ id: "count-once", text: expect.stringContaining(words) });
});
