import { expect, test } from "vitest";
import { provedRun } from "../../../api/judge/judge-run.ts";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event, RunFacts } from "../../../model/run/event.ts";
import { extended } from "../../../model/run/extended.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { unreadWriteText } from "../../../model/run/watch-gaps.ts";
import type { Sample, SampleWrite, TableReading, Trait, Write } from "../../../model/run/writes.ts";
import type { Job } from "../../../model/target/job.ts";
import { invariants } from "../invariants/list.ts";
import { judge } from "../judge.ts";
import { undecidedReasons } from "../ledger/questions.ts";
import { summaryOf } from "./summary.ts";

const KEY = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01";
const HARM = ["at-most-one-effect", "totals-count-once", "acknowledged-effect-exists", "no-effect-without-acceptance"];

function rows(table: string, net = 1, more: Partial<Write> = {}): Write {
  return { table, kind: "rows", net, commits: net, states: { usual: net }, ...more };
}

/** A write in the calibration samples. `isPerAttempt` means that the sample's retry repeated it. */
type Learned = SampleWrite & { readonly isPerAttempt?: boolean };

function learned(table: string, traits: readonly Trait[], more: Partial<Learned> = {}): Learned {
  return { ...rows(table), traits: ["named", ...traits], transactions: [0], ...more };
}

const ORDERS = learned("orders", ["marker", "in-response"]);

function retried(): HistorySketch {
  return new HistorySketch().attempt({ key: KEY }, 0, 1).attempt({ key: KEY }, 2, 3);
}

function crashed(): HistorySketch {
  const sketch = new HistorySketch().fault("kill-replica", { replica: 0 }, 0, 1);
  return sketch.attempt({ key: KEY }, 0, 1, lost).attempt({ key: KEY }, 2, 3);
}

/** Builds the history of the operation `op`, on a target without effect queries. */
function recorded(
  sketch: HistorySketch,
  footprint: readonly Learned[],
  writes: readonly Write[],
  more: Partial<TableReading> = {},
  later: readonly Event[] = [],
): RunHistory {
  const sample = (kind: Sample["kind"]): Sample => ({
    endpoint: "create",
    kind,
    request: '/orders {"reference":""}',
    writes: footprint.map((one) =>
      kind === "retried" && one.isPerAttempt ? { ...one, net: 2 * one.net, commits: 2 } : one,
    ),
  });
  const reading: TableReading = {
    written: [{ references: ["op"], writes }],
    quiet: true,
    omitted: [],
    samples: (["once", "once", "once", "retried"] as const).map(sample),
    rules: { count: [], ignore: [], queried: [], records: [] },
    ...more,
  };
  const events = sketch
    .withoutGroundTruth()
    .events()
    .map((event): Event => {
      const create = event.type === "run" ? event.run.endpoints["create"] : undefined;
      return event.type === "run" && create ? { ...event, run: { ...event.run, endpoints: { create } } } : event;
    });
  return historyOf([...events, { type: "written", at: 0, stage: "calm", reading }, ...later]);
}

function judged(...given: Parameters<typeof recorded>) {
  const found = judge(recorded(...given), invariants);
  return {
    failed: found.invariants.flatMap(({ invariant: { id }, result }) =>
      result === "fail" && HARM.includes(id) ? id : [],
    ),
    warnings: found.history.watchedTables?.warnings.map(({ choices }) => choices[0]?.line),
    tables: found.history.watchedTables?.tables,
  };
}

const CLEAN = { failed: [], warnings: [] };

test("the main write stands in for `effects`", () => {
  expect(judged(retried(), [ORDERS], [rows("orders")])).toEqual({ ...CLEAN, tables: ["orders"] });
  expect(judged(retried(), [ORDERS], [rows("orders", 2)]).failed).toEqual(["at-most-one-effect"]);
  expect(judged(retried(), [ORDERS], []).failed).toEqual(["acknowledged-effect-exists"]);
  const refused = new HistorySketch().attempt({ key: KEY, payload: { kind: "invalid" } }, 0, 1, answer(400));
  expect(judged(refused, [ORDERS], [rows("orders")]).failed).toEqual(["no-effect-without-acceptance"]);
});

