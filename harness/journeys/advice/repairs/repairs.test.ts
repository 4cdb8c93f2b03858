import { describe, expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes, type StatementSketch } from "../../../dev/testing/route-sketch.ts";
import { FAULT, row, set } from "../../../dev/testing/trial-sketch.ts";

const INSERT = "insert into orders values ($1)";
const [KEY, NONE, FAILS] = [{ hasKey: true }, { result: "SELECT 0" }, { hasFailed: true }] as const;
/** A timestamp in microseconds that lies after the responses, which arrive at 20 ms in these fixtures. */
const LATE = { at: 25_000 };
const RACE = { rows: 2, trial: { kind: "interleaving" } } as const;
const LOST = { rows: 0, trial: FAULT, end: { isInJob: true } } as const;

/** Returns the title of the suggested fix and the statement that it blames. Each statement gets a distinct source line. */
function advised(route: Partial<RouteSketch>, ...given: StatementSketch[]): string {
  const texts = given.map(([, text]) => text);
  const statements = given.map(
    ([request, text, more]): StatementSketch => [
      request,
      text,
      { ...more, source: [{ file: "app.js", line: texts.indexOf(text) + 1 }] },
    ],
  );
  const [failure] = reportOfRoutes([{ route: "POST /orders", ...route, statements }]).invariants[0]?.violations ?? [];
  return `${failure?.advice?.title ?? "no repair"} @ ${texts[(failure?.route?.source?.[0]?.line ?? 0) - 1]}`;
}

/** Builds the trace of a race in which both requests read, and then both write. */
function raced(reads: readonly (readonly [string, object?])[], writes: readonly string[]): StatementSketch[] {
  return [
    ...([0, 1] as const).flatMap((request) =>
      reads.map(([text, more]): StatementSketch => [request, text, more ?? {}]),
    ),
    ...([1, 0] as const).flatMap((request) => writes.map((text): StatementSketch => [request, text])),
  ];
}

