import { expect, onTestFinished, test, vi } from "vitest";
import { tryLastAllowed, tryLaterRace } from "../../../journeys/trials/columns/races/limit-trials.ts";
import { KEY, QUICK, racesOf, routeIn, type World } from "./route.ts";
import { type Endpoint, payment, type Store } from "./service.ts";

const world = (endpoint: Endpoint, balance = 1_000, body: object = { amount: 10 }): World => ({
  seed: { wallets: [{ balance, spent: 0 }] },
  calls: [{ path: "/pay", key: KEY, body, ...endpoint }],
});
const capped = (cap: number): Endpoint => ({
  ...payment(),
  handle: (store, input) => {
    const reply = store.get("wallets.spent") + input.amount > cap ? 403 : payment({ max: 10 }).handle(store, input);
    return typeof reply === "number" ? reply : store.add("wallets.spent", input.amount);
  },
});
const seats = (sql: string, most: (store: Store) => number = () => 30, others: string[] = []): World => ({
  ...world(
    {
      sql: `${sql}, commit seats`,
      handle: (store) =>
        store.rows("seats").length >= most(store) ? 409 : ["seats", ...others].map((place) => store.insert(place)),
    },
    0,
    {},
  ),
  seed: { halls: [{ price: 7_000, size: 5_000 }] },
});
const COUNTS = "select seats, insert seats";
const EDITED = "when there was room for one, with";
const limitOn = (counter: string) => `a limit on the ${counter} for a series of requests`;

test.for<[string, World, string[]]>([
  [
    "a near limit is raced after real requests",
    world(payment(), 50),
    ["when 4 such requests had left room for one more"],
  ],
  [
    "a limit of two is raced after one request",
    world(payment(), 20),
    ["when 1 such request had left room for one more"],
  ],
  [
    "a far limit is raced with a larger amount",
    world(payment()),
    ["when there was room for one, at 100 times the amount"],
  ],
  [
    "a limit behind a largest amount is written into the store",
    world(payment({ max: 10 })),
    [`${EDITED} wallets.balance set to 10`],
  ],
  [
    "a limit that refuses with a server error is raced",
    world(payment({ refusal: 500 })),
    [`${EDITED} wallets.balance set to 10`],
  ],
  [
    "a limit that refuses with 429 is raced on edited rows",
    world(payment({ refusal: 429 }), 50),
    [`${EDITED} wallets.balance set to 10`],
  ],
  [
    "each of two limits is raced",
    world(capped(5_000)),
    [`${EDITED} wallets.balance set to 10`, `${EDITED} wallets.spent set to 4990`],
  ],
  [
    "funds for one request hide no cap",
    world(capped(5_000), 10),
    [`${EDITED} wallets.balance set to 30 and wallets.spent set to 4990`],
  ],
  [
    "only the number without a limit is settled",
    world(capped(Infinity)),
    [`${EDITED} wallets.balance set to 10`, `never-refused: ${limitOn("rising wallets.spent")}`],
  ],
  ["rows that the code counts are copied", seats(COUNTS), [`${EDITED} 29 more rows in seats`]],
  [
    "rows that only a trigger counts are copied",
    seats("insert seats", () => 30, ["tickets", "jobs", "logs"]),
    [`${EDITED} 29 more rows in seats`, `never-refused: ${limitOn("rows of tickets")}`],
  ],
  [
    "a capacity beyond all copies is lowered",
    seats(`select halls, ${COUNTS}`, (store) => store.get("halls.size")),
    [`${EDITED} halls.size set to 1`, `never-refused: ${limitOn("rows of seats")}`],
  ],
  [
    "rows that the store refuses leave their limit open",
    { ...seats(COUNTS), edit: () => "refused" },
    [`open: ${limitOn("rows of seats")}`],
  ],
  [
    "rows that the store skips leave their limit open",
    { ...seats(COUNTS), edit: () => "skipped" },
    [`open: ${limitOn("rows of seats")}`],
  ],
  ["rows that nothing reads leave no limit open", { ...seats("insert seats"), edit: () => "refused" }, []],
])("%s", async ([, one, races]) => {
  expect(await racesOf(tryLastAllowed, one)).toEqual(races);
});