test.each<[string, readonly Trait[], number, object]>([
  ["usage_events", ["link", "quantity"], 0, { failed: ["totals-count-once"], warnings: [] }],
  ["outbox", [], 0, { failed: ["totals-count-once"], warnings: [] }],
  ["audit_log", ["link"], 0, { failed: [], warnings: ["tables.count: [audit_log]"] }],
  ["receipts", ["link"], 1, { failed: [], warnings: ["tables.count: [receipts]"] }],
  ["inbound", ["key", "quantity", "marker"], 0, { failed: [], warnings: ["tables.count: [inbound]"] }],
  ["inbound", ["request", "quantity", "link"], 0, CLEAN],
  ["journal", ["key", "marker", "in-response"], 0, { failed: [], warnings: ["tables.count: [journal]"] }],
  ["RequestLog", ["key"], 0, { failed: [], warnings: ["tables.count: [RequestLog]"] }],
])("a row in %s with each attempt, with the traits %j in transaction %i", (table, traits, transaction, expected) => {
  const footprint = [ORDERS, learned(table, traits, { isPerAttempt: true, transactions: [transaction] })];
  expect(judged(retried(), footprint, [rows("orders"), rows(table, 2)])).toMatchObject(expected);
});

test("statistics that grow with a retry raise a question, whatever their name", () => {
  const withSum = (column: string, net: number) => {
    const sum = { kind: "sum", column, net, commits: 1, states: {} } as const;
    const footprint = [ORDERS, learned("daily_stats", [], sum)];
    return judged(retried(), footprint, [rows("orders"), rows("daily_stats", 2, { ...sum, net: 2 * net, commits: 2 })]);
  };
  expect(withSum("total_ms", 120)).toMatchObject({ failed: [], warnings: ["tables.count: [daily_stats.total_ms]"] });
  expect(withSum("calls", 1)).toMatchObject({ failed: [], warnings: ["tables.count: [daily_stats.calls]"] });
});

test("a key table with any name is no effect when it expires", () => {
  const footprint = [ORDERS, learned("seen", ["key"], { transactions: [1] })];
  const expired = rows("seen", 0, { commits: 1, deleted: 1, states: {} });
  expect(judged(crashed(), footprint, [rows("orders"), expired])).toMatchObject({ ...CLEAN, tables: ["orders"] });
});

test("the two rows of a job that charged every sample twice are not due, and those of two different charges are", () => {
  const footprint = [ORDERS, learned("payments", ["link", "late"], { ...rows("payments", 2), transactions: [1, 2] })];
  const charge = { dependency: "stripe", route: "POST /v1/charges", noun: "charge", isAwaited: false, isNamed: true };
  const failedWith = (payments: readonly Write[], repeats: number) => {
    const footprints = { create: [{ ...charge, count: 2, repeats }] };
    const outbound = { calls: [], footprints, uncertain: [], called: [], refusedHosts: [] };
    const calls: Event = { type: "calls", at: 0, stage: "calm", outbound };
    return judged(retried(), footprint, [rows("orders"), ...payments], {}, [calls]).failed;
  };
  expect(failedWith([rows("payments")], 1)).toEqual([]);
  expect(failedWith([], 1)).toEqual(["totals-count-once"]);
  expect(failedWith([rows("payments")], 0)).toEqual(["totals-count-once"]);
});

test("half a footprint fails, unless a job may still come back and write the other half", () => {
  const footprint = (...traits: Trait[]) => [ORDERS, learned("shipments", ["link", ...traits], { transactions: [1] })];
  expect(judged(crashed(), footprint(), [rows("orders")]).failed).toEqual(["totals-count-once"]);
  expect(judged(crashed(), footprint("late"), [rows("orders")])).toMatchObject(CLEAN);
});

