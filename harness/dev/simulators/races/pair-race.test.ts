import { expect, test } from "vitest";
import { lackOf, tryPair } from "../../../journeys/trials/columns/races/pair-race.ts";
import { type Pair, pairsOf } from "../../../journeys/trials/columns/races/pairs.ts";
import type { Conflict } from "../../../journeys/trials/experiments/rivals/conflicts.ts";
import { idIn, type Script, script } from "./scripted-service.ts";
import { edit, move, ORDERED, onOrder, order, PAY, signUp } from "./shop.ts";
import { extentOf, racesOf, standIn } from "./stand-in-route.ts";

const KEY = { key: "6f1c2a9e-3b7d-4e58-9a01-c4d5e6f7a8b9", onceBy: "header" } as const;
const BUY = `${move("orders", "new", "paid")}, ${edit("shelf")}`;
const ann = (name: string, does: string, more: Partial<Script> = {}) => script(name, does, { user: 1, ...more });

/** Races the last request with the named one. */
async function linesWith(name: string, scripts: readonly Script[], isQuick = true) {
  const route = standIn(scripts, -1);
  const pair = pairsOf(route).find(({ other }) => other.name === name) as Pair;
  const { result, reason } = await tryPair(route, pair, extentOf(isQuick));
  const met = route.run.gaps.flatMap(({ rule, candidate }) =>
    rule === "met-in-other-race" ? `met: ${candidate}` : [],
  );
  return [reason ? `${result}: ${reason}` : result, ...racesOf(route), ...met];
}

test.for<[string, Script[], string[]]>([
  [
    "meets a new user on a shared row",
    [...ORDERED, onOrder("A", BUY)],
    ["raced", "A waits for A as a new user", "met: a race with A on orders"],
  ],
  [
    "races again for the last item",
    [signUp(), ann("A", "select stock, take stock, commit stock")],
    [
      "raced",
      "A waits for A as a new user",
      "A waits for A as a new user with stock.state set to 1",
      "met: a race with A on stock",
    ],
  ],
  [
    "stays open on a shared row without a second user",
    [ann("A", edit("a"))],
    ["unbuilt: the test has one customer, and no sign-up to repeat. Add a sign-up or a second user"],
  ],
  [
    "needs no second user if a new key runs again",
    [ann("A", edit("a"), KEY)],
    ["raced", "A waits for A with a new key"],
  ],
  [
    "needs a second user if a new key is refused",
    [ann("A", move("a", "new", "used"), KEY)],
    [
      "unbuilt: the test has one customer, and no sign-up to repeat. Add a sign-up or a second user",
      "A waits for A with a new key",
    ],
  ],
  [
    "races each second operation",
    [ann("A", edit("a"), { ...KEY, nearUsers: [[["authorization", `Bearer ${idIn("users", 2)}`]]] })],
    ["raced", "A waits for A with a new key", "A waits for A as the user of its test #1 with a new key"],
  ],
  [
    "stays open if the second sign-up fails",
    [{ ...signUp(), does: "need gate new, update gate shut, insert users, commit users" }, ann("A", edit("a"), KEY)],
    ["unbuilt: signup was refused with 409", "A waits for A with a new key"],
  ],
  [
    "meets a new user where a limit is a count of rows",
    [signUp(), ann("A", "select seats, insert seats, commit seats")],
    ["raced", "A waits for A as a new user"],
  ],
  [
    "races other values for the row that it overwrites",
    [script("A", "select a, update a sent, commit a", { body: { sent: "Lisbon" } })],
    ["raced", "A waits for A with other values"],
  ],
  [
    "sends a second operation beside its job",
    [script("A", `${edit("a")}, job, select a, call bank`, KEY)],
    ["raced", "A waits for A with a new key", "the job of A waits for A with a new key"],
  ],
])("beside its own kind, a request %s", async ([, scripts, lines]) => {
  expect(await linesWith("A", scripts)).toEqual(lines);
});

