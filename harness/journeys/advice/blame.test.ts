import { describe, expect, test } from "vitest";
import {
  judgementOfRoutes,
  type RouteSketch,
  reportOfRoutes,
  type StatementSketch,
} from "../../dev/testing/route-sketch.ts";
import { FAULT, row, set } from "../../dev/testing/trial-sketch.ts";
import { extended } from "../../model/run/extended.ts";
import type { TracedStatement } from "../../model/run/trace.ts";
import { findingsOf } from "../../report/reporters/findings.ts";
import { violationsIn } from "../judge/judge-trials.ts";
import { failedTrialOf } from "./failed-trial.ts";
import { swallowedError } from "./repairs/faults.ts";
import { seenIn } from "./repairs/seen.ts";

const RACE = { route: "POST /orders", rows: 2, trial: { kind: "interleaving" } } as const;
const once = [set("balance", "0", "30")];
const LOST = {
  ...RACE,
  onceBy: {},
  repeat: { effect: "runs-again", status: 201 },
  changes: { once, twice: [set("balance", "0", "60")], actual: once },
} as const;
const READ = "select * from wallets where id = ?";
const WRITE = "update wallets set balance = ? where id = ?";
const INSERT = "insert into orders values (?)";

/** `isOwn`: each request sends it with other values. */
type Step = string | (Partial<TracedStatement> & { text: string; isOwn?: boolean });

/** Both requests check, and then both write, each in one transaction. */
function raced(checks: readonly Step[], writes: readonly Step[]): StatementSketch[] {
  const sent = (request: 0 | 1, steps: readonly Step[]) =>
    steps.map((step): StatementSketch => {
      const { isOwn, ...more } = typeof step === "string" ? { text: step, isOwn: false } : step;
      const source = [{ file: "app.js", line: [...checks, ...writes].indexOf(step) + 1 }];
      return [request, more.text, { transaction: request, digest: isOwn ? `${request}` : "both", source, ...more }];
    });
  return [...sent(0, checks), ...sent(1, checks), ...sent(1, writes), ...sent(0, writes)];
}

const findingsIn = (...routes: RouteSketch[]) => findingsOf(reportOfRoutes(routes));
const blamed = (route: RouteSketch, checks: readonly Step[], writes: readonly Step[]) =>
  findingsIn({ ...route, statements: raced(checks, writes) })[0]?.statements[0]?.text;

test.each([
  "select * from users where id = ? for update",
  "select * from wallets where id = ? for update",
  "select pg_advisory_xact_lock(?)",
  "update wallets set held = ? where id = ?",
])("`%s` on a row of its own does not guard the read of a shared row", (text) => {
  expect(blamed(LOST, [{ text, kind: "write", isOwn: true }, READ], [WRITE])).toBe(READ);
});

test("a read under a lock that both take is not blamed, and the race has its steps instead of a line", () => {
  const statements = raced([{ text: "select pg_advisory_lock(?)", kind: "write" }, READ], [WRITE]);
  const [finding] = findingsIn({ ...LOST, statements });
  expect(finding).toMatchObject({ statements: [], code: undefined, repair: undefined });
  expect(finding?.steps?.join()).toContain(WRITE);
});

test("such a race in a timed job names its write, with the callers that lead to the job's own file", () => {
  const source = [
    { file: "ledger.js", line: 3 },
    { file: "expire.js", line: 9 },
  ];
  const statements = raced([{ text: "select pg_advisory_lock(?)", kind: "write" }, READ], [{ text: WRITE, source }]);
  expect(findingsIn({ ...LOST, route: "JOB polls of wallets", statements })[0]?.code).toEqual(source);
});

test("the read of each user's own row is not blamed", () => {
  const basket = { text: "select * from baskets where owner = ?", isOwn: true };
  const writes = ["update baskets set status = ?", "update wallets set n = n + ?", INSERT];
  expect(blamed(RACE, [basket, READ], writes)).toBe(READ);
  expect(blamed(RACE, [basket], writes)).toBeUndefined();
});