test("a write of a job that is missing without any fault is lost", () => {
  const footprint = [ORDERS, learned("shipments", ["link", "late"], { transactions: [1] })];
  expect(judged(retried(), footprint, [rows("orders")]).failed).toEqual(["totals-count-once"]);
  expect(judged(retried(), footprint, [rows("orders"), rows("shipments")])).toMatchObject(CLEAN);
  expect(judged(retried(), footprint, [rows("orders")], { quiet: false }).failed).toEqual([]);
});

test("one sample of any kind shows that a quick job makes a write", () => {
  const payouts = learned("payouts", ["link", "amount"], { transactions: [1] });
  const sample = (kind: Sample["kind"]): Sample => ({
    endpoint: "create",
    kind,
    request: '/orders {"reference":""}',
    writes: [ORDERS, kind === "varied" ? { ...payouts, traits: [...payouts.traits, "late"] } : payouts],
  });
  const samples = (["once", "once", "once", "retried", "varied"] as const).map(sample);
  expect(judged(retried(), [], [rows("orders"), rows("payouts", 2)], { samples }).failed).toEqual([
    "totals-count-once",
  ]);
});

test("work that never stops in one table hides no duplicate in another, and loses nothing there", () => {
  const footprint = [ORDERS, learned("shipments", ["link", "named", "amount", "late"], { transactions: [1] })];
  const twice = [rows("orders"), rows("shipments", 2, { commits: 2 })];
  const failedWith = (writes: readonly Write[], busy: readonly string[], count = ["shipments"]) => {
    const rules = { count, ignore: [], queried: [], records: [] };
    return judged(retried(), footprint, writes, { quiet: false, busy, rules }).failed;
  };
  expect(failedWith(twice, ["jobs"])).toEqual(["totals-count-once"]);
  // In the busy table itself, a backlog looks like an endless job. So a duplicate fails only with `tables.count`.
  expect(failedWith(twice, ["shipments"], [])).toEqual([]);
  expect(failedWith(twice, ["shipments"])).toEqual(["totals-count-once"]);
  expect(failedWith([rows("orders")], ["shipments"])).toEqual([]);
  expect(failedWith([rows("orders")], ["jobs"])).toEqual([]);
});

test("a row that no job has finished is lost", () => {
  const footprint = [learned("orders", ["marker", "in-response", "late-update"], { updates: 2 })];
  const failedWith = (more: Partial<Write>) => judged(retried(), footprint, [rows("orders", 1, more)]).failed;
  expect(failedWith({})).toEqual(["totals-count-once"]);
  expect(failedWith({ updates: 1, states: { running: 1 } })).toEqual(["totals-count-once"]);
  expect(failedWith({ updates: 1 })).toEqual([]);
  expect(failedWith({ updates: 4, states: { retried: 1 } })).toEqual([]);
});

test("a row that an acknowledged webhook has not updated is lost, also after a fault", () => {
  const footprint = [learned("orders", ["marker", "in-response", "followed"], { updates: 1 })];
  const failedWith = (more: Partial<Write>) => judged(crashed(), footprint, [rows("orders", 1, more)]).failed;
  expect([failedWith({}), failedWith({ updates: 1 })]).toEqual([["totals-count-once"], []]);
});

test("a lost state fails, and a lost time in a transaction of its own raises a question", () => {
  const state = { column: "sent", kind: "state", transactions: [1] } as const;
  const footprint = (...traits: Trait[]) => [
    learned("orders", ["marker", "in-response", "with-key"]),
    learned("carts", ["marker", "in-response", ...traits], state),
  ];
  expect(judged(crashed(), footprint(), [rows("orders")]).failed).toEqual(["totals-count-once"]);
  expect(judged(crashed(), footprint("stamp"), [rows("orders")])).toMatchObject({
    failed: [],
    warnings: ["tables.count: [carts.sent]"],
  });
});

test("a failed or reversed order is no second order, and neither are its lines", () => {
  const footprint = [ORDERS, learned("lines", ["link"])];
  const failed = rows("orders", 2, { states: { usual: 1, failed: 1 } });
  const reversed = rows("orders", 3, { states: { usual: 2, reversal: 1 } });
  for (const orders of [failed, reversed]) {
    expect(judged(crashed(), footprint, [orders, rows("lines", 2)])).toMatchObject(CLEAN);
  }
});

