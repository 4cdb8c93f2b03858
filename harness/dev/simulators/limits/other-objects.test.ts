import { expect, test } from "vitest";
import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import { tryOtherObjects } from "../../../journeys/trials/columns/races/limit-trials.ts";
import { furtherObjects, makerOf, shareState } from "../../../journeys/trials/experiments/requests/further-objects.ts";
import { type Call, KEY, racesOf, routeIn, type World } from "./route.ts";
import { payment } from "./service.ts";

const order: Call = {
  path: "/orders",
  key: KEY,
  body: { amount: 10 },
  sql: "insert orders, commit orders",
  handle: (store, { amount }) => store.insert("orders", { amount, paid: 0 }),
};
const pay: Call = {
  path: "/orders/1/pay",
  sql: `update orders, ${payment().sql}`,
  handle: (store, input) => {
    const reply = payment().handle(store, { ...input, amount: store.get("orders.amount", input.id) });
    return typeof reply === "number" ? reply : store.add("orders.paid", 1, input.id);
  },
};
const shop = (balance: number, call: Partial<Call> = {}): World => ({
  seed: { wallets: [{ balance }] },
  calls: [order, { ...pay, ...call }],
});
const TWO = "after 1 more POST /orders";
const NEAR = [TWO, "when 2 other objects had left room for one more"];
const OPEN = "open: a race on two objects";
const repeatable = (read: string): World => ({ ...shop(30, { sql: `${read}, ${pay.sql}` }), runsAgain: true });

test.for<[string, World, string[]]>([
  ["two orders race for one wallet, and again at its limit", shop(30), NEAR],
  [
    "larger orders reach a far limit",
    { ...shop(1_000), edit: () => "refused" },
    [TWO, expect.stringMatching(/^when 1 other object had left room for one more, at [5-9]\d times/)],
  ],
  ["state in memory leaves the race of two objects open", { ...shop(30), restarts: true }, [OPEN]],
  [
    "a repeatable request that sums what it writes races on two objects",
    repeatable("select sum(amount) from orders"),
    NEAR,
  ],
  [
    "a repeatable request that counts what it writes races on two objects",
    repeatable("select count(*) from wallets"),
    NEAR,
  ],
  ["a repeatable request that reads a view races on two objects", repeatable("select view"), NEAR],
  ["a repeatable request that counts other rows is left to its pairs", repeatable("select count(*) from users"), []],
])("%s", async ([, world, races]) => {
  expect((await racesOf(tryOtherObjects, world)).filter((one) => !one.startsWith("never-refused"))).toEqual(races);
});

/** Builds a service in which an order must be paid before it can be loaded into a van. */
function shipping(balance: number, isSteady = (_id: number) => true): World {
  const ship: Call = {
    path: "/orders/1/ship",
    sql: "select orders, select count(*) from loads, insert loads, commit loads",
    handle: (store, { id }) =>
      store.get("orders.paid", id) > 0 && store.rows("loads").length < 5 && isSteady(id)
        ? store.insert("loads", { order_id: id })
        : 409,
  };
  return { ...shop(balance), calls: [order, pay, ship] };
}

test("an object that needs a setup is raced after it, and again at its limit", async () => {
  expect(await racesOf(tryOtherObjects, shipping(90))).toEqual([
    "after the setup of POST /orders/:id/ship after its own setup",
    "after the setup of POST /orders/:id/ship with 4 more rows in loads",
  ]);
});

test("a setup that fails, or works only once, leaves the race of two objects open", async () => {
  let count = 0;
  expect(await racesOf(tryOtherObjects, shipping(10))).toEqual([OPEN]);
  expect(
    await racesOf(
      tryOtherObjects,
      shipping(90, (id) => id === 1 || count++ === 0),
    ),
  ).toEqual([OPEN]);
});

test.for<[string, boolean]>([
  ["select orders, update orders, insert bills", false],
  ["select logs, update orders", false],
  ["select orders, lock orders", true],
  ["select sum(amount) from orders", true],
  ["select count(*) from orders", true],
  ["select max(amount) from orders", true],
  ["select bills, insert bills", true],
  ["insert select bills", true],
  ["select view, update orders", true],
  ["", true],
])(
  "requests that write only their own rows share state only if they may read those of the other (%s)",
  async ([sql, isShared]) => {
    const handle: Call["handle"] = (store, { id }) => [
      store.add("orders.paid", 1, id),
      store.insert("bills"),
      store.insert("logs"),
    ];
    const { route } = routeIn(shop(0, { sql, handle }));
    const two = await furtherObjects(route, 2);
    expect(two && (await shareState(route, two))).toBe(isShared);
  },
);

const uniquelyNamed: Partial<Call> = {
  body: { name: "lunch" },
  handle: (store, { name }) =>
    store.rows("orders").some((row) => row["name"] === name) ? 409 : store.insert("orders", { name }),
};

test.for<[string, Partial<Call>, Partial<Call>, string[]]>([
  [
    "the last equal id in the path",
    {},
    { path: "/shops/1/orders/1" },
    ["/shops/1/orders/2 {}", "/shops/1/orders/3 {}"],
  ],
  ["an id in the query", {}, { path: "/pay?order=1" }, ["/pay?order=2 {}", "/pay?order=3 {}"]],
  ["an id in the body", {}, { path: "/pay", body: { id: 1 } }, ['/pay {"id":2}', '/pay {"id":3}']],
  ["an object with a unique name", uniquelyNamed, {}, ["/orders/2/pay {}", "/orders/3/pay {}"]],
  [
    "nothing if the service returns the first object again",
    { handle: (store) => ({ ...store.insert("orders"), id: 1 }) },
    {},
    [],
  ],
])("further objects, each with its own key, replace %s", async ([, maker, call, sent]) => {
  const { route } = routeIn({
    calls: [
      { ...order, ...maker },
      { ...pay, key: "key-of-a-payment", handle: () => 200, ...call },
    ],
  });
  const series = await furtherObjects(route, 3);
  const all = series ? Array.from({ length: series.length }, (_, at) => series.nth(at + 1)) : [];
  expect(all.slice(1).map(({ request }) => `${request.path} ${bodyTextOf(request)}`)).toEqual(sent);
  expect(new Set(all.map(({ request }) => request.headers["idempotency-key"])).size).toBe(all.length);
});

test("the maker is that of the changed object, or else the latest one whose id or long code is sent", () => {
  const code = "twelve-chars";
  const card: Call = {
    path: "/cards",
    sql: "",
    handle: (store) => ({
      ...store.add("wallets.balance", 1),
      count: 1,
      cardId: store.insert("cards", { code }).id,
      code,
    }),
  };
  const makerFor = (call: Partial<Call>) => {
    const maker = makerOf(routeIn({ ...shop(30), calls: [order, card, { ...pay, ...call }] }).route);
    return maker && `${maker.request.name} ${maker.pointer}`;
  };
  expect(makerFor({})).toBe("POST /orders /id");
  expect(makerFor({ handle: () => 200 })).toBe("POST /cards /cardId");
  expect(makerFor({ path: "/pay", body: { code }, handle: () => 200 })).toBe("POST /cards /code");
  expect(makerFor({ path: "/pay", handle: () => 200 })).toBeUndefined();
});
