import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, effect, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Trace, TracedCall, TracedStatement, TracedStep } from "../../../model/run/trace.ts";
import { takesLock } from "../../../model/text/sql.ts";
import { faultWords } from "../../../report/failures/fault-words.ts";
import type { ReportedViolation } from "../../../report/report.ts";
import { traceLines } from "../../../report/reporters/failures/trace-text.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import { operationTrace } from "./operation-trace.ts";

/** Builds a statement at the time `ms`. By default it runs in its own transaction, on replica 0. */
function sql(ms: number, text: string, result: string, more: Partial<TracedStatement> = {}): TracedStatement {
  const [, written] = /^(?:insert (?:ignore )?into|update|delete from) (\w+)/.exec(text) ?? [];
  const [, read] = /from (\w+)/.exec(text) ?? [];
  const kind = text === "begin" || text === "commit" || text === "rollback" ? text : written ? "write" : "read";
  const tables = { reads: read ? [read] : [], writes: written ? [written] : [] };
  const place = { at: ms * 1000, endedAt: ms * 1000 + 100, replica: 0, connection: 1, transaction: ms };
  return { type: "statement", ...place, names: [], text, kind, ...tables, result, ...more };
}

function call(ms: number, more: Partial<TracedCall>): TracedCall {
  const what = { dependency: "bank", route: "POST /pay", noun: "charge", key: "k", result: "executed" } as const;
  return { type: "call", at: ms * 1000, endedAt: ms * 1000, replica: 0, names: [], ...what, ...more };
}

function withSteps(
  sketch: HistorySketch,
  steps: readonly TracedStep[],
  isCut = false,
  more: Partial<Trace> = {},
): HistorySketch {
  return sketch.event({
    type: "trace",
    at: 0,
    scenario: SCENARIO,
    trace: { steps, isCut, hasStatements: true, logs: [], ...more },
  });
}

/** The trace of the first cause, without its indentation. */
function linesOf(sketch: HistorySketch, clean?: readonly TracedStep[]): string {
  const judgement = judge(historyOf(sketch.events()), invariants);
  const report = reportOf(judgement);
  const lead = report.invariants
    .flatMap((one) => one.violations)
    .find(({ id }) => id === report.causes?.[0]?.violation);
  const trials = clean ? [withSteps(new HistorySketch().attempt({}, 0, 20), clean).build()] : [];
  const trace = lead && operationTrace(sketch.build(), lead, { letters: {}, trials });
  if (!trace) throw new Error("the sketch has no failure");
  return traceLines(trace)
    .map((line) => line.trim().replace(/ +/g, " "))
    .join("\n");
}

const INSERT = "insert into orders (id) values ($1)";
const LOOK = "select ? from keys where key = $1";
const twice = (replica: number, from: number): HistorySketch =>
  new HistorySketch()
    .attempt({}, 0, 20)
    .attempt({ replica }, from, from + 20)
    .books([effect("op"), effect("op")]);
const missing = (): HistorySketch => new HistorySketch().attempt({}, 0, 20).books([]);

test("a race shows the read that came too early, and marks the second write of the effect and not of the log", () => {
  const other = { replica: 1, connection: 2 };
  const lines = linesOf(
    withSteps(twice(1, 1), [
      sql(2, LOOK, "SELECT 0"),
      sql(3, LOOK, "SELECT 0", other),
      sql(4, INSERT, "INSERT 0 1"),
      sql(5, "insert into audit (id) values ($1)", "INSERT 0 1"),
      sql(6, "insert into keys (key) values ($1)", "INSERT 0 1"),
      sql(7, INSERT, "INSERT 0 1", other),
      sql(8, "insert into audit (id) values ($1)", "INSERT 0 1", other),
    ]),
  );
  expect(lines).toContain(`4 A2 ${LOOK} → no row\n^ finds nothing: A1 writes there only in step 7`);
  expect(lines).toContain(`✗ 8 A2 ${INSERT} → 1 row\n^ written a second time: step 5 did the same`);
  expect(lines.match(/✗/g)).toHaveLength(1);
});