test("without a fault, a second order in another state is a question, and fails if orders count", () => {
  const orders = [rows("orders", 2, { states: { usual: 1, created: 1 } })];
  expect(judged(retried(), [ORDERS], orders)).toMatchObject({ failed: [], warnings: ["tables.count: [orders]"] });
  const rules = { count: ["orders"], ignore: [], queried: [], records: [] };
  expect(judged(retried(), [ORDERS], orders, { rules }).failed).toEqual(["totals-count-once"]);
});

test("the row of a failed attempt does not excuse a write that the successful one lacks", () => {
  const footprint = [ORDERS, learned("shipments", ["link"], { transactions: [1] })];
  const orders = rows("orders", 2, { states: { usual: 1, failed: 1 } });
  expect(judged(crashed(), footprint, [orders]).failed).toEqual(["totals-count-once"]);
});

test("a row that was seen to record a failure reverses no second order", () => {
  const other = { operation: "other", key: KEY.replace("01", "02") };
  const sketch = crashed().attempt(other, 4, 5, lost).attempt(other, 6, 7);
  const written = [
    { references: ["op"], writes: [rows("orders", 3, { states: { usual: 2, failed: 1 } })] },
    { references: ["other"], writes: [rows("orders", 2, { states: { usual: 1, failed: 1 } })] },
  ];
  expect(judged(sketch, [ORDERS], [], { written }).failed).toEqual(["at-most-one-effect"]);
});

test("a success whose id is in no row is lost, unless that table is a log", () => {
  const footprint = [ORDERS, learned("traffic", ["request"], { isPerAttempt: true })];
  const at = (table: string) =>
    judged(retried(), footprint, [rows("orders")], { unstored: [{ attempt: "a1", tables: [table] }] });
  expect(at("orders").failed).toEqual(["acknowledged-effect-exists"]);
  expect(at("traffic")).toMatchObject(CLEAN);
});

test("a further row in one transaction fails if it repeats the amount, and may be a bonus otherwise", () => {
  const inOne = (amount: number) =>
    judged(retried(), [{ ...ORDERS, amount: 50 }], [rows("orders", 2, { commits: 1, amount })]);
  expect(inOne(100).failed).toEqual(["totals-count-once"]);
  expect(inOne(55)).toMatchObject({ failed: [], warnings: ["tables.count: [orders]"] });
});

test("a second execution after the retention is no duplicate", () => {
  const footprint = [ORDERS, learned("lines", ["link"])];
  const late = new HistorySketch()
    .contract({ retentionMs: 100 })
    .attempt({ key: KEY }, 0, 1)
    .attempt({ key: KEY }, 900, 901);
  expect(judged(late, footprint, [rows("orders", 2), rows("lines", 2)])).toMatchObject(CLEAN);
});

test("a stream that was lost judges nothing", () => {
  expect(judged(retried(), [ORDERS], [], { written: null, samples: [] })).toEqual({ ...CLEAN, tables: [] });
});

test("a stream that was lost before its first sample is a blind spot, unlike a database without a stream", () => {
  const blindSpotsWith = (sentence: string, isStreamLost = true) => {
    const rules = { count: [], ignore: [], queried: [], records: [] };
    const reading = { written: null, samples: [], quiet: true, omitted: [sentence], gaps: { isStreamLost }, rules };
    return summaryOf({ endpoints: {} } as RunFacts, new Map(), [reading], rules).blindSpots;
  };
  expect(blindSpotsWith("the change stream was lost, so no table was judged: too many rows")).toHaveLength(1);
  expect(blindSpotsWith("PostgreSQL gave no change stream", false)).toEqual([]);
  const watchedTables = { blindSpots: blindSpotsWith("the change stream was lost") };
  const withoutTheLine = { run: {}, scenarios: [], watchedTables } as unknown as RunHistory;
  expect(undecidedReasons(withoutTheLine)).toEqual([expect.stringContaining("`tables.watch: false`")]);
});