describe("a race", () => {
  test("a lost update is blamed on the read of its row, among other stale reads", () => {
    const [once, twice] = [[set("balance", "0", "30")], [set("balance", "0", "60")]];
    const route = { ...RACE, onceBy: {}, repeat: { effect: "runs-again", status: 201 } } as const;
    const reads = [
      ["select * from wallets where owner = ?"],
      ["select * from wallets"],
      ["select * from visits"],
      ["select count(*) from orders"],
    ] as const;
    const writes = ["update visits set at = ?", INSERT, "update wallets set balance = ?"];
    expect(advised({ ...route, changes: { once, twice, actual: once } }, ...raced(reads, writes))).toBe(
      "do not write back a value that may be stale @ select * from wallets",
    );
  });

  test.each([
    ["where name = ?", "let a unique constraint refuse the second row"],
    ["where starts < ? and ends > ?", "lock before you check or count"],
  ])("a check %s before an insert gets: %s", (condition, title) => {
    const check = `select id from orders ${condition}`;
    const reads = [["select rank from orders order by rank", NONE] as const, [check, NONE] as const];
    expect(advised(RACE, ...raced(reads, [INSERT]))).toBe(`${title} @ ${check}`);
  });

  test("in one process, a check is blamed only if both requests have read before either writes", () => {
    const [check, route] = ["select id from orders where name = ?", { ...RACE, isOneReplica: true }];
    expect(advised(route, ...raced([[check, NONE]], [INSERT]))).toMatch(/^let a unique constraint .* @ select id/);
    expect(advised(route, [0, check, NONE], [0, INSERT], [1, check, NONE], [1, INSERT])).toMatch(/^no repair/);
  });

  test("a passed limit is blamed on the count, and gets no unique constraint first", () => {
    const plan = { kind: "interleaving", words: "", steps: [], start: { repeats: 2 } } as const;
    const reads = [["select * from orders where is_paid", NONE], ["select count(*) from orders"]] as const;
    expect(advised({ ...RACE, trial: { ...RACE.trial, plan } }, ...raced(reads, [INSERT]))).toBe(
      "lock before you check or count @ select count(*) from orders",
    );
  });

  test("a read before a lock in Redis must be repeated, unless it is", () => {
    const [get, lock] = ["get keys:?", "set lock:? ? PX ? NX"];
    const work = (request: 0 | 1, ...again: StatementSketch[]): StatementSketch[] => [
      [request, lock, { result: "OK" }],
      ...again,
      [request, INSERT],
      [request, "set keys:? ?", { result: "OK" }],
    ];
    const reads = ([0, 1] as const).map((request): StatementSketch => [request, get, { result: "null" }]);
    expect(advised(RACE, ...reads, ...work(1), ...work(0))).toBe(`read again after you have the lock @ ${get}`);
    expect(advised(RACE, ...reads, ...work(1), ...work(0, [0, get]))).not.toContain("read again");
  });

  test("a stored function is named if its calls overlap, and nothing else writes the rows", () => {
    const call = "select * from pay_out(?)";
    const both = (more: object) =>
      ([0, 1] as const).map(
        (request): StatementSketch => [request, call, { kind: "write", reads: [], calls: ["pay_out"], ...more }],
      );
    const slow = { endedAt: 250 };
    expect(advised(RACE, ...both(slow))).toBe(`lock before you check, inside pay_out() @ ${call}`);
    expect(advised(RACE, ...both({}))).toMatch(/^no repair/);
    expect(advised(RACE, ...both({ ...slow, calls: ["pg_notify"] }))).toMatch(/^no repair/);
    expect(advised(RACE, ...both(slow), [0, INSERT], [1, INSERT])).toMatch(/^no repair/);
  });

  test("a lock outside of a transaction is named", () => {
    const lock = "select * from wallets for update";
    expect(advised(RACE, ...raced([[lock]], [INSERT]))).toBe(`hold the lock until the write is committed @ ${lock}`);
  });

  test("a read on another connection is blamed for missing the write of its own request", () => {
    const changes = { once: [set("status", "paid", "partial", "invoices")], actual: [] };
    const steps = (read: object): StatementSketch[] => [
      [0, "insert into refunds values (?)", { transaction: 90, staysOpen: true }],
      [0, "select sum(amount) from refunds", read],
      [0, "commit", { transaction: 90, kind: "commit" }],
    ];
    expect(advised({ ...RACE, changes }, ...steps({}))).toMatch(
      /^read in the transaction that has written @ select sum/,
    );
    expect(advised({ ...RACE, changes }, ...steps({ transaction: 90, staysOpen: true }))).toMatch(/^no repair/);
  });

  test.each([
    [NONE, "lock before you check or count"],
    [{}, "check and write in one step"],
  ])("a read with %j before an update gets: %s", (result, title) => {
    const check = "select id from seats where owner = ?";
    expect(advised(RACE, ...raced([[check, result]], ["update seats set owner = ?", INSERT]))).toBe(
      `${title} @ ${check}`,
    );
  });

  test("a cleanup is blamed only if the claim is gone after it", () => {
    const sweep = "delete from keys where state = ?";
    const steps = (result: string): StatementSketch[] => [
      [0, "insert into keys values (?)", KEY],
      [0, sweep, { isBackground: true }],
      [0, "update keys set state = ?", { ...KEY, result }],
    ];
    expect(advised(RACE, ...steps("UPDATE 0"))).toBe(`let the cleanup spare keys that are in progress @ ${sweep}`);
    expect(advised(RACE, ...steps("UPDATE 1"))).not.toContain("cleanup");
  });

  test("work that outlasts its lease must be fenced", () => {
    expect(advised({ ...RACE, end: { hasExpired: true } }, [1, INSERT], [0, INSERT])).toMatch(/^stop stalled work/);
  });
});

