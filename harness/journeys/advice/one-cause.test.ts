import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes, type StatementSketch } from "../../dev/testing/route-sketch.ts";
import { FAULT, row } from "../../dev/testing/trial-sketch.ts";
import { RACE_IN_ROUTE, type TrialIdentity } from "../../model/run/trial-identity.ts";
import { otherHarmsOf } from "../../report/reporters/failures/advice-lines.ts";
import { toldCauses } from "../../report/reporters/failures/told-causes.ts";

const KEY = { hasKey: true } as const;
const INSERT = "insert into orders values (?)";
const RACE = { rows: 2, trial: { kind: "interleaving" } } as const;
const TWICE = { rows: 2, trial: FAULT, statuses: [500, 201] } as const;

const causesOf = (...routes: RouteSketch[]) => toldCauses(reportOfRoutes(routes));
const adviceOf = (route: Partial<RouteSketch>, ...statements: StatementSketch[]) =>
  causesOf({ route: "POST /orders", ...route, statements })[0]?.lead.advice;

/** A middleware that looks the key up, and stores it after the work. */
function lateKey(table: string, keys = "keys"): RouteSketch {
  const save = `insert into ${keys} values (?) on conflict (key) do nothing`;
  const statements = ([0, 1] as const).flatMap((request): StatementSketch[] => [
    [request, `select * from ${keys}`, { ...KEY, result: "SELECT 0" }],
    [request, `insert into ${table} values (?)`],
    [request, save, { ...KEY, result: `INSERT 0 ${1 - request}` }],
  ]);
  return { ...RACE, route: `POST /${table}`, table, statements };
}

const SHARED_KEY: RouteSketch = {
  route: "POST /cards",
  trial: { kind: "variation", sent: ["POST /cards #1", "POST /cards #1 as the user of GET /me"] },
  end: { expects: [["POST /cards #1"]] },
  statements: [[1, "select * from keys", KEY]],
};

