import { describe, expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { PlainWrite } from "../../../model/run/plain-write.ts";
import { reportSchema } from "../../../report/report.ts";
import { toldCauses } from "../../../report/reporters/failures/told-causes.ts";
import { htmlReport } from "../../../report/reporters/html/report-page.tsx";
import { junitReport } from "../../../report/reporters/junit.ts";
import { markdownReport } from "../../../report/reporters/markdown/markdown.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import { excerptsOf } from "../failures/make-excerpt.ts";

interface Setting {
  readonly writes?: readonly PlainWrite[];
  readonly scenario?: string;
  readonly facts?: object;
}

function judged(sketch: HistorySketch, { writes = [], scenario = SCENARIO, facts }: Setting = {}) {
  const events: Event[] = JSON.parse(JSON.stringify(sketch.events()).replaceAll(`"${SCENARIO}"`, `"${scenario}"`));
  for (const event of events) if (event.type === "run") Object.assign(event.run.endpoints["create"] ?? {}, { writes });
  for (const event of events) if (event.type === "run") Object.assign(event.run, facts);
  const judgement = judge(historyOf(events), invariants);
  const report = reportSchema.parse(reportOf(judgement));
  return { report, excerpts: excerptsOf(judgement, report), leads: toldCauses(report).map(({ lead }) => lead) };
}

/** The repair of the first cause. */
function repairOf(sketch: HistorySketch, setting?: Setting): string {
  const [cause] = judged(sketch, setting).report.causes ?? [];
  return cause === undefined ? "no failure" : (cause.repair ?? "no diagnosis");
}

const created = (id: number) => answer(201, { id: String(id) });
const rows = (count: number, of = "op") =>
  Array.from({ length: count }, (_, index) => effect(of, { id: `${index + 1}` }));

/** Requests one after the other, each with its replica and the id in its response. */
function inTurn(replicas: readonly number[], ids: readonly number[]): HistorySketch {
  const sketch = new HistorySketch();
  for (const [index, replica] of replicas.entries())
    sketch.attempt({ replica }, index * 30, index * 30 + 20, created(ids[index] ?? 0));
  return sketch.books(rows(new Set(ids).size));
}

describe("a retry that executes again", () => {
  test.each([
    ["share-keys", [0, 1, 0, 1], [1, 2, 1, 2]],
    ["recognise-retries", [0, 1, 0], [1, 2, 3]],
    ["recognise-retries", [0, 0], [1, 2]],
    ["keep-keys-longer", [0, 0, 0], [1, 1, 2]],
    ["no diagnosis", [0, 1], [1, 2]],
    ["no diagnosis", [0, 1, 0, 1], [1, 2, 2, 2]],
  ])("gets %s if the replicas %j respond with the ids %j", (repair, replicas, ids) => {
    expect(repairOf(inTurn(replicas, ids))).toBe(repair);
  });

  test.each([
    ["recognise-retries", false],
    ["count-once", true],
  ])("and adds to a total gets %s if a write has the key: %s", (repair, hasKey) => {
    const sketch = inTurn([0, 0], [1, 2])
      .books(rows(1))
      .totals({ quantity: "1" }, [effect("op", { quantity: "2" })]);
    expect(repairOf(sketch, { writes: [{ text: "insert into items", commit: 1, hasKey, isEffect: true }] })).toBe(
      repair,
    );
  });

  test.each(["store-evicts", "kill-replica"])("needs durable keys after %s", (fault) => {
    expect(repairOf(inTurn([0, 0], [1, 2]).fault(fault, {}, 22, 25))).toBe("durable-keys");
  });

  test("is blamed on its credential only if another retry is replayed", () => {
    const setting = { scenario: "other-credential" };
    const other = { operation: "other", key: "other" };
    const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).attempt({ credential: 0 }, 30, 50, created(2));
    expect(repairOf(sketch.books(rows(2)), setting)).toBe("no diagnosis");
    sketch.attempt(other, 100, 110, created(1)).attempt({ ...other, credential: 0 }, 120, 130, created(1));
    expect(repairOf(sketch.books([...rows(2), ...rows(1, "other")]), setting)).toBe("scope-by-account");
  });
});