describe("a repeat", () => {
  test("a 500 from a unique constraint is blamed on the refused write, and not on an earlier read", () => {
    const route = { statuses: [201, 500], repeat: { effect: "refused", status: 500 } } as const;
    const read = "select * from invoices";
    const refused = { ...FAILS, result: "error 23505: duplicate key value" };
    expect(advised(route, [0, read], [0, INSERT], [1, read], [1, INSERT, refused])).toBe(
      `give a retry the first result, and not the error of the unique constraint @ ${INSERT}`,
    );
  });

  test("a claim whose result is ignored is named", () => {
    const claim = "insert into keys values (?) on conflict do nothing";
    const again = { ...KEY, result: "INSERT 0 0" };
    expect(advised({ rows: 2 }, [0, claim, KEY], [0, INSERT], [1, claim, again], [1, INSERT])).toBe(
      `claim the key, do the work, and store the response in one transaction @ ${claim}`,
    );
  });

  test.each([
    ["payments", { amount: "30" }, "go on only if"],
    ["customers", {}, "no repair @ update wallets"],
  ])("an insert into %s %j that changes no row gets: %s", (table, cells, start) => {
    const changes = {
      once: [row(table, cells), set("balance", "0", "30")],
      actual: [row(table, cells), set("balance", "0", "60")],
    };
    const [insert, update] = [
      `insert into ${table} values (?) on conflict do nothing`,
      "update wallets set balance = balance + ?",
    ];
    expect(
      advised({ changes }, [0, insert], [0, update], [1, insert, { result: "INSERT 0 0" }], [1, update]),
    ).toContain(start);
  });

  test("the lock of a row is no lookup of the key", () => {
    const lock = ["select * from wallets for update", { kind: "write" }] as const;
    expect(advised({ rows: 2 }, [0, ...lock], [0, INSERT], [1, ...lock], [1, INSERT])).toMatch(/^record the key/);
  });

  test("a repeat that is recognised must not change the state", () => {
    const [lookup, update] = ["select * from receipts", "update gifts set status = ?"];
    const changes = {
      once: [set("status", "open", "paid", "gifts")],
      actual: [set("status", "open", "held", "gifts")],
    };
    expect(advised({ changes }, [0, lookup, NONE], [0, update], [1, lookup], [1, update])).toBe(
      `let a repeat leave the state as it is @ ${update}`,
    );
  });

  test.each([
    ["as the user of GET /me", "make the user part of the key"],
    ["with the key of POST /cards", "keep the keys of each route apart"],
  ])("a request %s that is not executed gets: %s", (words, title) => {
    const [name, lookup] = ["POST /orders #1", "select * from keys where key = ?"];
    const route = {
      trial: { kind: "variation", sent: [name, `${name} ${words}`] },
      end: { expects: [[name]] },
    } as const;
    expect(advised(route, [0, INSERT], [1, lookup, KEY], [1, "select * from orders"])).toBe(`${title} @ ${lookup}`);
  });
});

