import { expect, test } from "vitest";
import { type DealtRoute, droppedRoutes, RouteDealer } from "./route-deal.ts";

const plain = (route: string): DealtRoute => ({ route, isPromised: false });
const keyed = (route: string): DealtRoute => ({ route, isPromised: true });

function sharesOf(journeys: readonly (readonly DealtRoute[])[], count: number, undealt: readonly string[] = []) {
  const routes = [...new Set([...journeys.flat().map(({ route }) => route), ...undealt])].sort();
  return Array.from({ length: count }, (_, at) => {
    const dealer = new RouteDealer({ index: at + 1, count });
    for (const journey of journeys) dealer.deal(journey);
    return routes.filter((route) => dealer.isOwn(route));
  });
}

test("a route with a key weighs as much as three others", () => {
  expect(sharesOf([[plain("a"), plain("b"), plain("c"), keyed("d")]], 2)).toEqual([["d"], ["a", "b", "c"]]);
});

test("the order and the number of the requests do not change the deal", () => {
  const routes = [plain("a"), keyed("b"), plain("c"), keyed("d"), plain("e"), plain("b")];
  expect(sharesOf([[...routes.toReversed(), plain("a"), plain("a")]], 3)).toEqual(sharesOf([routes], 3));
});

test("a later journey fills the idle shards, and its known routes stay where they are", () => {
  expect(sharesOf([[plain("b")], [plain("a"), plain("b"), plain("c")]], 3)).toEqual([["b"], ["a"], ["c"]]);
});

test("each route that was not dealt is in exactly one shard", () => {
  const routes = Array.from({ length: 30 }, (_, index) => `GET /things${index}`);
  const shares = sharesOf([], 3, routes);
  expect(shares.flat().sort()).toEqual(routes.toSorted());
  expect(shares).not.toContainEqual([]);
});

test("a route is dropped if no shard has taken it in the same journey", () => {
  const first = { journey: "smoke", own: ["a"], left: ["b"] };
  expect(droppedRoutes([first, { journey: "smoke", own: ["b"], left: ["a"] }])).toEqual([]);
  expect(droppedRoutes([first, { journey: "smoke", own: ["c"], left: ["b"] }])).toEqual(["b"]);
  expect(droppedRoutes([first, { journey: "admin", own: ["b"], left: [] }])).toEqual(["b"]);
});