describe("one transaction", () => {
  const claim = { text: "insert into keys values (?)", commit: 1, hasKey: true, isEffect: false };
  const order = { text: "insert into orders values (?)", commit: 2, hasKey: false, isEffect: true };
  const completedIn = (commit: number): Setting => ({
    writes: [claim, order, { text: "update keys set done = ? where id = ?", commit, hasKey: false, isEffect: false }],
  });
  const failed = () =>
    new HistorySketch()
      .fault("throw", { operation: "op" }, 5, 21)
      .attempt({}, 0, 20, answer(500))
      .attempt({}, 30, 50, created(2));

  test("is advised if key and effect commit separately", () => {
    expect(repairOf(failed().books(rows(2)), completedIn(3))).toBe("commit-key-with-effect");
    expect(repairOf(failed().books([]), { writes: [claim, order] })).toBe("commit-key-with-effect");
  });

  test.each([completedIn(2), {}])("is not advised to a service that has one, or may have one", (setting) => {
    expect(repairOf(failed().books(rows(2)), setting)).toBe("find-earlier-effect");
    expect(repairOf(failed().books([]), setting)).toBe("resume-after-failure");
  });

  test("is not advised if one request made both effects", () => {
    const sketch = new HistorySketch().fault("sessions-ended", {}, 5, 10).attempt({}, 0, 20, created(2));
    expect(repairOf(sketch.books(rows(2)), completedIn(3))).toBe("find-earlier-effect");
    expect(repairOf(sketch.attempt({}, 30, 50, created(2)))).toBe("find-earlier-effect");
  });

  test("is not advised if only the client hung up", () => {
    const sketch = new HistorySketch()
      .attempt({}, 0, 20, { kind: "indeterminate", reason: "aborted" })
      .attempt({}, 30, 50, created(2));
    expect(repairOf(sketch.books(rows(2)), completedIn(3))).toBe("survive-disconnect");
  });

  test("is not advised if a refused batch left an item", () => {
    const sketch = new HistorySketch()
      .attempt({ payload: { kind: "invalid" } }, 0, 20, answer(400))
      .attempt({}, 30, 50, created(2));
    expect(repairOf(sketch.books(rows(2)), completedIn(3))).toBe("no diagnosis");
  });
});

test("a refused key is blamed on its spelling only if the refusal is about keys", () => {
  const refused = (key: string, code: string): string | undefined => {
    const sketch = new HistorySketch()
      .attempt({ key: "order-abc", operation: "one" }, 0, 20, created(1))
      .attempt({ key, operation: "two" }, 30, 50, answer(422, { code }));
    return judged(sketch.books(rows(1, "one"), { records: [{ key: "order-abc", state: "completed" }] })).leads[0]
      ?.advice?.id;
  };
  expect(refused("order-ABC", "key-reused")).toBe("case-sensitive-keys");
  expect(refused("order-abc:response", "key-reused")).toBe("separate-key-suffixes");
  expect(refused("order-ABC", "insufficient-funds")).toBeUndefined();
  expect(refused("unlike", "key-reused")).toBeUndefined();
});

test("a duplicate that is refused for its funds needs the key checked first", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, created(1))
    .attempt({}, 1, 21, answer(422, { code: "insufficient-funds" }));
  expect(repairOf(sketch.books(rows(1), { records: [{ key: "key", state: "completed" }] }))).toBe(
    "key-before-business-rules",
  );
});

test("an event that a second endpoint skips needs an inbox for each endpoint", () => {
  const sketch = new HistorySketch()
    .receiver()
    .attempt({}, 0, 20)
    .attempt({ endpoint: "refund", operation: "two" }, 30, 50);
  expect(repairOf(sketch.books(rows(1)))).toBe("scope-by-endpoint");
});

test("a key that never resolves gets a repair only with the fault or the marker that explains it", () => {
  const stuck = (first: typeof lost, last: typeof lost) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({ persistent: true }, 0, 20, first)
      .attempt({ persistent: true }, 5_000, 5_020, last)
      .attempt({ persistent: true }, 30_000, 30_020, last)
      .books([]);
  expect(repairOf(stuck(answer(500), answer(500)))).toBe("no diagnosis");
  expect(repairOf(stuck(answer(500), answer(500, {}, { "idempotency-replayed": "true" })))).toBe(
    "do-not-replay-failures",
  );
  expect(repairOf(stuck(answer(409), answer(409)))).toBe("no diagnosis");
  expect(repairOf(stuck(lost, answer(409)).fault("kill-replica", { replica: 0 }, 10, 30))).toBe("expire-claims");
});