test("the steps of two requests that overlap in one replica are given to neither", () => {
  const lines = linesOf(
    withSteps(twice(0, 1), [sql(4, INSERT, "INSERT 0 1"), sql(5, INSERT, "INSERT 0 1", { connection: 2 })]),
  );
  expect(lines).toContain("3 A1 or A2 connection 1: insert");
  expect(lines).toContain("✗ 4 A1 or A2 connection 2: insert");
});

test.each([
  ["rolled back", [sql(3, "rollback", "ROLLBACK", { transaction: 2 })]],
  ["undone by a commit after an error", [sql(3, "commit", "ROLLBACK", { transaction: 2 })]],
  [
    "returned to a savepoint",
    [
      sql(3, "rollback to a", "ROLLBACK", { transaction: 2, staysOpen: true }),
      sql(4, "commit", "COMMIT", { transaction: 2 }),
    ],
  ],
  ["without a result of its commit", [sql(3, "commit", "", { transaction: 2, endedAt: null })]],
])("a write that is %s is not called a first effect", (_, end) => {
  const steps = [sql(2, INSERT, "INSERT 0 1", { staysOpen: true }), ...end, sql(35, INSERT, "INSERT 0 1")];
  expect(linesOf(withSteps(twice(0, 30), steps))).not.toContain("✗");
});

test("without a clean request, a wrong total does not mark two writes to a table that it does not name", () => {
  const sketch = twice(0, 30)
    .books([effect("op")])
    .totals({ quantity: "1" }, [effect("op", { quantity: "2" })]);
  const lines = linesOf(withSteps(sketch, [sql(2, INSERT, "INSERT 0 1"), sql(3, INSERT, "INSERT 0 1")]));
  expect(lines).toContain(INSERT);
  expect(lines).not.toContain("written a second time");
});

test("a write that a clean request makes twice is marked only the third time", () => {
  const clean = [sql(2, INSERT, "INSERT 0 1"), sql(3, INSERT, "INSERT 0 1")];
  const lines = linesOf(withSteps(twice(0, 30), [...clean, sql(35, INSERT, "INSERT 0 1")]), clean);
  expect(lines.match(/✗ \d+ A\d/g)).toEqual(["✗ 6 A2"]);
});

test("a commit after the response belongs to its request, and both are marked if it fails", () => {
  const failed = sql(21, "commit", "error 53100: disk full", { transaction: 2, hasFailed: true });
  const lines = linesOf(withSteps(missing(), [sql(2, INSERT, "INSERT 0 1", { staysOpen: true }), failed]));
  expect(lines).toContain("✗ 3 A ← 201 {}\n^ the response leaves while its transaction is open");
  expect(lines).toContain("✗ 4 A commit → error 53100: disk full\n^ this undoes step 2");
});

test("a step of the clean request that never happens is shown as missing, unless the trace is cut", () => {
  const clean = [sql(2, LOOK, "SELECT 0"), sql(3, INSERT, "INSERT 0 1")];
  const steps = [sql(2, LOOK, "SELECT 1")];
  expect(linesOf(withSteps(missing(), steps), clean)).toContain(
    `✗ 4 missing ${INSERT}\n^ a clean request has this step`,
  );
  expect(linesOf(withSteps(missing(), steps), clean)).toContain(
    "→ 1 row\n^ unlike a first request, this finds a record",
  );
  expect(linesOf(withSteps(missing(), steps, true), clean)).not.toContain("4 missing");
});

test("a step of a worker, or one that a clean request makes after its response, is not given to a request in flight", () => {
  const late = (ms: number, more = {}) => sql(ms, INSERT, "INSERT 0 1", { names: ["a1", "a2"], ...more });
  const lines = linesOf(withSteps(twice(0, 30), [late(35), late(36, { worker: "mailer" })]), [
    sql(2, LOOK, "SELECT 0"),
    late(25),
  ]);
  expect(lines).toContain("4 replica 0 insert");
  expect(lines).toContain("✗ 5 mailer insert");
});

test("a request whose client has left may still be the one that writes", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 5, { kind: "indeterminate", reason: "aborted" })
    .attempt({}, 10, 30)
    .books([effect("op"), effect("op")]);
  const lines = linesOf(withSteps(sketch, [sql(7, INSERT, "INSERT 0 1"), sql(15, INSERT, "INSERT 0 1")]));
  expect(lines).toMatch(/3 A1 insert.*5 A1 or A2 /s);
});

