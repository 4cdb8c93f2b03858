import { expect, test } from "vitest";
import { answer, effect, HistorySketch, lost, SCENARIO } from "../../dev/testing/history-builder.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import type { TracedCall, TracedStatement, TracedStep } from "../../model/run/trace.ts";
import { historyOf } from "../../recording/history-builder.ts";
import { reportOf } from "../make-report.ts";
import { traceLines } from "../reporters/trace-text.ts";
import { traceOf } from "./make-trace.ts";

/** A statement at a millisecond. By default it is a transaction of its own, on replica 0. */
function sql(ms: number, text: string, result: string, more: Partial<TracedStatement> = {}): TracedStatement {
  const [, written] = /^(?:insert into|update) (\w+)/.exec(text) ?? [];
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

function withSteps(sketch: HistorySketch, steps: readonly TracedStep[], isCut = false): HistorySketch {
  return sketch.event({
    type: "trace",
    at: 0,
    scenario: SCENARIO,
    trace: { steps, isCut, hasStatements: true, logs: [] },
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
  const trace = lead && traceOf(sketch.build(), lead, { letters: {}, trials });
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
  expect(lines).toContain(`4 A2 ${LOOK} → no row\nfinds nothing: A1 writes there only in step 7`);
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
    "→ 1 row\na clean request with a new key gets nothing here",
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
  expect(linesOf(withSteps(twice(0, 30), steps))).toMatch(/\n6 A2 ← 201 the same body as A1$/);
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
