import { expect, onTestFinished, test, vi } from "vitest";
import { tablesIn } from "../../../journeys/play/state/checkpoint.ts";
import { mayReadNumbers } from "../../../journeys/trials/experiments/limits/checks.ts";
import { storedHeadroom } from "../../../journeys/trials/experiments/limits/headroom.ts";
import { limitsOf } from "../../../journeys/trials/experiments/limits/route-limits.ts";
import { editOf } from "../../../journeys/trials/experiments/limits/stored-edits.ts";
import { parametersOf, storedOf, writeEdit } from "../../../journeys/trials/experiments/limits/stored-probe.ts";
import { rowsOf } from "../../../model/run/table-state.ts";
import { type Call, routeIn, type World } from "./route.ts";
import { type Endpoint, payment, type Store, stepsOf } from "./service.ts";

/** Runs the probe on a test that sends `world.calls`, and then the same request for each of two users. */
async function probed(endpoint: Endpoint, world: Partial<World> = {}) {
  const two = ["/users/1/pay", "/users/2/pay"].map((path) => ({ path, body: { amount: 10 }, ...endpoint }));
  const made = routeIn({
    seed: { wallets: [{ balance: 90, cap: 90 }] },
    ...world,
    calls: [...(world.calls ?? []), ...two],
  });
  const stored = await storedOf(made.route, { members: ["POST /users/:id/pay", made.route.run.name], from: {} });
  return { ...made, stored, counters: parametersOf(made.route, stored, stored.checked, new Map()).counters };
}

const bill = (sql: string, places = ["bills"]): Endpoint => ({
  sql,
  handle: (store, { id, amount }) => places.map((place) => store.insert(place, { user_id: id, amount })),
});
const [SUM, ROWS] = ["sum of bills.amount", "rows of bills"];

test.for<[string, string[]]>([
  ["select count(*) from bills", [`total ${ROWS}`]],
  ["select sum(fee) from bills", [ROWS]],
  ["select count(*) from bills, select bills", [SUM, `total ${ROWS}`]],
  ["insert bills, select sum(fee) from bills union select sum(amount) from bills", [`total ${SUM}`]],
  ["update bills, insert bills", [SUM, ROWS]],
  ["insert bills, job, select jobs, select sum(amount) from bills", [`total ${SUM}`]],
  ["select count(*) from jobs", ["total rows of jobs"]],
  ["select logs, insert bills", []],
  ...["select count(*) from users, select view", "select *, insert bills", "call bank"].map(
    (sql): [string, string[]] => [sql, [SUM, ROWS, "sum of jobs.amount", "rows of jobs"]],
  ),
])("the statements '%s' give the counters %j", async ([sql, ids]) => {
  const { counters } = await probed(bill(sql, ["bills", "jobs", "logs"]));
  expect(counters.map(({ id, isTotalled }) => (isTotalled ? `total ${id}` : id))).toEqual(ids);
});

test("a view may sum up rows that the visible statements only count", async () => {
  const { counters } = await probed(bill("select count(*) from bills, select view"));
  expect(counters.map(({ id, hasOtherOwner }) => [id, hasOtherOwner])).toEqual([
    [SUM, true],
    [ROWS, true],
  ]);
});

test("a transfer checks the row that both requests change, beside a row of its own", async () => {
  const handle: Endpoint["handle"] = (store, { id }) => [
    store.add("wallets.balance", 1, id),
    store.add("wallets.balance", -1, 3),
  ];
  const { stored } = await probed(
    { ...payment(), handle },
    { seed: { wallets: [5, 5, 5].map((balance) => ({ balance })) } },
  );
  expect(stored.checked.map(({ id }) => id)).toEqual(["falling wallets.balance"]);
});

test("a select, an update, a merge, and a view may read a table, but an insert does not", () => {
  const reads = ["select t", "update t", "merge t", "select view", "select other"];
  expect(reads.filter((sql) => !mayReadNumbers(stepsOf(`insert t, ${sql}`), "t"))).toEqual(["select other"]);
});

test.for<[string[][], boolean]>([
  [[], false],
  [[["balance", "cap"]], false],
  [[["balance", "cap"], ["balance"]], true],
])("a balance counts as refilled only if a request raises it and no other limit (%j)", async ([raises, isRefilled]) => {
  const calls = raises.map(
    (columns): Call => ({
      path: `/${columns.join("-")}`,
      sql: "",
      handle: (store) => [store.insert("logs"), columns.map((column) => store.add(`wallets.${column}`, 5))],
    }),
  );
  expect((await probed(payment(), { calls })).counters).toMatchObject([{ isRefilled }]);
});

test.for<[number[], string]>([
  [[200, 200], "both"],
  [[200, 402, 200], "one"],
  [[200, 402, 402], "none"],
  [[402], "none"],
  [[500], "none"],
  [[200, 500, 500, 200], "one"],
  [[200, 500, 200], "none"],
  [[0], "unknown"],
  [[200, 0], "unknown"],
])("the statuses %j on edited rows mean room for %s", async ([statuses, headroom]) => {
  const script: number[] = [];
  const handle = (store: Store) => store.add("wallets.balance", -10) && (script.shift() ?? 200);
  const { route, stored } = await probed({ ...payment(), handle });
  script.push(...statuses);
  expect([await storedHeadroom(route, stored, stored.members, {}), script]).toEqual([headroom, []]);
});

test("a success that moves only one of its counters is a refusal", async () => {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 1_000));
  onTestFinished(() => clock.mockRestore());
  const { route, stored } = await probed({
    sql: "",
    handle: (store, input) => [store.insert("bills"), payment().handle(store, input)],
  });
  expect(await storedHeadroom(route, stored, stored.members, { "falling wallets.balance": 7 })).toBe("one");
});

test("rows are still copied if a constraint forbids the negative row that keeps their sum", async () => {
  const { route, stored } = await probed(bill("select bills"), {
    edit: (wanted) =>
      rowsOf(tablesIn(wanted).get("bills")).some((row) => Number(row["amount"]) < 0) ? "refused" : "written",
  });
  expect(await writeEdit(route.target, stored.numbers, { [SUM]: 0, [ROWS]: 3 })).toBe(true);
});

test("an edit has failed if the store skips the rows of one of two tables", async () => {
  const { route, stored } = await probed(bill("", ["bills", "fees"]));
  const { target } = route;
  const edit = target.state.edit.bind(target);
  target.state.edit = (change) => edit((now) => change(now) && editOf(stored.numbers, { [ROWS]: 9 }).apply(now));
  expect(await writeEdit(target, stored.numbers, { [ROWS]: 9, "rows of fees": 9 })).toBe(false);
});

test.for(["scard", "ZCARD", "llen", "hlen", "xlen", "zcount", "get"])(
  "collections in Redis stay open only if a command counts them (%s)",
  async (command) => {
    const places = ["redis:seats", "redis:guests"];
    const { route, stored, unplayed } = await probed(bill(`${command}, sadd`, [...places, "bills"]));
    await limitsOf(route, {
      name: { id: "two" },
      stored,
      moves: [],
      amounts: [],
      mayHideCounter: false,
      headroom: async () => "both",
    });
    expect(unplayed()).toEqual(
      command === "get" ? [] : places.map((place) => `open: a limit on the members of ${place} for two`),
    );
  },
);