test("a statement that a probe sends too still belongs to its request, and a real poll does not", () => {
  const lookup = { text: "select * from members where token = ?", isBackground: true } as const;
  const check = { text: "select * from orders where tool = ?", result: "SELECT 0" };
  expect(blamed(RACE, [lookup, check], [INSERT])).toBe(check.text);
  const poll: StatementSketch = [0, lookup.text, { ...lookup, at: 25_000 }];
  expect(findingsIn({ ...RACE, statements: [...raced([lookup, check], [INSERT]), poll] })[0]?.statements).toEqual([]);
});

test("a race that also fails after a pause is one finding, which shows the plain race", () => {
  const plain = { ...RACE, statements: raced([READ], [WRITE, INSERT]) };
  const paused = { ...plain, end: { hasExpired: true, identity: { family: "lease", name: "a pause" } } } as const;
  expect(findingsIn(paused, plain).map(({ repair }) => repair?.id)).toEqual(["guard-the-write"]);
  const takeover = raced([READ], ["update leases set owner = ?", WRITE, INSERT]);
  expect(findingsIn({ ...paused, statements: takeover }, plain)).toHaveLength(2);
});

test("two statements that one helper line sends are two findings", () => {
  const routes = ["orders", "refunds"].map((table) => ({
    ...RACE,
    route: `POST /${table}`,
    table,
    statements: raced([{ text: `select * from ${table}`, result: "SELECT 0" }], [`insert into ${table} values (?)`]),
  }));
  expect(findingsIn(...routes)).toHaveLength(2);
});

test("a retry that misses its key and is refused by its own work gets the repair of the middleware", () => {
  const repairWith = (result: string) => {
    const statements: StatementSketch[] = [
      [0, WRITE],
      [0, "insert into keys values (?)", { hasKey: true }],
      [1, "select * from keys", { hasKey: true, result }],
      [1, READ],
    ];
    const [finding] = findingsIn({ route: RACE.route, trial: FAULT, statuses: [500, 400], statements });
    return finding && (finding.repair?.title ?? "none");
  };
  expect(repairWith("SELECT 0")).toMatch(/^claim the key, do the work/);
  expect(repairWith("SELECT 1")).not.toMatch(/^claim the key, do the work/);
});

test.each([
  [1, /baskets.status .*"open", not "submitted"/, "Also wrong: wallets.total is 2, not 1"],
  [30, /wallets.total/, 'Also wrong: baskets.status is "open", not "submitted"'],
])("a wrong status comes before a counter, but not before an amount: %i", (step, headline, also) => {
  const end = (times: number, status: string) => [
    set("total", "0", `${times * step}`),
    set("status", "new", status, "baskets"),
  ];
  const [finding] = findingsIn({ ...RACE, changes: { once: end(1, "submitted"), actual: end(2, "open") } });
  expect(finding?.headline).toMatch(headline);
  expect(finding?.details).toContain(also);
});

test("a wrong status also comes before a counter in a new row", () => {
  const end = (num_orders: string, status: string) => [
    row("addresses", { street: "Main", city: "Leeds", num_orders }),
    set("status", "new", status, "baskets"),
  ];
  const [finding] = findingsIn({ ...RACE, changes: { once: end("1", "submitted"), actual: end("2", "open") } });
  expect(finding?.headline).toContain("baskets.status");
  expect(finding?.details?.join()).toContain("addresses.num_orders is 2, not 1");
});

test("the read of a session that both requests touch is not at fault", () => {
  const [read, touch] = ["select * from sessions where token = ?", "update sessions set page = ? where id = ?"];
  const paid = [set("page", "a", "b", "sessions"), row("orders", { amount: "5" })];
  const route = {
    ...RACE,
    onceBy: {},
    changes: { once: paid, twice: paid, actual: [...paid, row("orders", { amount: "5" })] },
  };
  expect(findingsIn({ ...route, statements: raced([read], [INSERT, touch]) })).toMatchObject([{ statements: [] }]);
});

