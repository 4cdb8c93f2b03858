import { expect, test } from "vitest";
import { atLimits } from "../../../journeys/trials/experiments/limits/rival-limits.ts";
import { buildRival } from "../../../journeys/trials/experiments/rivals/build-rival.ts";
import { joinRival } from "../../../journeys/trials/experiments/rivals/join-rival.ts";
import type { JourneyRoute } from "../../../journeys/trials/journey-route.ts";
import { type Call, routeIn, type World } from "./route.ts";
import type { Store } from "./service.ts";

/**
 * Builds a request that adds its amount to several columns of one row. It is refused if that exceeds a column's cap.
 */
function spend(path: string, caps: Record<string, number>, { amount = 10, max = 10, refusal = 403 } = {}): Call {
  const sites = Object.entries(caps).map(([column, cap]) => [`usage.${column}`, cap] as const);
  return {
    path,
    key: `key-of-the-${path.slice(1)}-request`,
    body: { amount },
    sql: "select usage, update usage, commit usage",
    handle: (store, input) => {
      if (input.amount > max) return 422;
      if (sites.some(([site, cap]) => store.get(site) + input.amount > cap)) return refusal;
      return sites.map(([site]) => store.add(site, input.amount));
    },
  };
}

const worldOf = (...calls: Call[]): World => ({ seed: { usage: [{ day: 0, month: 0 }] }, calls });

async function limitsWith(route: JourneyRoute, path: string) {
  const built = await buildRival(route, { anchor: route.run.name, action: `POST ${path}`, prerequisites: [] });
  const all = built.rival && (await atLimits(route, { built, rivals: joinRival(route, built, built.rival) }));
  return all?.map(({ rival }) => rival.replace(`POST ${path} with `, ""));
}

const [DAY, BOTH] = [{ day: 500 }, { day: 500, month: 9_000 }];

test.for<[string, World, string[]]>([
  [
    "two rivals meet at each of their limits",
    worldOf(spend("/send", BOTH), spend("/pay", BOTH)),
    ["usage.day set to 490", "usage.month set to 8990"],
  ],
  [
    "a rival that may send more uses up the limit itself",
    worldOf(spend("/send", DAY, { max: 1e9 }), spend("/pay", DAY)),
    ["the amount 490"],
  ],
  [
    "a small rival meets a large request in the narrow room for one",
    worldOf(spend("/send", DAY, { amount: 1, max: 1 }), spend("/pay", DAY)),
    ["usage.day set to 490"],
  ],
  [
    "a server error for a larger amount gives way to an edit",
    worldOf(spend("/send", DAY, { max: 1e9, refusal: 500 }), spend("/pay", DAY, { refusal: 500 })),
    ["usage.day set to 490"],
  ],
  [
    "a rate limit for a larger amount gives way to an edit",
    worldOf(spend("/send", DAY, { max: 1e9, refusal: 429 }), spend("/pay", DAY)),
    ["usage.day set to 490"],
  ],
  [
    "a rival that gives back competes for no limit",
    worldOf(spend("/send", DAY, { amount: -10 }), spend("/pay", DAY)),
    [],
  ],
])("%s", async ([, world, limits]) => {
  const { route, unplayed } = routeIn(world);
  expect(await limitsWith(route, "/send")).toEqual(limits);
  expect(unplayed()).toEqual([]);
});

test("a number that one pair ignores hides no limit on another number from the next pair", async () => {
  const caps = { day: 500, month: Infinity };
  const { route, gaps } = routeIn(worldOf(spend("/send", caps), spend("/give", caps), spend("/pay", caps)));
  for (const path of ["/send", "/give", "/send"]) expect(await limitsWith(route, path)).toHaveLength(1);
  expect(gaps.map(({ rule, candidate, partner }) => [rule, candidate, partner])).toEqual(
    ["POST /send", "POST /give"].map((partner) => [
      "never-refused",
      `a limit on the rising usage.month for POST /pay with ${partner}`,
      partner,
    ]),
  );
});

const book = (path: string, most: (store: Store) => number): Call => ({
  path,
  key: `key-of-the-${path.slice(1)}-request`,
  sql: "select halls, select seats, insert seats, commit seats",
  handle: (store) => (store.rows("seats").length < most(store) ? store.insert("seats") : 409),
});

test.for<[string, (store: Store) => number, string]>([
  ["rows", () => 30, "26 more rows in seats"],
  ["a capacity", (store) => store.get("halls.size"), "halls.size set to 4"],
])("%s that one rival ignores may still limit the next one", async ([, most, limit]) => {
  const calls = [book("/hold", () => Infinity), book("/book", most), book("/block", () => Infinity)];
  const { route } = routeIn({ seed: { halls: [{ size: 5_000 }], seats: [{}] }, calls });
  expect([await limitsWith(route, "/hold"), await limitsWith(route, "/book")]).toEqual([[], [limit]]);
});

test("a larger amount finds the end of a balance that each new row carries forward", async () => {
  const handle: Call["handle"] = (store, { amount }) => {
    const rest = Number(store.rows("ledger").at(-1)?.["rest"]) - amount;
    return rest < 0 ? 402 : store.insert("ledger", { amount, rest });
  };
  const calls = ["/send", "/pay"].map((path) => ({ ...spend(path, {}), sql: "select ledger, insert ledger", handle }));
  const { route } = routeIn({ seed: { ledger: [{ amount: 0, rest: 500 }] }, calls });
  expect(await limitsWith(route, "/send")).toEqual(["the amount 490"]);
});