test("a write that could not be read prevents a pass, unless its table is ignored", () => {
  const unread = [{ table: "redis:voucher:*", command: "HSETEX" }];
  const omitted = unread.map(unreadWriteText);
  const reasonsWith = (...ignore: string[]) => {
    const tables = new Map([["calm", { rules: { ignore } }]]);
    return undecidedReasons({
      run: {},
      scenarios: [],
      tables,
      watchedTables: { gaps: { unread } },
    } as unknown as RunHistory);
  };
  expect([reasonsWith("orders"), reasonsWith("redis:voucher:*")]).toEqual([omitted, []]);
});

test("a time that is noted later does not stand for the operation", () => {
  const state = { kind: "state", states: {} } as const;
  const [status, time] = [
    { ...state, column: "status" },
    { ...state, column: "notified_at" },
  ];
  const footprint = [
    learned("seats", ["in-response"], status),
    learned("seats", ["in-response", "stamp"], { ...time, transactions: [1] }),
  ];
  expect(judged(crashed(), footprint, [rows("seats", 1, status)]).failed).toEqual([]);
  expect(judged(crashed(), footprint, [rows("seats", 2, status)]).failed).toEqual(["at-most-one-effect"]);
});

test("a success that has only the row of a failure is lost, and does not make such rows effects", () => {
  const sketch = crashed();
  for (const operation of ["b", "c"]) {
    const other = { operation, key: KEY.replace("01", `0${operation}`) };
    sketch.attempt(other, 4, 5, lost).attempt(other, 6, 7);
  }
  const written = [
    { references: ["op"], writes: [rows("orders", 1, { states: { failed: 1 } })] },
    { references: ["b", "c"], writes: [rows("orders", 2, { states: { usual: 1, failed: 1 } })] },
  ];
  expect(judged(sketch, [ORDERS], [], { written }).failed).toEqual(["acknowledged-effect-exists"]);
});

test("a write that every operation of the run lacks is lost, or a question, until `sometimes` names it", () => {
  const rules = { count: [], sometimes: ["fees"], ignore: [], queried: [], records: [] };
  const withFees = (traits: readonly Trait[], writes: readonly Write[], more = {}) =>
    judged(
      retried(),
      [ORDERS, learned("fees", traits, { transactions: traits.length > 0 ? [0] : [1] })],
      [rows("orders"), ...writes],
      more,
    );
  expect(withFees(["amount"], []).failed).toEqual(["totals-count-once"]);
  expect(withFees([], [])).toMatchObject({ failed: [], warnings: ["tables.count: [fees]"] });
  expect(withFees(["amount"], [], { rules })).toMatchObject(CLEAN);
  expect(withFees([], [rows("fees", 2)], { rules }).failed).toEqual(["totals-count-once"]);
});

test("a guessed effect is only a question if an operation without a retry writes it again", () => {
  const footprint = [ORDERS, learned("edges", ["quantity"])];
  const writes = [rows("orders"), rows("edges", 3)];
  expect(judged(retried(), footprint, writes).failed).toEqual(["totals-count-once"]);
  const once = new HistorySketch().attempt({ key: KEY }, 0, 1);
  expect(judged(once, footprint, writes)).toMatchObject({ failed: [], warnings: ["tables.count: [edges]"] });
});

test("beside a row that `sometimes` names, a row in another state is no second one", () => {
  const rules = { count: [], sometimes: ["ledger"], ignore: [], queried: [], records: [] };
  const failedWith = (states: Record<string, number>) =>
    judged(retried(), [ORDERS, learned("ledger", [])], [rows("orders"), rows("ledger", 2, { states })], { rules })
      .failed;
  expect(failedWith({ usual: 1, bonus: 1 })).toEqual([]);
  expect(failedWith({ usual: 2 })).toEqual(["totals-count-once"]);
});

