import { expect, test } from "vitest";
import { exactRequest } from "../../http/actions/request/exact-request.ts";
import { tableOf } from "../../model/run/table-state.ts";
import type { Checkpoint } from "../play/state/checkpoint.ts";
import { idWordsOf, itemWordsOf, keyWordsOf, routeOf } from "./route-names.ts";

function stateOf(rows: Record<string, readonly string[]>, changed = ""): Checkpoint {
  const tables = Object.entries(rows).map(
    ([name, ids]) =>
      [
        name,
        tableOf(
          ids.map((id) => ({ id, size: id === changed ? "1" : "0" })),
          ["id"],
        ),
      ] as const,
  );
  return { atMs: 0, states: [{ tables: new Map(tables), counters: new Map(), hidden: null }] };
}

const SEEDED = { shop_category: ["tools"], stock: ["hammer", "nail"] };
const INSTALLED = { ...SEEDED, modules: ["billing", "payments"] };
const ALL = { ...INSTALLED, teams: ["acme"] };
const EARLIER = [
  { before: stateOf(SEEDED), settled: stateOf(INSTALLED) },
  { before: stateOf(INSTALLED), settled: stateOf(ALL) },
];

test.each([
  ["/api/v1/billing/7/payments", "/api/v1/billing/:id/payments", "/api/v1/:id/:id/:id"],
  ["/api/categories/tools", "/api/categories/:id", "/api/categories/:id"],
  ["/api/acme/orders", "/api/:id/orders", "/api/:id/orders"],
  ["/buy/hammer", "/buy/:id", "/buy/:id"],
])("%s has the route %s, and earlier releases called it %s", (path, route, former) => {
  const request = exactRequest("POST", path, [], new Uint8Array());
  const exchange = { before: stateOf(ALL), settled: stateOf(ALL, "hammer") };
  expect(routeOf(request, idWordsOf(exchange, EARLIER))).toBe(`POST ${route}`);
  expect(routeOf(request, keyWordsOf(exchange.settled))).toBe(`POST ${former}`);
});

test("the words of requests with the same statements are one route, unless a POST may name its action", () => {
  const routesOf = (method: string, ways: readonly string[]) => {
    const all = ["mug", "tee"].map((word, at) => ({
      request: exactRequest(method, `/cart/items/${word}`, [], new Uint8Array()),
      before: stateOf({ lines: [] }),
      settled: stateOf({ lines: [word] }),
      way: ways[at] ?? "",
    }));
    return all.map((one) => routeOf(one.request, itemWordsOf(one, all)).split("/").at(-1));
  };
  expect(routesOf("PUT", ["insert", "insert"])).toEqual([":id", ":id"]);
  expect(routesOf("PUT", ["insert", "update"])).toEqual(["mug", "tee"]);
  expect(routesOf("POST", ["insert", "insert"])).toEqual(["mug", "tee"]);
});