test("defects with different repairs are different causes, the common one first, however rarely it was seen", () => {
  const evicted = Array.from({ length: 12 }, (_, index) => `evicted-${index}`);
  const sketch = new HistorySketch().fault("store-evicts", {}, 22, 25);
  for (const key of evicted) sketch.attempt({ key, operation: key }, 0, 20, created(1));
  for (const key of evicted) sketch.attempt({ key, operation: key }, 30, 50, created(2));
  for (const [key, fault, at] of [
    ["killed", "kill-replica", 100],
    ["failed", "throw", 200],
  ] as const) {
    sketch.fault(fault, { operation: key, replica: 0 }, at + 5, at + 21);
    sketch
      .attempt({ key, operation: key }, at, at + 20, lost)
      .attempt({ key, operation: key }, at + 30, at + 50, created(2));
  }
  const { leads } = judged(sketch.books([...evicted, "killed", "failed"].flatMap((key) => rows(2, key))));
  expect(leads.map(({ advice, trigger }) => [advice?.id, trigger])).toEqual([
    ["find-earlier-effect", "error"],
    ["durable-keys", "store-loss"],
  ]);
});

test("every format shows the two attempts of a burst that took effect, the repair, and its facts", () => {
  const sketch = new HistorySketch();
  for (let at = 0; at < 8; at += 1) sketch.attempt({}, at, 20, answer(409, {}, { "retry-after": "1" }));
  const { report, excerpts, leads } = judged(
    sketch.attempt({}, 8, 30, created(1)).attempt({}, 9, 31, created(2)).books(rows(2)),
  );
  expect(leads[0]?.witnesses.map(({ id }) => id)).toEqual(["a9", "a10"]);
  expect(excerpts[0]?.requests.map(({ id }) => id)).toEqual(["a9", "a10"]);
  for (const text of [htmlReport(report, excerpts), markdownReport(report), junitReport(report)]) {
    expect(text).toContain("let only one of several concurrent duplicates do the work");
    expect(text).toContain("were in flight together, on replica 0.");
  }
});

test("without a diagnosis, the page describes what happened and suggests no repair", () => {
  const { report, excerpts } = judged(inTurn([0, 1], [1, 2]));
  const page = htmlReport(report, excerpts);
  expect(page).toContain("After 2 requests, there are 2 orders in the stored data");
  expect(page).toContain("No diagnosis");
  expect(page).not.toContain("Repair:");
});

test("a race that outlasted the lease is not blamed on a missing claim if the run proves a missing fence", () => {
  const stalled = { key: "stalled", operation: "stalled" };
  const raced = (ms: number) =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({}, 0, ms, created(1))
      .attempt({}, 1, ms, created(2))
      .paused(0, 410, 700)
      .attempt(stalled, 400, 750, created(1))
      .attempt({ ...stalled, replica: 1 }, 600, 620, created(2))
      .books([...rows(2), ...rows(2, "stalled")]);
  expect(repairOf(raced(20))).toBe("atomic-claim");
  expect(repairOf(raced(300))).toBe("fence-stalled-work");
});

test("a disconnect is not blamed where plain retries execute again too", () => {
  const gone = { key: "gone", operation: "gone" };
  const sketch = inTurn([0, 1], [1, 2])
    .attempt(gone, 100, 110, { kind: "indeterminate", reason: "aborted" })
    .attempt(gone, 120, 130, created(2));
  const { leads } = judged(sketch.books([...rows(2), ...rows(2, "gone")]));
  expect(leads.map(({ advice, trigger }) => [advice, trigger])).toEqual([[undefined, "plain"]]);
});