test("the proof plants at each table by itself, and says what the file excuses", () => {
  const rules = { count: [], ignore: ["audit"], queried: [], records: [] };
  const apart = { transactions: [1] };
  const footprint = [ORDERS, learned("notes", [], apart), learned("fees", ["amount"]), learned("audit", [], apart)];
  const writes = footprint.map(({ table }) => rows(table));
  const run = recorded(retried(), footprint, writes, { rules });
  const { proof = [] } = provedRun(run);
  expect(proof.map(({ name, second, missing }) => [name, second, missing])).toEqual([
    ["orders", "fails", "fails"],
    ["notes", "asks", "asks"],
    ["fees", "fails", "fails"],
    ["audit", "excused", "excused"],
  ]);
});

function added(table: string, net: number, commits = 1, more: Partial<Write> = {}): Write {
  return { table, column: "value", kind: "sum", net, commits, ...more };
}

const BALANCE: Learned = { ...added("redis:balance:*", 50), traits: ["amount"], transactions: [1] };

test("a balance in Redis is an effect, also after the insert of its first write", () => {
  const writes = [rows("orders"), added("redis:balance:*", 50), rows("redis:balance:*")];
  expect(judged(retried(), [ORDERS, BALANCE], writes)).toMatchObject(CLEAN);
  const twice = [rows("orders"), added("redis:balance:*", 100, 2)];
  expect(judged(crashed(), [ORDERS, BALANCE], twice).failed).toEqual(["totals-count-once"]);
});

test("a write that Redis has lost may be made again", () => {
  const sketch = new HistorySketch().attempt({ key: KEY }, 0, 1).fault("store-restarts", {}, 2, 3);
  const twice = [rows("orders"), added("redis:balance:*", 100, 2)];
  expect(judged(sketch.attempt({ key: KEY }, 4, 5), [ORDERS, BALANCE], twice)).toMatchObject(CLEAN);
});

test("a job in Redis raises no question if the run sees its work", () => {
  const queued = (net: number) => rows("redis:bull:mail:*", 0, { commits: net, deleted: net, states: {} });
  const job = learned("redis:bull:mail:*", [], { ...queued(1), transactions: [1] });
  const work = learned("ledger", ["late", "amount"], { transactions: [2] });
  expect(judged(retried(), [ORDERS, job], [rows("orders"), queued(2)]).warnings).toHaveLength(1);
  const after = (net: number) =>
    judged(retried(), [ORDERS, job, work], [rows("orders"), queued(2), rows("ledger", net)]);
  expect(after(1)).toMatchObject(CLEAN);
  expect(after(2).failed).toEqual(["totals-count-once"]);
});

test("a key of Redis beside a row is no proof: it is a cache if it expires, and else a question", () => {
  const copy = learned("redis:order:*", ["in-response"], { transactions: [1] });
  expect(judged(crashed(), [ORDERS, { ...copy, isTemporary: true }], [rows("orders")])).toMatchObject(CLEAN);
  expect(judged(crashed(), [ORDERS, copy], [rows("orders")])).toMatchObject({
    failed: [],
    warnings: ['tables.count: ["redis:order:*"]'],
  });
  expect(judged(retried(), [copy], [rows("redis:order:*", 2)]).failed).toEqual(["at-most-one-effect"]);
});

test("a count that expires is a rate limit if every attempt adds to it, and else a question", () => {
  const count: Learned = { ...added("redis:used:*", 1), isTemporary: true, traits: [], transactions: [1] };
  const twice = [rows("orders"), added("redis:used:*", 2, 2, { isTemporary: true })];
  expect(judged(crashed(), [ORDERS, { ...count, isPerAttempt: true }], twice)).toMatchObject(CLEAN);
  expect(judged(crashed(), [ORDERS, count], twice)).toMatchObject({
    failed: [],
    warnings: ['tables.count: ["redis:used:*.value"]'],
  });
});

const CREDIT = { table: "wallets", column: "balance", kind: "sum", net: 100, commits: 1 } as const;

