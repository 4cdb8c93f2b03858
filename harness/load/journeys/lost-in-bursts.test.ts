import { expect, test } from "vitest";
import { lostInBursts } from "./lost-in-bursts.ts";

interface Service {
  /** For each burst: how much of its 100 the balance gets. Null if a user stops. */
  readonly gets: readonly (number | null)[];
  readonly rows?: number;
  /** What a timer takes from the balance before each reading. */
  readonly swept?: number;
  readonly leftMs?: number;
}

function lostIn({ gets, rows = 10, swept = 0, leftMs = Infinity }: Service): Promise<readonly string[]> {
  const [sums, left] = [{ balance: 0, orders: 0 }, [...gets]];
  const burst = async () => {
    const got = left.shift();
    Object.assign(sums, { balance: sums.balance + (got ?? 100), orders: sums.orders + rows });
    return got === null ? undefined : new Map(Object.entries({ balance: 100, orders: 10 }));
  };
  const read = async () => {
    sums.balance -= swept;
    return new Map(Object.entries(sums));
  };
  return lostInBursts(["balance"], ["orders"], { burst, read, leftMs: () => leftMs, quietMs: 1 });
}

test("a sum that is wrong after three bursts, and stays as it is in between, loses updates", async () => {
  expect(await lostIn({ gets: [70, 100, 0, 90] })).toEqual(["balance"]);
});

test.each<[string, Service]>([
  ["a timer fires in two bursts", { gets: [0, 100, 0] }],
  ["the sum changes during a rest", { gets: [], swept: 5 }],
  ["rows are missing too", { gets: [90, 90, 90], rows: 9 }],
  ["a user stops", { gets: [90, 90, null, 90] }],
  ["the time is over", { gets: [90, 90, 90], leftMs: 0 }],
])("bursts prove no lost update if %s", async (_, service) => {
  expect(await lostIn(service)).toEqual([]);
});