test("two calls are compared by key and by field", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, answer(201, { id: "1" }))
    .attempt({}, 30, 50, answer(400))
    .books([effect("op")]);
  const steps = [
    call(5, { payload: { "/amount": "5", "/hold": "one" }, digest: "1" }),
    call(35, { payload: { "/amount": "5", "/hold": "two" }, digest: "2", result: "mismatch" }),
  ];
  const lines = linesOf(withSteps(sketch, steps));
  expect(lines).toMatch(
    /✗ 5 A2 call to bank.*compared with step 2: the same key, another payload\n\/hold: one → two\n/s,
  );
  expect(lines).not.toContain("/amount");
});

test("what the replicas do for other operations after the last response is left out", () => {
  const steps = [
    sql(5, INSERT, "INSERT 0 1"),
    sql(35, INSERT, "INSERT 0 1"),
    call(60, {}),
    sql(61, INSERT, "INSERT 0 1"),
  ];
  expect(linesOf(withSteps(twice(0, 30), steps))).toMatch(/\n6 A2 ← 201 {}$/);
});

test("a long trace folds its reads, and keeps its marks", () => {
  const reads = (from: number) =>
    Array.from({ length: 100 }, (_, index) => sql(from + index / 10, "select ? from prices", "SELECT 1"));
  const lines = linesOf(
    withSteps(twice(0, 30), [...reads(1), sql(15, INSERT, "INSERT 0 1"), ...reads(31), sql(45, INSERT, "INSERT 0 1")]),
  );
  expect(lines.match(/… 100 more statements/g)).toHaveLength(2);
  expect(lines).toContain("^ written a second time: step 102 did the same");
});

test("without recorded steps, an effect is tied only to a response that has its id", () => {
  const books = [effect("op", { id: "1" }), effect("op", { id: "2" })];
  const sent = (first: object, second: object) =>
    new HistorySketch().attempt({}, 0, 20, answer(201, first)).attempt({}, 30, 50, answer(201, second));
  expect(linesOf(sent({ id: 1 }, { id: 2 }).books(books))).toContain("^ it names order 2, and step 2 names order 1");
  expect(linesOf(sent({ items: 1 }, { items: 2 }).books(books))).not.toContain("✗");
  const unanswered = new HistorySketch().attempt({}, 0, 20, lost).attempt({}, 30, 50, answer(201, { id: 2 }));
  expect(linesOf(unanswered.books(books))).toMatch(/^[^✗]*The statements of these requests were not recorded\.$/);
});

const CLAIM = "insert into keys (key) values ($1) on conflict do nothing";
const keyed = (ms: number, text: string, result: string, more = {}) => sql(ms, text, result, { hasKey: true, ...more });
const inserted = (ms: number, more = {}) => sql(ms, INSERT, "INSERT 0 1", more);
const open = (transaction: number) => ({ transaction, staysOpen: true as const });