test("the insert of an upsert is the first step of its sum", () => {
  const footprint = [ORDERS, learned("wallets", ["amount"], { ...CREDIT, states: {} })];
  const first = [rows("orders"), rows("wallets"), CREDIT];
  expect(judged(retried(), footprint, first)).toMatchObject(CLEAN);
  expect(judged(retried(), footprint, first.with(2, { ...CREDIT, net: 200, commits: 2 })).failed).not.toEqual([]);
  expect(judged(retried(), footprint, first.with(1, rows("wallets", 2))).warnings).toEqual(["tables.count: [wallets]"]);
});

test("a run that asks about a likely effect asks about no key record, and has that as its only reason", () => {
  const footprint = [learned("events", ["key"]), learned("wallets", [], { ...CREDIT, states: {}, transactions: [1] })];
  const given = recorded(retried(), footprint, [rows("events"), CREDIT]);
  const run = given.run && { ...given.run, undecided: "inconclusive" as const };
  const { history } = judge({ ...given, run }, invariants);
  expect(history.watchedTables?.warnings.map(({ name }) => name)).toEqual(["wallets.balance"]);
  expect(undecidedReasons(history)).toEqual([expect.stringContaining("whether writes to wallets.balance are effects")]);
});

test("a value that only the very first operation changes raises no question, and is no background work", () => {
  const paid: Write = { table: "users", column: "paid", kind: "state", net: 1, commits: 1, states: { yes: 1 } };
  const next = { operation: "next", reference: "next", key: KEY.replace("3f", "4f") };
  const rolesAfter = (ofFirst: Write[], ofNext: Write[], untiedAtMs: number[] = []) => {
    const written = [
      { references: ["op"], writes: [rows("orders"), ...ofFirst] },
      { references: ["next"], writes: [rows("orders"), ...ofNext] },
    ];
    const untied = untiedAtMs.map((ms) => ({ writes: [paid], spans: [{ from: ms * 1000, until: ms * 1000 }] }));
    const history = recorded(retried().attempt(next, 10, 11), [ORDERS], [], { written, untied });
    return judge(history, invariants).history.watchedTables?.footprints.map(({ role }) => role);
  };
  expect([rolesAfter([paid], []), rolesAfter([], [], [0.5])]).toEqual([["effect"], ["effect"]]);
  for (const roles of [rolesAfter([], [paid]), rolesAfter([{ ...paid, commits: 2 }], [])])
    expect(roles).toEqual(["effect", "unclear"]);
  expect(rolesAfter([], [], [7])).toEqual(["effect", "background"]);
});

test("a table that has the marker already needs no field for it", () => {
  const { watchedTables } = judge(recorded(retried(), [learned("jobs", ["key"])], [rows("jobs")]), invariants).history;
  expect(watchedTables?.omitted.join()).toMatch(/each operation writes jobs, .* name that table in tables.count$/);
});

/** The job of `op` was accepted, and then its worker was killed. Only tables show effects. */
function afterKilledJob(ending: Job["ending"], writes: readonly Write[], more: Partial<RunFacts> = {}) {
  const sketch = new HistorySketch().attempt({ key: KEY }, 0, 1).fault("kill-worker", { operation: "op" }, 2, 3);
  const attempts = sketch.build().attempts.map(({ attempt }) => attempt.id);
  const job: Event = {
    type: "job",
    at: 0,
    scenario: SCENARIO,
    job: { path: "/jobs/1", attempts, ending, got: "404", askedUntil: 9_000 },
  };
  const history = recorded(sketch, [ORDERS], writes, {}, [job]);
  const create = history.run?.endpoints["create"];
  if (history.run === null || create === undefined) throw new Error("a sketch has this operation");
  const run: RunFacts = { ...history.run, endpoints: { create: { ...create, hasQueue: true } }, ...more };
  const scenarios = history.scenarios.map((one) => extended(one, { run }));
  const report = reportOf(judge({ ...history, run, scenarios }, invariants));
  const { state, questions } = report.summary?.lost ?? {};
  return { state, questions, isUnknown: report.scenarios.some(({ reasons }) => reasons.join().includes("is unknown")) };
}