test.each([
  ["orders where cart_id = ?", "let a unique constraint refuse the second row"],
  ["orders where orders.cart_id in ($1)", "lock before you check or count"],
  ["orders join parcels on parcels.id = orders.parcel_id where cart_id = ?", "lock before you check or count"],
])("an empty read of %s gets the repair: %s", (from, title) => {
  const read = { text: `select * from ${from}`, result: "SELECT 0", reads: from.match(/(?<=^|join )\w+/g) ?? [] };
  expect(findingsIn({ ...RACE, statements: raced([read], [INSERT]) })[0]?.repair?.title).toBe(title);
});

test("a limit that holds with a 500 gets a repair, and a retry with a 500 does not get that one", () => {
  const plan = { kind: "repeat", words: "", steps: [], start: { repeats: 2 } } as const;
  const repairWith = (second: string) =>
    findingsIn({
      route: "POST /orders",
      statuses: [201, 500],
      trial: { plan, sent: ["POST /orders #1", second] },
      statements: [
        [0, INSERT],
        [1, READ],
      ],
    })[0]?.repair?.id;
  expect(repairWith("POST /orders #1 with a new key")).toBe("refuse-with-client-error");
  expect(repairWith("POST /orders #1")).not.toBe("refuse-with-client-error");
});

test("a repeat that is refused but takes effect is not blamed on its write", () => {
  const statements = ([0, 1] as const).flatMap((request): StatementSketch[] => [
    [request, "select * from orders", { result: `SELECT ${request + 1}` }],
    [request, INSERT, { source: [{ file: "app.js", line: 2 }] }],
  ]);
  const [finding] = findingsIn({ route: "POST /orders", rows: 2, statuses: [201, 409], statements });
  expect(finding).toMatchObject({ harm: "twice", code: undefined });
});

test("a provider that got another call is not said to have got none", () => {
  const call = (path: string) =>
    ({ kind: "call", place: `POST ${path} at bank`, cells: { "body/amount": "5" } }) as const;
  const all = [row("orders"), call("/holds"), call("/charges")];
  const headlineWith = (count: number) =>
    findingsIn({ ...RACE, changes: { once: all, actual: all.slice(0, count) } })[0]?.headline;
  expect(headlineWith(1)).toContain("bank was never called");
  expect(headlineWith(2)).toContain("a call to bank is missing");
});

test("between two routes, the read of the row that both change comes before a later check for a missing row", () => {
  const name = "POST /orders #1";
  const once = [set("status", "open", "closed"), row("orders", { amount: "5" })];
  const changes = { once, actual: [...once, row("orders", { amount: "5" })] };
  const pair = { ...RACE, changes, trial: { ...RACE.trial, sent: [name, "POST /voids"] }, end: { expects: [[name]] } };
  const check = { text: "select * from orders where kind = ?", result: "SELECT 0" };
  expect(blamed(pair, [READ, check], [INSERT, WRITE])).toBe(READ);
  expect(blamed({ ...RACE, changes }, [READ, check], [INSERT, WRITE])).toBe(check.text);
});

test("if two rows get one name, the check for a free name is blamed, and not the read of each row", () => {
  const name = "POST /orders #1";
  const changes = { once: [set("name", "a", "b")], actual: [set("name", "a", "c")] };
  const pair = { ...RACE, changes, trial: { ...RACE.trial, sent: [name, "POST /voids"] }, end: { expects: [[name]] } };
  const check = { text: "select * from wallets where name = ?", result: "SELECT 0" };
  const rename = "update wallets set name = ? where id = ?";
  expect(blamed(pair, [{ text: READ, isOwn: true }, check], [rename])).toBe(check.text);
  expect(blamed(pair, [READ, check], [rename])).toBe(READ);
});