test.for<[string, Script[], string[]]>([
  [
    "are aimed at one object",
    [...ORDERED, PAY, order(), onOrder("cancel", move("orders", "new", "gone"), 2)],
    ["raced", "cancel waits for pay for the same object", "pay for the same object waits for cancel"],
  ],
  [
    "of two users are sent by one of them",
    [...ORDERED, PAY, signUp("bob"), order(2), onOrder("cancel", move("orders", "new", "gone"), 2, { user: 2 })],
    ["raced", "cancel waits for pay for the same object", "pay for the same object waits for cancel"],
  ],
  [
    "are apart if one works only after the other",
    [...ORDERED, PAY, onOrder("ship", move("orders", "paid", "out"))],
    ["apart"],
  ],
  [
    "meet between two commits if one works only after the other",
    [...ORDERED, onOrder("pay", BUY), onOrder("ship", move("orders", "paid", "out"))],
    ["apart", "pay waits for ship"],
  ],
  [
    "stay open if no setup makes both ready",
    [
      script("pay", move("a", "new", "paid")),
      script("pack", move("a", "paid", "packed"), { answer: "untested" }),
      script("ship", move("a", "packed", "out")),
    ],
    ["unbuilt: ship was refused with 409"],
  ],
  [
    "stay open on a shared row if only one user may send them",
    [...ORDERED, onOrder("pay", edit("a")), ann("tip", `need gate new, ${edit("a")}`)].with(0, {
      ...signUp(),
      does: "need b new, update b shut, insert users, commit users",
    }),
    ["unbuilt: signup was refused with 409", "tip waits for pay", "pay waits for tip"],
  ],
  [
    "race on a shared row as two users, and on their own row as one",
    [...ORDERED, onOrder("pay", `${edit("orders")}, ${edit("a")}`), onOrder("tip", `${edit("orders")}, ${edit("a")}`)],
    [
      "raced",
      "tip waits for pay as a new user",
      "pay as a new user waits for tip",
      "tip waits for pay",
      "pay waits for tip",
    ],
  ],
  [
    "also race as one user if each reads what the other writes",
    [signUp(), ann("pay", `select b, insert c, ${edit("a")}`), ann("tip", `select c, insert b, ${edit("a")}`)],
    [
      "raced",
      "tip waits for pay as a new user",
      "pay as a new user waits for tip",
      "tip waits for pay",
      "pay waits for tip",
    ],
  ],
  [
    "also race beside the job of either",
    ["pay", "tip"].map((name) => script(name, `${edit("a")}, job, select a, call bank`)),
    ["raced", "tip waits for pay", "pay waits for tip", "the job of tip waits for pay", "the job of pay waits for tip"],
  ],
  [
    "meet beside a job if one works only after the other",
    [script("pay", `${move("a", "new", "paid")}, job, select a, call bank`), script("ship", move("a", "paid", "out"))],
    ["raced", "the job of pay waits for ship"],
  ],
])("two requests %s", async ([, scripts, lines]) => {
  expect(await linesWith("pay", scripts)).toEqual(lines);
});

test.for<[string, Script[], string[]]>([
  [
    "a read",
    [script("pay", `select b, ${edit("a")}`), script("tip", `insert b, ${edit("a")}`)],
    ["met: a race with pay on a"],
  ],
  [
    "a created row that the rival has avoided",
    [order(0), ...["pay", "tip"].map((name) => onOrder(name, `${edit("orders")}, ${edit("a")}`, 1, { user: 0 }))],
    [],
  ],
  [
    "a created row that both have written",
    [
      { ...order(0), answer: "untested" },
      ...["pay", "tip"].map((name) => onOrder(name, `${edit("orders")}, ${edit("a")}`, 1, { user: 0 })),
    ],
    ["met: a race with pay on orders"],
  ],
  ["a seeded row", ["pay", "tip"].map((name) => script(name, `${edit("a")}, ${edit("b")}`)), []],
])("met-in-other-race spares only a quick run, and no row of the seed data (%s)", async ([, scripts, lines]) => {
  const metIn = async (isQuick: boolean) =>
    (await linesWith("pay", scripts, isQuick)).filter((line) => line.startsWith("met"));
  expect(await metIn(true)).toEqual(lines);
  expect(await metIn(false)).toEqual([]);
});

test.for<[string, object, object, string | undefined]>([
  ["row", {}, {}, undefined],
  ["column", {}, {}, "no setup made both ready"],
  ["row", {}, { ready: {} }, "one of them ends the session that both use"],
  ["row", { before: {} }, { isApart: true, problemOfCustomer: "403" }, "403"],
])("a conflict without a race stays open, unless one side creates its row (%#)", ([kind, row, meeting, reason]) => {
  const conflict = { kind, sides: [{ row: { before: {} } }, { row }] } as unknown as Conflict;
  expect(lackOf(conflict, { between: [], isApart: false, ...meeting }, false)).toBe(reason);
});

test("two requests are not apart if the rival only inserts another row after its anchor", async () => {
  const route = standIn([script("pay", move("a", "new", "paid")), script("ship", move("a", "paid", "out"))], -1);
  Object.assign(route.request, { does: "need a paid, insert a, commit a" });
  const pair = pairsOf(route).find(({ other }) => other.name === "pay") as Pair;
  expect((await tryPair(route, pair, extentOf(true))).result).toBe("unbuilt");
});