describe("a request without a retry, and a fault in its work", () => {
  test.each([
    ["enqueue-with-commit", "slow-commit", "op", 0],
    ["finish-job-last", "kill-worker", "op", 0],
    ["make-job-repeatable", "kill-worker", "op", 2],
    ["claim-job-once", "slow-worker", "op", 2],
    ["find-earlier-effect", "kill-worker", "another", 2],
  ])("%s after %s for %s, with %i effects", (repair, fault, operation, effects) => {
    const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).fault(fault, { operation }, 30, 40);
    expect(repairOf(sketch.books(rows(effects)))).toBe(repair);
  });

  test("a lost job says how long the run waited for it", () => {
    const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).fault("kill-worker", { operation: "op" }, 30, 40);
    const [lead] = judged(sketch.books(rows(0)), { facts: { comesBackMs: 30_000 } }).leads;
    expect(lead?.advice?.facts.at(-1)).toContain("waited for work.comesBackMs: 30000");
  });

  test.each([
    [30, "store-loss"],
    [200, "plain"],
  ])("a job that calls again at 100 ms, with a failover at %i ms, has the trigger %s", (ms, trigger) => {
    const tie = { reference: "op", endpoint: "create", by: "name" } as const;
    const route = { dependency: "sms", route: "POST /messages", noun: "call" };
    const calls = [50, 100].map((at) => ({ ...route, at: at * 1000, key: `k${at}`, result: "executed", tie }) as const);
    const footprints = { create: [{ ...route, count: 1, isAwaited: false, isNamed: true }] };
    const outbound = { calls, footprints, uncertain: [], called: ["sms"], refusedHosts: [] };
    const sketch = new HistorySketch()
      .attempt({}, 0, 20, created(1))
      .fault("store-fails-over", {}, ms, ms + 30)
      .books(rows(1))
      .event({ type: "calls", at: 0, stage: "calm", outbound });
    const facts = { dependencies: { sms: { honoursKeys: true, atMostOnce: false } } };
    expect(judged(sketch, { facts }).leads.map((lead) => lead.trigger)).toEqual([trigger]);
  });

  test.each([
    [35, true],
    [10, false],
  ])("a read that fails at %i ms is that of a job: %s", (ms, isOfJob) => {
    const tie = { reference: "op", endpoint: "create", by: "name" } as const;
    const route = { dependency: "dns", route: "GET /records", noun: "read", key: null };
    const calls = [{ ...route, at: ms * 1000, result: "read", cut: "before", tie } as const];
    const outbound = { calls, footprints: {}, uncertain: [], called: ["dns"], refusedHosts: [] };
    const sketch = new HistorySketch()
      .attempt({}, 0, 20, created(1))
      .fault("processor", { operation: "op" }, 0, 40)
      .books(rows(0))
      .event({ type: "calls", at: 0, stage: "calm", outbound });
    const facts = { dependencies: { dns: { honoursKeys: false, atMostOnce: false } } };
    expect(repairOf(sketch, { facts }) === "finish-job-last").toBe(isOfJob);
  });
});

test.each([
  ["ask-the-provider", ["charged", "charged"]],
  ["no diagnosis", ["charged", "mismatch"]],
] as const)("%s follows from the calls %j", (repair, results) => {
  const sketch = new HistorySketch()
    .fault("throw", { operation: "op" }, 5, 21)
    .attempt({ endpoint: "charge" }, 0, 20, answer(500))
    .attempt({ endpoint: "charge" }, 30, 50, results[1] === "mismatch" ? answer(402) : created(1))
    .account(results.map((result) => ({ result })));
  expect(repairOf(sketch.books(rows(results[1] === "mismatch" ? 0 : 1)))).toBe(repair);
});

test.each([
  ["read-unsent-events", "another"],
  ["enqueue-with-commit", "a1"],
])("%s follows if a worker takes the job of %s during a slow commit", (repair, whose) => {
  const sketch = new HistorySketch().attempt({}, 0, 20, created(1));
  const call = {
    type: "call",
    dependency: "warehouse",
    route: "POST /",
    noun: "call",
    key: null,
    result: "took-effect",
  };
  const steps = [{ ...call, at: 10_000, endedAt: 11_000, worker: "relay", names: [whose] }];
  const trace = {
    type: "trace",
    at: 0,
    scenario: SCENARIO,
    trace: { steps, isCut: false, hasStatements: true, logs: [] },
  };
  sketch.fault("slow-commit", { operation: "op" }, 5, 15).event(trace as Event);
  expect(repairOf(sketch.books([]))).toBe(repair);
});