test("if a deleted row comes back, its read is blamed, and not that of its children", () => {
  const children = "select * from tags where wallet = ?";
  const statements: StatementSketch[] = [
    [0, READ, { result: "SELECT 1" }],
    [0, children],
    [0, "delete from tags where id = ?"],
    [1, "delete from tags where wallet = ?"],
    [1, "delete from wallets where id = ?"],
    [0, "insert into wallets values (?)"],
  ];
  const changes = {
    once: [{ ...row("wallets"), kind: "delete" as const, row: "1" }, row("tags")],
    actual: [row("tags")],
  };
  const [finding] = findingsIn({ ...RACE, changes, statements });
  expect(finding?.repair?.evidence.join()).toContain(`${READ}\` takes no lock`);
});

test("code that locks the row after its check is told to check again, and not to lock", () => {
  const titleWith = (lock: Step) =>
    findingsIn({ ...RACE, statements: raced([READ], [lock, WRITE, INSERT]) })[0]?.repair?.title;
  for (const text of [`${READ} for update`, "select * from users where id = ? for update"]) {
    expect(titleWith(text)).toBe("check again after you have the lock");
    expect(titleWith({ text, isOwn: true })).toBe("check and write in one step");
  }
});

describe("after a success despite an error", () => {
  const at = (line: number, more: Partial<TracedStatement> = {}) => ({ source: [{ file: "app.js", line }], ...more });
  const FAILED = { hasFailed: true, transaction: 1 } as const;
  const codeOf = (rows: number, ...statements: StatementSketch[]) =>
    JSON.stringify(findingsIn({ route: RACE.route, trial: FAULT, rows, statements })[0]?.code);

  test("the first error of an aborted transaction is blamed, and not the write after it", () => {
    expect(codeOf(0, [0, READ, at(11, FAILED)], [0, INSERT, at(22, FAILED)])).toContain("11");
  });

  test("a failed statement outside the transaction of the harm is blamed, unless the request has repeated it", () => {
    const writes: StatementSketch[] = [
      [0, INSERT, at(22, { transaction: 5 })],
      [1, INSERT, at(22, { transaction: 6 })],
    ];
    expect(codeOf(2, [0, READ, at(11, FAILED)], ...writes)).toContain("11");
    expect(codeOf(2, [0, READ, at(11, FAILED)], [0, READ, at(11, { transaction: 2 })], ...writes)).toContain("22");
  });
});

test("a failed flow is blamed on the read of its limit, and not on the lookup of its key in that table", () => {
  const count = "select count(*) from orders where event = ?";
  const bound = { kind: "staleRead", effects: [{ place: "orders" }], most: 1, words: "both flows booked" } as const;
  const statements: StatementSketch[] = [
    [0, "select * from orders where key = ?", { hasKey: true }],
    [0, count],
    [1, INSERT],
    [0, INSERT],
  ];
  const [finding] = findingsIn({ route: RACE.route, rows: 2, end: { bound }, statements });
  expect(finding?.repair?.id).toBe("decide-in-writing-request");
  expect(finding?.statements.map(({ text }) => text)).toEqual([count]);
});

test("if both requests add a row that a relation lacks, the read of that relation is blamed, and not that of its owner", () => {
  const relation = { text: "select * from orders where orders.wallet_id in (?)", result: "SELECT 1" };
  const once = [set("name", "a", "b"), row("orders", { amount: "5" })];
  const route = { ...RACE, changes: { once, actual: [...once, row("orders", { amount: "5" })] } };
  const writes = [INSERT, "update wallets set name = ? where id = ?"];
  expect(blamed(route, [{ text: READ, result: "SELECT 1" }, relation], writes)).toBe(relation.text);
});

test("of two checks with the same SQL, the one that asks for the new row is blamed", () => {
  const check = { text: "select * from orders where child = ?", result: "SELECT 0" };
  const [finding] = findingsIn({ ...RACE, statements: raced([check, { ...check, seeksNewRow: true }], [INSERT]) });
  expect(finding?.code?.[0]?.line).toBe(2);
});