describe("a fault", () => {
  const TWICE = { rows: 2, trial: FAULT, statuses: [500, 201] } as const;

  test("a key in Redis beside an effect in SQL belongs into its transaction, unless SQL has it too", () => {
    const save = "set keys:? ? EX ?";
    const steps: StatementSketch[] = [
      [0, INSERT],
      [0, save, { ...KEY, ...FAILS }],
      [1, INSERT],
      [1, save, KEY],
    ];
    expect(advised(TWICE, ...steps)).toBe(
      `claim the key, do the work, and store the response in one transaction @ ${save}`,
    );
    expect(advised(TWICE, [0, "select * from keys", KEY], ...steps)).toMatch(/^no repair/);
  });

  test("an error handler must not delete a completed key", () => {
    const [open, removal] = [{ transaction: 90, staysOpen: true } as const, "delete from keys where key = ?"];
    expect(
      advised(
        TWICE,
        [0, "insert into keys values (?)", { ...KEY, ...open }],
        [0, INSERT, open],
        [0, "commit", { transaction: 90, kind: "commit" }],
        [0, removal, KEY],
        [1, INSERT],
      ),
    ).toBe(`free a key only if this request holds it and has not completed it @ ${removal}`);
  });

  test.each([
    ["set lock:? ? NX", "give the lock an expiry"],
    ["set lock:? ? PX ? NX", "no repair"],
  ])("a lock that %s takes, and that blocks each retry, gets: %s", (lock, title) => {
    const route = { rows: 0, trial: FAULT, statuses: [500, 409], end: { agedMs: 600_000 } } as const;
    expect(advised(route, [0, lock, { result: "OK" }], [0, INSERT, FAILS], [1, lock, { result: "null" }])).toContain(
      title,
    );
  });

  test("an acknowledgement before any write is blamed on the handler", () => {
    const read = "select * from hooks";
    expect(advised(LOST, [0, read], [0, INSERT, { ...LATE, ...FAILS }])).toBe(
      `store the work before you acknowledge it @ ${read}`,
    );
  });

  test("a write to SQLite that is refused after the response gets the same repair", () => {
    expect(advised({ ...LOST, end: {} }, [0, INSERT, { ...LATE, ...FAILS }])).toMatch(/^store the work before/);
  });

  test("a commit after the response is named", () => {
    const commit = { ...LATE, ...FAILS, transaction: 90, kind: "commit" } as const;
    expect(advised(LOST, [0, INSERT, { transaction: 90, staysOpen: true }], [0, "commit", commit])).toBe(
      `commit before you respond @ ${INSERT}`,
    );
  });

  test("a worker that removes its job first is not told to store the work", () => {
    const [job, take] = [{ worker: "worker" }, "delete from jobs returning *"];
    expect(
      advised(
        LOST,
        [0, "insert into jobs values (?)"],
        [0, take, { ...job, ...LATE }],
        [0, INSERT, { ...job, ...FAILS, at: 26_000 }],
      ),
    ).toBe(`keep a job until its work is done @ ${take}`);
  });

  test("a refused read between two writes gets the advice of one transaction, and one after the last write does not", () => {
    const step = {
      do: "fail",
      member: "",
      fault: { id: "write-refused", at: { kind: "read", place: "wallets" } },
    } as const;
    const route = { ...TWICE, trial: { ...FAULT, plan: { kind: "fault", words: "", steps: [step] } } } as const;
    const steps: StatementSketch[] = [
      [0, INSERT],
      [0, "select * from wallets", FAILS],
      [1, INSERT],
    ];
    expect(advised(route, ...steps, [1, "update wallets set balance = ?"])).toMatch(/^commit all writes/);
    expect(advised(route, ...steps)).toMatch(/^no repair/);
  });

  test("a stored 5xx is blamed on the write that stores it, and a lasting 409 is not", () => {
    const store = "update keys set status = ?";
    const steps: StatementSketch[] = [
      [0, "insert into keys values (?)", KEY],
      [0, INSERT, FAILS],
      [0, store, KEY],
      [1, "select * from keys", KEY],
    ];
    const retriedWith = (status: number) => advised({ rows: 0, trial: FAULT, statuses: [500, status] }, ...steps);
    expect(retriedWith(500)).toBe(`do not store a 5xx as the response of a key @ ${store}`);
    expect(retriedWith(409)).not.toContain("5xx");
  });

  test("a write that a second database lacks must be repeated", () => {
    const changes = { once: [row("grants"), row("orders", { amount: "50" })], actual: [row("grants")] };
    const steps: StatementSketch[] = [
      [0, "insert into grants values (?)"],
      [0, INSERT, { ...FAILS, connection: 9 }],
      [1, "select * from grants"],
    ];
    const advice = (hasOneDatabase: boolean) =>
      advised({ trial: { ...FAULT, hasOneDatabase }, changes, statuses: [500, 201] }, ...steps);
    expect(advice(false)).toBe(`make this write safe to repeat, and repeat it with every retry @ ${INSERT}`);
    expect(advice(true)).not.toContain("safe to repeat");
  });

  test("an ignored error of a read is blamed, and not the write that it undoes", () => {
    const changes = { once: [row("orders", { amount: "50" })], actual: [] };
    const read = "select id from alerts";
    expect(
      advised({ trial: FAULT, changes }, [0, INSERT, { transaction: 1 }], [0, read, { ...FAILS, transaction: 1 }]),
    ).toBe(`do not ignore an error inside a transaction @ ${read}`);
  });

  test("a swallowed error is named", () => {
    const changes = { once: [row("boards"), row("orders", { amount: "50" })], actual: [row("boards")] };
    expect(advised({ trial: FAULT, changes }, [0, "insert into boards values (?)"], [0, INSERT, FAILS])).toBe(
      `do not respond with a success after a failed write @ ${INSERT}`,
    );
  });

  test("a failure without a repair still has a line", () => {
    expect(advised(TWICE, [0, "select 1"], [0, INSERT], [1, INSERT], [1, "select 1"])).toBe(`no repair @ ${INSERT}`);
  });
});