test.each([
  [
    "a delete that frees the key",
    [keyed(2, CLAIM, "INSERT 0 1"), inserted(3), keyed(4, "delete from keys where key = $1", "DELETE 1")],
    [keyed(31, LOOK, "SELECT 0"), inserted(35)],
    /frees the key of the operation, although it has taken effect in step 3\n.*finds nothing after the delete in step 4/s,
  ],
  [
    "a claim whose result is ignored",
    [keyed(2, CLAIM, "INSERT 0 1"), inserted(3)],
    [keyed(31, CLAIM, "INSERT 0 0"), inserted(35)],
    /→ no row\n\^ this changes nothing, but the request goes on to step 7/,
  ],
  [
    "an ignored claim of a key that is stored as an unknown hash",
    [sql(2, "insert ignore into keys values (?)", "1 rows"), inserted(3)],
    [sql(31, "insert ignore into keys values (?)", "0 rows"), inserted(35)],
    /this changes nothing, but the request goes on to step 7/,
  ],
  [
    "a record that is found and ignored",
    [keyed(1, LOOK, "SELECT 0"), keyed(2, CLAIM, "INSERT 0 1"), inserted(3)],
    [keyed(31, LOOK, "SELECT 1"), inserted(35)],
    /this finds a record, but the request goes on to step 8/,
  ],
  [
    "a lock that comes after the lookup",
    [keyed(1, LOOK, "SELECT 0"), inserted(3), keyed(4, CLAIM, "INSERT 0 1")],
    [keyed(31, LOOK, "SELECT 0"), keyed(32, "select get_lock(?)", "1 rows", { kind: "write" }), inserted(35)],
    /select get_lock\(\?\)\n\^ this lock comes after the lookup in step 7, which is not repeated/,
  ],
  [
    "a lookup with other values",
    [keyed(1, LOOK, "SELECT 0", { digest: "a" }), keyed(2, CLAIM, "INSERT 0 1"), inserted(3)],
    [keyed(31, LOOK, "SELECT 0", { digest: "b" }), inserted(35)],
    /finds nothing, although step 3 was committed\nit looks with other values than step 2/,
  ],
  [
    "an effect that is committed before its key",
    [keyed(1, LOOK, "SELECT 0"), inserted(3), keyed(4, CLAIM, "error 53100", { hasFailed: true })],
    [keyed(31, LOOK, "SELECT 0"), inserted(35)],
    /committed at once, separately from any write of the key\n.*finds nothing: the write of step 4 has failed/s,
  ],
  [
    "an effect on another connection than its transaction",
    [
      sql(1, "begin", "BEGIN", open(1)),
      keyed(2, CLAIM, "INSERT 0 1", open(1)),
      inserted(3, { connection: 2 }),
      sql(4, "rollback", "ROLLBACK", { transaction: 1 }),
    ],
    [keyed(31, CLAIM, "INSERT 0 1"), inserted(35)],
    /on another connection, outside the transaction of step 2\n.*the key is free again: step 3 was rolled back/s,
  ],
])("beside the second effect, a trace points to %s", (_, first, second, words) => {
  expect(linesOf(withSteps(twice(0, 30), [...first, ...second]))).toMatch(words);
});

test("a log that has the key is not taken for the record of the key", () => {
  const log = (ms: number) => keyed(ms, "insert into log (key) values ($1)", "INSERT 0 1");
  const steps = [keyed(1, LOOK, "SELECT 0"), inserted(3), log(4), keyed(31, LOOK, "SELECT 0"), inserted(35), log(36)];
  expect(linesOf(withSteps(twice(0, 30), steps))).not.toContain("write of the key");
});

test("the retries after a request whose client has left do not fill the trace", () => {
  const sketch = new HistorySketch().attempt({}, 0, 5, { kind: "indeterminate", reason: "aborted" });
  const times = Array.from({ length: 20 }, (_, index) => 10 * (index + 1));
  for (const ms of times) sketch.attempt({}, ms, ms + 5, answer(ms === 200 ? 201 : 503));
  const steps = [
    inserted(2),
    ...times.map((ms) => (ms === 200 ? inserted(ms + 1) : call(ms + 1, { result: "failed" }))),
  ];
  const lines = linesOf(withSteps(sketch.books([effect("op"), effect("op")]), steps));
  expect(lines).toContain("written a second time");
  expect(lines.match(/call to bank/g)?.length).toBeLessThan(5);
});

test("calls that a clean request makes too are not compared, and a repeated one is compared with its twin", () => {
  const mail = (ms: number, to: string) => call(ms, { key: null, digest: to, payload: { "/to": to } });
  const clean = [mail(2, "buyer"), mail(3, "seller")];
  const lines = linesOf(withSteps(twice(0, 30), [...clean, mail(35, "seller")]), clean);
  expect(lines.match(/compared with .*/g)).toEqual([
    "compared with step 3: neither has an idempotency key, the same payload",
  ]);
});

test("a trace says which store it could not see, and which steps it could not tie", () => {
  expect(linesOf(withSteps(twice(0, 30), [], false, { hasStatements: false, unseen: ["SQLite"] }))).toMatch(
    /\nWhat the service sends to SQLite is not shown: Idemproof cannot listen to that store\.$/,
  );
  const job = sql(25, "update jobs set done = ?", "UPDATE 1", { worker: "mailer" });
  expect(linesOf(withSteps(twice(0, 30), [job]))).toMatch(/ties none of these steps.*\n.*may belong to another one/);
});