test("a job that is gone without its effect is missing work, and an unknown job takes the tick away", () => {
  const questions = ["work after the response"];
  expect(afterKilledJob("gone", [])).toEqual({ state: "inconclusive", questions, isUnknown: false });
  expect(afterKilledJob("gone", [], { comesBackMs: 0 })).toEqual({ state: "broken", questions: [], isUnknown: false });
  expect(afterKilledJob("gone", [rows("orders")])).toEqual({ state: "held", questions: [], isUnknown: false });
  expect(afterKilledJob("unknown", [])).toMatchObject({ isUnknown: true, state: expect.not.stringMatching(/held/) });
});

test("a status that also means `already done` is no success for an invalid request", () => {
  const failedAfter = (kind: "invalid" | "original"): readonly string[] => {
    const history = recorded(
      new HistorySketch().attempt({ key: KEY, payload: { kind } }, 0, 1, answer(400)),
      [ORDERS],
      [],
    );
    const scenarios = history.scenarios.map((one) =>
      extended(one, { contract: { ...one.contract, replay: { ...one.contract.replay, statuses: [400] } } }),
    );
    return judge({ ...history, scenarios }, invariants).invariants.flatMap(({ invariant: { id }, result }) =>
      result === "fail" && HARM.includes(id) ? id : [],
    );
  };
  expect([failedAfter("invalid"), failedAfter("original")]).toEqual([[], ["acknowledged-effect-exists"]]);
});

test.each([
  [["with-key", "quantity", "amount"], false],
  [["with-key", "marker", "in-response"], true],
] as const)(
  "rows with the traits %j that name neither of two operations with one key are lost: %s",
  (traits, isLost) => {
    const other = { key: KEY, operation: "other", payload: { kind: "changed", field: "/amount" } } as const;
    const sketch = new HistorySketch().attempt({ key: KEY }, 0, 1).attempt(other, 2, 3, answer(422));
    const rules = { count: ["entries"], ignore: [], queried: [], records: [] };
    const found = judge(recorded(sketch, [learned("entries", traits)], [], { rules }), invariants);
    const harms = found.invariants.flatMap(({ violations }) => violations.map(({ violation }) => violation.harm));
    expect(harms.includes("lost")).toBe(isLost);
  },
);

test("if two payloads race for one key, the amount of either is right, but only once", () => {
  const footprint = [ORDERS, { ...BALANCE, table: "balances", traits: ["amount", "named", "late"] } as const];
  const rules = { count: ["balances.value"], ignore: [], queried: [], records: [] };
  const failedWith = (net: number, commits: number, fromMs = 1, outcome = answer(201)) => {
    const other = { key: KEY, operation: "other", reference: "other", payload: { kind: "other" } } as const;
    const sketch = new HistorySketch().attempt({ key: KEY }, 0, 5).attempt(other, fromMs, 9, outcome);
    return judged(sketch, footprint, [rows("orders"), added("balances", net, commits)], { rules }).failed;
  };
  expect(failedWith(51, 1)).not.toContain("totals-count-once");
  expect(failedWith(100, 1)).not.toContain("totals-count-once");
  expect(failedWith(101, 2)).toContain("totals-count-once");
  // A payload that was sent after the success, or was rejected, cannot be the one that took effect.
  expect(failedWith(51, 1, 6)).toContain("totals-count-once");
  expect(failedWith(51, 1, 1, answer(422))).toContain("totals-count-once");
});

test("where only the response names a row, the row of a duplicate that failed after its commit is a second one", () => {
  const failedWith = (traits: readonly Trait[]) => {
    const sketch = new HistorySketch().attempt({ key: KEY }, 0, 9).attempt({ key: KEY }, 1, 9, answer(409));
    const payment = rows("payments", 1, { amount: 50 });
    const untied = [{ writes: [payment], spans: [{ from: 3_000, until: 4_000 }] }];
    return judged(sketch, [learned("payments", traits, { amount: 50 })], [payment], { untied, setups: [] }).failed;
  };
  expect(failedWith(["quantity", "amount"])).toEqual(["at-most-one-effect"]);
  // A row of this operation would have its marker.
  expect(failedWith(["quantity", "amount", "marker"])).toEqual([]);
});