test("the failures of one middleware are one cause, whose repair names each transaction", () => {
  const [cause, ...others] = causesOf(SHARED_KEY, lateKey("orders"), { ...lateKey("refunds"), ...TWICE });
  expect(others).toEqual([]);
  expect(cause?.operations).toEqual(["POST /orders", "POST /refunds", "POST /cards"]);
  const text = cause?.lead.advice?.text;
  expect(text).toMatch(
    /new transaction around `insert into orders.*Roll back.*id of the user.*For POST \/refunds, use/,
  );
  expect(text).not.toContain("needs a unique index");
});

test("a repeat with a long key does not stand for a failed plain repeat", () => {
  const repeatOf = (name: string, form: string, family: "repeat" | "late-repeat"): RouteSketch => ({
    route: "POST /orders",
    rows: 2,
    trial: { sent: [name + form, name + form] },
    end: { identity: { family, name: `a repeat${form}` }, expects: [[name]] },
  });
  const plain = repeatOf("POST /orders #1", "", "repeat");
  expect(causesOf(plain, repeatOf("POST /orders #2", " with a long key", "late-repeat"))).toHaveLength(2);
});

test("a pause that ends with an error is no cause of its own, if that error alone does the same harm", () => {
  const paused: RouteSketch = { ...RACE, route: "POST /orders", end: { hasLateFault: true, hasExpired: true } };
  const failed: RouteSketch = { ...TWICE, route: "POST /orders" };
  expect(causesOf(paused, failed)).toHaveLength(1);
  expect(causesOf({ ...paused, table: "refunds" }, failed)).toHaveLength(2);
});

test("a crash that only keeps a middleware from storing its response is no cause of its own", () => {
  const fault = { id: "kill", at: { kind: "commit", place: "keys" } } as const;
  const plan = { kind: "fault", words: "a kill", steps: [{ do: "fail", member: "POST /orders #1", fault }] } as const;
  const crash: RouteSketch = {
    route: "POST /orders",
    statuses: [500, 409],
    trial: { ...FAULT, plan },
    statements: [
      [0, "select * from keys", KEY],
      [0, INSERT],
      [1, "select * from keys", KEY],
    ],
  };
  expect(causesOf(crash)[0]?.lead.advice?.id).toBe("commit-writes-together");
  expect(causesOf(crash, lateKey("orders"))).toHaveLength(1);
});

test("two middlewares stay apart", () => {
  expect(causesOf(lateKey("orders"), lateKey("refunds", "claims"))).toHaveLength(2);
});

test("a claim that is first in the transaction of its work is not told to move", () => {
  const statements = ([0, 1] as const).flatMap((request): StatementSketch[] => [
    [request, "insert into keys values (?)", { ...KEY, transaction: request, result: `INSERT 0 ${1 - request}` }],
    [request, INSERT, { transaction: request }],
  ]);
  expect(adviceOf({ rows: 2 }, ...statements)?.text).toMatch(/^If it changes no row/);
});

test("a refusal that leaves its claim is told to free it, and not to obey the guard that it obeys", () => {
  const [name, take] = ["POST /orders #1", "update stock set n = n - 1 where n > 0"];
  const advice = adviceOf(
    { rows: 2, statuses: [201, 409], trial: { sent: [name, `${name} with a new key`] }, end: { expects: [[name]] } },
    [0, INSERT, KEY],
    [0, take],
    [1, INSERT, KEY],
    [1, take, { result: "UPDATE 0" }],
  );
  expect(advice?.id).toBe("end-refused-claim");
});

test("background work that ignores its key gets a repair", () => {
  const advice = adviceOf({ rows: 2 }, [0, INSERT, { at: 25_000 }], [1, INSERT, { at: 26_000 }]);
  expect(advice?.title).toBe("store one job for each key before you respond");
});

test("a job is told to commit its end with its work, unless it does", () => {
  const [job, end] = [{ worker: "worker" }, "delete from jobs"];
  const idWith = (transaction: number) =>
    adviceOf(
      { ...TWICE, end: { isInJob: true } },
      [0, INSERT, job],
      [0, INSERT, job],
      [0, end, { ...job, transaction }],
    )?.id;
  expect([idWith(2), idWith(1)]).toEqual(["commit-job-with-effect", undefined]);
});

test("a request that goes on after a failed lookup of its key is told to stop", () => {
  const advice = adviceOf(TWICE, [0, "select * from keys", { ...KEY, hasFailed: true }], [0, INSERT], [1, INSERT]);
  expect(advice?.id).toBe("stop-after-failed-lookup");
});

test("a request that commits its work after a conflict of its key is told to roll back", () => {
  const claim = "insert into keys values ($1) on conflict do nothing";
  const idWith = (result: string) =>
    adviceOf(
      TWICE,
      [0, INSERT, { transaction: 1 }],
      [0, claim, { ...KEY, transaction: 1 }],
      [1, INSERT, { transaction: 2 }],
      [1, claim, { ...KEY, transaction: 2, result }],
    )?.id;
  expect(idWith("INSERT 0 0")).toBe("stop-after-lost-claim");
  expect(idWith("INSERT 0 1")).not.toBe("stop-after-lost-claim");
});

test("a read whose update checks a version is not blamed", () => {
  const idWith = (update: string) =>
    adviceOf(RACE, [0, "select * from wallets"], [1, update], [1, INSERT], [0, update], [0, INSERT])?.id;
  expect(idWith("update wallets set n = ? where id = ?")).toBe("guard-the-write");
  expect(idWith("update wallets set n = ? where id = ? and version = ?")).toBeUndefined();
});

test.each([
  ["POST / at webhook", "refunds"],
  ["POST /v1/track at crm", "refunds"],
  ["POST /v1/refunds at bank", "POST /v1/refunds at bank"],
])("a double refund that also repeats %s is headed by %s", (place, first) => {
  const once = [row("refunds", { amount: "50" }), { kind: "call", place, cells: { "body/amount": "50" } } as const];
  const [cause] = causesOf({ route: "POST /refunds", changes: { once, actual: [...once, ...structuredClone(once)] } });
  expect(cause?.lead.route?.places[0]).toBe(first);
});

const DUPLICATE = { family: "duplicate-race", name: "a race with its duplicate" } as const;

/** A race that doubles one of two tables. */
function raceFor(table: string, identity: TrialIdentity = DUPLICATE): RouteSketch {
  const once = [row("orders"), row("invoices")];
  return { ...RACE, route: "POST /orders", changes: { once, actual: [...once, row(table)] }, end: { identity } };
}

test("a race that does other harm with another pause is printed once, with both harms", () => {
  const other = raceFor("invoices");
  const sent = ["POST /orders #1", "POST /orders #1"];
  const [cause, ...others] = causesOf(raceFor("orders"), { ...other, trial: { ...other.trial, sent } });
  expect(others).toEqual([]);
  expect(cause && otherHarmsOf(cause)).toHaveLength(1);
});

test("the figures of another kind of trial come with the name of that trial", () => {
  const both = raceFor("orders", RACE_IN_ROUTE);
  const actual = [...(both.changes?.actual ?? []), row("invoices")];
  const [cause] = causesOf(raceFor("orders"), { ...both, changes: { ...both.changes, actual } });
  expect(cause && otherHarmsOf(cause)).toEqual([`2 new rows in invoices, not 1 (with ${RACE_IN_ROUTE.name})`]);
});

test("a failure with a fault says why it has no script", () => {
  expect(causesOf({ route: "POST /orders", ...TWICE })[0]?.lead.script).toEqual({
    whyNot: "this failure needs an injected fault",
  });
});

test("a duplicate is blamed for releasing a lock only if it has not taken it", () => {
  const take = "insert into locks values (?)";
  const titleWith = (result: string) =>
    adviceOf({ ...RACE, statuses: [201, 409] }, [0, take], [1, take, { result }], [1, "delete from locks"], [0, INSERT])
      ?.title;
  expect([titleWith("INSERT 0 0"), titleWith("INSERT 0 1")]).toEqual([
    "release a lock only if this request holds it",
    undefined,
  ]);
});

test("the worst member leads a cause, also if its trace suggests another repair", () => {
  const mild: RouteSketch = {
    route: "POST /orders",
    trial: FAULT,
    statuses: [500, 409],
    statements: [
      [0, INSERT],
      [0, "insert into keys values (?)", KEY],
      [1, "select * from keys", { ...KEY, result: "SELECT 0" }],
      [1, "select * from orders"],
    ],
  };
  const once = [row("refunds", { amount: "50" })];
  const worst: RouteSketch = {
    ...TWICE,
    route: "POST /refunds",
    changes: { once, actual: [...once, ...structuredClone(once)] },
    statements: [
      [0, "select * from keys", { ...KEY, hasFailed: true }],
      [0, "insert into refunds values (?)"],
      [1, "insert into refunds values (?)"],
    ],
  };
  const [[alone], [cause, ...others]] = [causesOf(mild), causesOf(mild, worst)];
  expect(others).toEqual([]);
  expect(cause?.lead.route?.name).toBe("POST /refunds");
  expect(cause?.lead.advice?.title).toBe(alone?.lead.advice?.title);
  expect(cause && otherHarmsOf(cause)).toEqual([alone?.lead.route?.harms?.[0]?.text ?? alone?.lead.route?.problem]);
  expect(cause?.id).toBe(alone?.id);
});