test("a service that refuses every retry of a success because of its key is told to replay", () => {
  const refusal = answer(409, { error: "a request with this idempotency key was already received" });
  const sketch = new HistorySketch().attempt({}, 0, 20, created(1)).attempt({}, 30, 50, refusal);
  expect(repairOf(sketch.books(rows(1)))).toBe("replay-first-response");
});

test("a request without a key that executes breaks a promise of the contract", () => {
  expect(repairOf(new HistorySketch().attempt({ key: null }, 0, 20, created(1)).books(rows(1)))).toBe(
    "keep-the-promise",
  );
});

test("server errors are a cause of their own beside replays with another body", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, created(1))
    .attempt({}, 1, 21, answer(500))
    .attempt({}, 30, 50, answer(201, { message: "already processed" }));
  expect(judged(sketch.books(rows(1))).leads.map(({ invariant }) => invariant)).toEqual([
    "replay-is-identical",
    "duplicates-cause-no-server-error",
  ]);
});

test("server errors are a cause of their own beside the replay of another payload", () => {
  const other = { payload: { kind: "other" } } as const;
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, created(1))
    .attempt({}, 1, 21, answer(500))
    .attempt(other, 30, 50, created(1));
  expect(judged(sketch.books(rows(1))).leads.map(({ invariant }) => invariant)).toContain(
    "duplicates-cause-no-server-error",
  );
});

describe("another payload that gets a success", () => {
  const other = (replica: number) => ({ payload: { kind: "other" }, replica }) as const;
  const ORDER = { text: "insert into orders values (?)", commit: 1, hasKey: false, isEffect: true };
  const accepted = (replica: number) =>
    new HistorySketch().attempt({}, 0, 20, created(1)).attempt(other(replica), 30, 50, created(2));

  test("is blamed on the comparison only if it failed on the replica that has the key", () => {
    expect(repairOf(accepted(0).books(rows(2)))).toBe("compare-payloads");
    expect(repairOf(accepted(1).books(rows(2)))).toBe("no diagnosis");
  });

  test("is blamed on keys in memory if each replica executes a retry once, and no write has the key", () => {
    const sketch = accepted(1);
    for (const [index, replica] of [0, 1, 0].entries())
      sketch.attempt(
        { key: "plain", operation: "plain", replica },
        100 + index * 30,
        120 + index * 30,
        created(3 + replica),
      );
    const { leads } = judged(sketch.books([...rows(2), ...rows(2, "plain")]), { writes: [ORDER] });
    expect(leads.map(({ advice }) => [advice?.id, advice?.text])).toEqual([
      ["share-keys", expect.stringContaining("in the memory of one replica")],
    ]);
  });
});

test("a key that always gets a 500 is blamed on its form only if keys of another form succeed", () => {
  const uuid = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01";
  const factFor = (accepted: string, key: string) => {
    const sketch = new HistorySketch()
      .attempt({ key: accepted, operation: "fine" }, 0, 20, created(1))
      .attempt({ key }, 30, 50, answer(500));
    return judged(sketch.books(rows(1, "fine"))).leads[0]?.advice?.facts[0];
  };
  expect(factFor("short", "x".repeat(64))).toContain("has 64 characters. The longest key that succeeded has 5.");
  expect(factFor(uuid, "short")).toContain("is not a UUID");
  expect(factFor("x".repeat(64), "short")).toBeUndefined();
  expect(factFor("short", uuid)).toBeUndefined();
});

test.each([
  ["redis", true],
  ["postgres", false],
])("a key in %s must first move to the database of the effect: %s", (database, mustMove) => {
  const writes = [
    { text: "insert into orders values (?)", commit: 1, hasKey: false, isEffect: true, database: "postgres" },
    { text: "set key", commit: 2, hasKey: true, isEffect: false, database },
  ];
  const sketch = new HistorySketch()
    .fault("throw", { operation: "op" }, 5, 21)
    .attempt({}, 0, 20, answer(500))
    .attempt({}, 30, 50, created(2));
  const advice = judged(sketch.books(rows(2)), { writes }).leads[0]?.advice;
  expect(advice?.id).toBe("commit-key-with-effect");
  expect(advice?.text.includes("The key is in Redis and the effect in postgres")).toBe(mustMove);
});