test("two workers that take one job are shown at their polls, and the polls that found nothing are left out", () => {
  const by = (worker: string) => ({ worker, names: ["a1"] });
  const poll = (ms: number, worker: string, rows: number) =>
    sql(ms, "select ? from outbox", `SELECT ${rows}`, { ...by(worker), names: [] });
  const steps = [
    poll(5, "one", 0),
    poll(21, "one", 1),
    poll(22, "two", 1),
    inserted(23, by("two")),
    inserted(24, by("one")),
  ];
  const lines = linesOf(withSteps(new HistorySketch().attempt({}, 0, 20).books([effect("op"), effect("op")]), steps));
  expect(lines).toContain("4 two select ? from outbox → 1 row\n^ this finds work too, while the job of step 3");
  expect(lines).not.toContain("no row");
});

test("the earlier jobs of a worker are folded", () => {
  const take = (ms: number) => sql(ms, "update orders set held = ? where id = $1", "UPDATE 1", { worker: "one" });
  const backlog = Array.from({ length: 40 }, (_, index) => take(21 + index));
  const steps = [...backlog, ...[70, 71].map((ms) => inserted(ms, { worker: "one", names: ["a1"] }))];
  const lines = linesOf(withSteps(new HistorySketch().attempt({}, 0, 20).books([effect("op"), effect("op")]), steps));
  expect(lines).toContain("… 39 more statements\n42 one update orders");
});

test("a job is not said to miss its step on a row that was never written", () => {
  const clean = [
    sql(3, INSERT, "INSERT 0 1"),
    sql(25, "delete from orders", "DELETE 1", { worker: "one", names: ["a1"] }),
  ];
  const lines = linesOf(withSteps(missing(), [sql(2, LOOK, "SELECT 0")]), clean);
  expect(lines).toContain(`missing ${INSERT}`);
  expect(lines).not.toContain("delete from orders");
});

test("the effect of a procedure is marked if no plain write is repeated", () => {
  const run = (ms: number) => sql(ms, "call book($1)", "CALL", { kind: "write", names: ["a1", "a2"] });
  expect(linesOf(withSteps(twice(0, 30), [run(5), run(35)]))).toContain(
    "✗ 5 A2 call book($1)\n^ it runs a second time",
  );
});

test("a cache of keys whose name has the path is not taken for the effect", () => {
  const cache = { kind: "write", writes: ["keys:/orders:?"] } as const;
  const ledger = (ms: number) => sql(ms, "insert into ledger values ($1)", "INSERT 0 1");
  const steps = [2, 32].flatMap((ms) => [keyed(ms, "set keys:/orders:? ?", "OK", cache), ledger(ms + 1)]);
  expect(linesOf(withSteps(twice(0, 30), steps)).match(/✗ .*/g)).toEqual([
    "✗ 7 A2 insert into ledger values ($1) → 1 row",
  ]);
});

test("requests with different keys are not said to write or miss one key", () => {
  const sketch = new HistorySketch()
    .attempt({ key: "one" }, 0, 20)
    .attempt({ key: "other" }, 30, 50)
    .books([effect("op"), effect("op")]);
  const steps = [1, 31].flatMap((ms) => [
    keyed(ms, LOOK, "SELECT 0"),
    keyed(ms + 1, CLAIM, "INSERT 0 1"),
    inserted(ms + 2),
  ]);
  const history = withSteps(sketch, steps).build();
  const attempts = history.attempts.map(({ attempt }) => attempt.id);
  const violation = { harm: "twice", message: "", expected: "", attempts, witnesses: attempts.map((id) => ({ id })) };
  const notes = operationTrace(history, violation as unknown as ReportedViolation)?.rows.flatMap(
    (row) => row.mark ?? row.notes ?? [],
  );
  expect(notes).toEqual([expect.stringContaining("written a second time")]);
});

test("an update that rightly finds no row in the old state gets no note", () => {
  const pay = "update orders set paid = ? where id = $1 and not paid";
  const sketch = new HistorySketch().attempt({}, 0, 20).attempt({}, 30, 50).books([]);
  expect(linesOf(withSteps(sketch, [inserted(5), sql(35, pay, "UPDATE 0")]))).not.toContain("finds nothing");
});