test.each([
  ["SELECT 0", 2],
  ["SELECT 1", undefined],
])("a read after its own insert is a check only if it finds no row: %s", (result, line) => {
  const check = { text: "select id from orders where slot = ? and id <> ?", result, isOwn: true };
  const statements = raced([INSERT, check], [{ text: "commit", kind: "commit", writes: [], result: "COMMIT" }]);
  expect(findingsIn({ ...RACE, statements })[0]?.code?.[0]?.line).toBe(line);
});

test.each([
  [2, 1],
  [1, undefined],
])("a stale read that line %i repeats before the write gives the line %s", (again, line) => {
  const at = (number: number) => ({ source: [{ file: "app.js", line: number }] });
  const statements: StatementSketch[] = [
    [0, READ, at(1)],
    [1, READ, at(1)],
    [1, WRITE, at(3)],
    [0, READ, at(again)],
    [0, WRITE, at(3)],
  ];
  const changes = { once, actual: [set("balance", "0", "60")] };
  expect(findingsIn({ ...RACE, changes, statements })[0]?.code?.[0]?.line).toBe(line);
});

test("a key that is looked up and never stored gets a repair at its lookup", () => {
  const lookup = { hasKey: true, result: "SELECT 0" } as const;
  const sent = (request: 0 | 1): StatementSketch[] => [
    [request, "select * from keys", lookup],
    [request, INSERT],
  ];
  const findingOf = (statements: StatementSketch[]) => findingsIn({ route: RACE.route, rows: 2, statements })[0];
  expect(findingOf([...sent(0), ...sent(1)])).toMatchObject({
    repair: { id: "recognise-retries" },
    statements: [{ text: "select * from keys" }],
  });
  const stored = findingOf([...sent(0), [0, "insert into keys values (?)", { hasKey: true }], ...sent(1)]);
  expect(stored?.repair?.id).not.toBe("recognise-retries");
});

describe("a write on another connection than its transaction", () => {
  const statementsTo = (end: "commit" | "rollback"): StatementSketch[] => [
    [0, "begin", { kind: "begin", transaction: 90, staysOpen: true }],
    [0, READ, { transaction: 90, staysOpen: true }],
    [0, INSERT, { connection: 7, source: [{ file: "app.js", line: 5 }] }],
    [0, end, { kind: end, transaction: 90, result: end.toUpperCase() }],
    [1, INSERT, { source: [{ file: "app.js", line: 5 }] }],
  ];
  const failed = { route: RACE.route, rows: 2, trial: FAULT, statuses: [500, 201] } as const;

  test("is one finding, whichever trial rolls that transaction back", () => {
    const statements = statementsTo("rollback");
    const findings = findingsIn({ ...failed, statements }, { ...RACE, statements });
    expect(findings).toMatchObject([{ code: [{ line: 5 }], repair: { title: expect.stringMatching(/^send this/) } }]);
  });

  test("is not blamed if that transaction commits", () => {
    expect(findingsIn({ ...failed, statements: statementsTo("commit") })[0]?.repair?.title ?? "").not.toMatch(/^send/);
  });
});

test("an error that got a 500 is not called ignored, although a duplicate has succeeded before it", () => {
  const repairAfter = (completedAt: readonly [number, number]) => {
    const statements: StatementSketch[] = [[0, INSERT, { hasFailed: true }]];
    const judgement = judgementOfRoutes([
      { route: RACE.route, rows: 0, trial: FAULT, statuses: [201, 500], statements },
    ]);
    const [check] = judgement.scenarios.flatMap(({ checks }) => checks).filter((one) => violationsIn(one).length > 0);
    const [failed] = check ? violationsIn(check).map((one) => failedTrialOf(check.history, one)) : [];
    if (failed === undefined) throw new Error("the trial has not failed");
    const attempts = failed.history.attempts.map((one, at) => ({ ...one, completedAt: completedAt[at] ?? 0 }));
    return swallowedError({ ...seenIn(failed), history: extended(failed.history, { attempts }) })?.id;
  };
  // The responses are listed in the order of their arrival.
  expect(repairAfter([10_000, 20_000])).toBe("confirm-after-commit");
  expect(repairAfter([20_000, 10_000])).toBeUndefined();
});