test.for([
  [11, true],
  [49, false],
] as const)("real requests reach a limit of %d (quick: %s)", async ([most, isQuick]) => {
  expect(await racesOf(tryLastAllowed, world(payment(), 10 * most), { ...QUICK, isQuick })).toEqual([
    `when ${most - 1} such requests had left room for one more`,
  ]);
});

test.for<[number, string]>([
  [30, "when 2 such requests had left room for one more"],
  [1_000, `${EDITED} wallets.balance set to 10`],
])("a page that refuses with status 200 is raced at the end of a balance of %d", async ([balance, race]) => {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 1_000));
  onTestFinished(() => clock.mockRestore());
  expect(await racesOf(tryLastAllowed, world(payment({ refusal: 200 }), balance))).toEqual([race]);
});

test.for<[string, number, RegExp]>([
  ["select wallets, update wallets", Infinity, /^when there was room for one, at \d+ times the amount$/],
  [
    "select wallets, update wallets",
    300,
    /^when \d such requests had left room for one more, at \d+ times the amount$/,
  ],
  ["select users, update wallets", Infinity, /^$/],
])(
  "amounts search for a limit that takes no edit only if the request reads it: %s, up to %d",
  async ([sql, max, race]) => {
    const endpoint = { ...payment({ max }), sql: `${sql}, commit wallets` };
    expect(String(await racesOf(tryLastAllowed, { ...world(endpoint), edit: () => "refused" }))).toMatch(race);
  },
);

test("a counter in Redis is edited after a request has created it", async () => {
  const handle = (store: Store) => {
    if (store.rows("redis:quota").length === 0) return store.insert("redis:quota", { used: 1 });
    return store.get("redis:quota.used") < 100 ? store.add("redis:quota.used", 1) : 403;
  };
  expect(await racesOf(tryLastAllowed, world({ sql: "get *, incr *", handle }, 0, {}))).toEqual([
    "when 1 such request had left room for one more, with redis:quota.used set to 99",
  ]);
});

test("each rule that a series leaves broken is checked at the request that broke it", async () => {
  const brokenRules = (store: Store) => {
    const balance = store.get("wallets.balance");
    return Object.entries({ healed: balance === 70, low: balance < 60, lower: balance < 30 }).flatMap(
      ([rule, isBroken]) => (isBroken ? rule : []),
    );
  };
  const { route, breaches } = routeIn({ ...world(payment(), 90), brokenRules });
  await tryLastAllowed(route, QUICK, [route]);
  expect(breaches).toEqual(["after 3 such requests", "after 6 such requests"]);
});

const upsert = (place: string) => (store: Store) => [
  store.add("wallets.spent", 1),
  store.insert("lines"),
  store.rows(place).length > 0 ? store.add(`${place}.total`, 1) : store.insert(place, { total: 1 }),
];

test.for<[string, boolean, string?]>([
  ["select users, select bills, insert bills, commit bills", true],
  ["fetch select bills, commit bills", true],
  ["lock bills, insert bills, commit bills", true],
  ["select view, insert bills, commit bills", true],
  ["select *, insert bills, commit bills", true],
  ["call mail", true],
  ["", true],
  ["select wallets, insert bills, commit bills", false],
  ["select logs, insert logs, commit logs", false, "logs"],
])(
  "a row that the first request creates gets a later race only if a statement may read it (%s)",
  async ([sql, isRaced, place = "bills"]) => {
    expect(await racesOf(tryLaterRace, world({ sql, handle: upsert(place) }))).toEqual(
      isRaced ? ["after 1 such request"] : [],
    );
  },
);

test("a request that never updates the rows of an earlier one gets no later race", async () => {
  const handle = (store: Store) => [store.add("wallets.spent", 1), store.insert("lines")];
  expect(await racesOf(tryLaterRace, world({ sql: "", handle }))).toEqual([]);
});

test("never-checked settles only the numbers that the search leaves out", async () => {
  const sql = "select count(*) from seats, insert seats, commit seats";
  const { route, gaps } = routeIn({
    calls: [{ path: "/seats", key: KEY, sql, handle: (store) => store.insert("seats", { price: 40 }) }],
  });
  await tryLastAllowed(route, QUICK, [route]);
  expect(gaps.map(({ rule, candidate }) => `${rule}: ${candidate}`)).toEqual([
    "never-refused: a limit on the rows of seats for a series of requests",
    "never-checked: a limit on the sum of seats.price for a series of requests",
  ]);
});