test("a claim that is equal for two payloads is pointed out, and the claim of a retry is not", () => {
  const changed = { body: '{"amount":2}', payload: { kind: "changed", field: "/amount" } } as const;
  const sketch = new HistorySketch()
    .attempt({}, 0, 20)
    .attempt(changed, 30, 50)
    .books([effect("op")]);
  const first = keyed(2, CLAIM, "INSERT 0 1", { digest: "a" });
  const lines = (digest: string) =>
    linesOf(withSteps(sketch, [first, keyed(32, CLAIM, "INSERT 0 0", { digest })]), [first]);
  expect(lines("a")).toContain("^ the same values as in step 2, although A2 has another payload");
  expect(lines("b")).toMatch(/→ no row\n✗ 6 A2/);
});

test("a lock is not blamed for a record that was deleted", () => {
  const steps = [keyed(2, CLAIM, "INSERT 0 1"), inserted(3), keyed(4, "delete from keys where key = $1", "DELETE 1")];
  const retry = [keyed(31, LOOK, "SELECT 0"), sql(32, "select ? from seats for update", "SELECT 1"), inserted(35)];
  const lines = linesOf(withSteps(twice(0, 30), [...steps, ...retry]));
  expect(lines).toContain("this frees the key");
  expect(lines).not.toContain("this lock comes after");
});

test("the release of a lock is not said to free the key", () => {
  const lock = (ms: number) => keyed(ms, "set lock:? ? nx", "OK", { kind: "write", writes: ["lock:?"] });
  const unlock = keyed(6, "del lock:?", "1", { kind: "write", writes: ["lock:?"] });
  const steps = [lock(2), inserted(3), keyed(4, CLAIM, "INSERT 0 1"), unlock, lock(31), inserted(35)];
  expect(linesOf(withSteps(twice(0, 30), steps))).not.toMatch(/frees the key|writes the key again/);
});

test.each([
  ["enqueued twice", 2, "✗ 5 A2 insert into jobs (id) values ($1) → 1 row\n^ written a second time: step 2"],
  ["enqueued once", 1, "✗ 9 mailer insert into orders"],
])("the first mark of a job that was %s is at the step that repeats first", (_, count, marked) => {
  const ofJob = { worker: "mailer", names: ["a1", "a2"] };
  const jobs = [2, 32].slice(0, count).map((ms) => sql(ms, "insert into jobs (id) values ($1)", "INSERT 0 1"));
  const work = [60, 70].flatMap((ms) => [
    sql(ms, "delete from jobs returning id", "DELETE 1", ofJob),
    sql(ms + 1, INSERT, "INSERT 0 1", ofJob),
  ]);
  const lines = linesOf(withSteps(twice(0, 30), [...jobs, ...work]));
  expect(lines.slice(lines.indexOf("✗"))).toSatisfy((rest) => rest.startsWith(marked));
});

test("only a statement that takes a lock counts as one", () => {
  const locks = ["select pg_advisory_xact_lock($1)", "select get_lock(?, ?)", "select 1 from keys for update"];
  const others = ["select pg_advisory_unlock($1)", "select release_lock(?)", "update keys set at = clock_timestamp()"];
  expect([...locks, ...others].filter(takesLock)).toEqual(locks);
});

test("of two operations with one marker and one effect, the later one is marked as lost", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20)
    .attempt({ operation: "two", key: "k2", reference: "op" }, 30, 50);
  const lines = linesOf(sketch.books([effect("op")]));
  expect(lines.match(/✗ \d+ \w+ ←/g)).toEqual(["✗ 4 B ←"]);
});

test("of two statements that write one table, the one that runs again is marked", () => {
  const [take, stamp] = ["update seats set status = $1", "update seats set seen = now()"];
  const steps = [sql(2, take, "UPDATE 1"), sql(32, take, "UPDATE 1"), sql(33, stamp, "UPDATE 1")];
  const clean = [sql(2, take, "UPDATE 1"), sql(3, stamp, "UPDATE 1")];
  expect(linesOf(withSteps(twice(0, 30), steps), clean)).toContain(
    `✗ 5 A2 ${take} → 1 row\n^ written a second time: step 2`,
  );
});

test("a statement that a replica also sends by itself is not given to the request in flight", () => {
  const steps = [
    sql(2, INSERT, "INSERT 0 1"),
    sql(25, "delete from outbox where id in ($1)", "DELETE 1"),
    sql(32, "delete from outbox where id in ($1,$2)", "DELETE 2"),
    sql(35, INSERT, "INSERT 0 1"),
  ];
  const lines = linesOf(withSteps(twice(0, 30), steps));
  expect(lines).not.toContain("A2 delete");
  expect(lines).toContain("A2 insert");
});

test("a statement of a job that overlaps several requests is given to none, if a clean request does not send it", () => {
  const job = (ms: number) => sql(ms, "delete from outbox where id = $1", "DELETE 1");
  const steps = [sql(2, INSERT, "INSERT 0 1"), job(10), job(32), sql(35, INSERT, "INSERT 0 1")];
  const lines = linesOf(withSteps(twice(0, 30), steps), [sql(2, INSERT, "INSERT 0 1"), job(25)]);
  expect(lines).not.toMatch(/A\d delete/);
  expect(lines).toContain("A2 insert");
});

test("a poll that came too early gets no note if a later one finds the job", () => {
  const poll = (ms: number, rows: number) =>
    sql(ms, "select ? from jobs where state = ?", `SELECT ${rows}`, { worker: "mailer", names: ["a1"] });
  const steps = [sql(2, LOOK, "SELECT 0"), poll(3, 0), sql(4, "insert into jobs (id) values ($1)", "INSERT 0 1")];
  expect(linesOf(withSteps(missing(), steps))).toContain("finds nothing");
  expect(linesOf(withSteps(missing(), [...steps, poll(10, 1)]))).not.toContain("finds nothing");
});

test("a request that polls its key does not fill the trace", () => {
  const keyed = { hasKey: true } as const;
  const polls = Array.from({ length: 100 }, (_, index) => sql(31 + index / 10, LOOK, "SELECT 1", keyed));
  const first = [sql(2, "insert into keys (key) values ($1)", "INSERT 0 1", keyed), sql(3, INSERT, "INSERT 0 1")];
  const lines = linesOf(withSteps(twice(0, 30), [...first, ...polls, sql(45, INSERT, "INSERT 0 1")]));
  expect(lines).toContain("… 98 more statements");
});

test("of two successes that differ, the one that arrives later is marked", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 30, answer(201, { id: "1", note: "recovered" }))
    .attempt({ replica: 1 }, 1, 20, answer(201, { id: "1" }));
  expect(linesOf(sketch.books([effect("op")]))).toMatch(/✗ 4 A1 ← 201/);
});

test("a loop of equal writes is folded", () => {
  const loop = (from: number) => Array.from({ length: 30 }, (_, index) => sql(from + index / 4, INSERT, "INSERT 0 1"));
  const lines = linesOf(withSteps(twice(0, 30), [...loop(2), ...loop(32)]), loop(2));
  expect(lines).toContain("… 29 more statements");
  expect(lines).toContain("✗ 34 A2");
});

test.each([
  ["within the requests", [], true],
  ["after the requests", [sql(90, LOOK, "SELECT 0")], false],
])("a trace that was cut %s mentions that only if rows may be missing", (_, later, isSaid) => {
  const steps = [sql(4, INSERT, "INSERT 0 1"), sql(34, INSERT, "INSERT 0 1"), ...later];
  const sketch = twice(0, 30).attempt({ operation: "other", reference: "other", key: "other" }, 80, 100);
  expect(linesOf(withSteps(sketch, steps, true)).includes("more steps than a trace keeps")).toBe(isSaid);
});

test("a refused statement is called a read or a write by what has failed", () => {
  const fault = { fault: "write-refused", replica: null, link: null, phase: null };
  const after = (text: string) =>
    faultWords(fault, [sql(1, LOOK, "SELECT 0"), sql(2, text, "error", { hasFailed: true })]);
  expect([LOOK, INSERT].map(after)).toEqual(["a read that the database refuses", "a write that the database refuses"]);
});
