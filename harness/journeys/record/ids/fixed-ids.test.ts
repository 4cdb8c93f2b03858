import { expect, test } from "vitest";
import { exactRequest } from "../../../http/actions/request/exact-request.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { isSpreadId, withSpreadIds } from "../../play/state/spread-ids.ts";
import { signOfFixedIds } from "./fixed-ids.ts";

function stateWith(ids: Record<string, readonly string[]>, nextPart = 2n): Checkpoint {
  const all = Object.entries({ parts: ["1"], ...ids });
  const tables = new Map(
    all.map(([name, own]) => [
      name,
      tableOf(
        own.map((id) => ({ id })),
        ["id"],
      ),
    ]),
  );
  const counters = new Map(Object.entries({ orders: 1n, parts: nextPart, narrow: 1n }));
  const idTables = new Map(["orders", "parts"].map((name) => [name, name]));
  return withSpreadIds({ atMs: 0, states: [{ tables, counters, idTables }] }) as Checkpoint;
}

const ORDERED = stateWith({ orders: ["10713"] });

function sent(path: string, body: object, status = 200, emptyStatement?: string) {
  const at = { kind: "read", place: "orders", statement: { name: emptyStatement ?? "", nth: 1 } } as const;
  return {
    request: exactRequest("POST", path, [["content-type", "application/json"]], Buffer.from(JSON.stringify(body))),
    outcome: { kind: "responded", status, headers: {}, body: { text: "", bytes: 0 } } as const,
    before: ORDERED,
    settled: stateWith({ orders: ["10713"], notes: ["a"] }),
    steps: [{ at, tables: ["orders"], isDurable: false, isEmpty: emptyStatement !== undefined } as ObservedStep],
  };
}

test.for([
  [2n, [10_713n, 12_713n, 1n]],
  [25_000n, [30_713n, 32_713n, 1n]],
  [2_000_000_000n, [10_713n, 2_000_000_000n, 1n]],
] as const)("new ids are apart from each other and from %s seeded ones", ([next, firsts]) => {
  expect([...(stateWith({}, next).states[0]?.counters.values() ?? [])]).toEqual(firsts);
});

test("only the id of a new row is sure to be an id", () => {
  expect(["10713", "10714", "1"].map((one) => isSpreadId(ORDERED, one))).toEqual([true, false, false]);
});

test.for([
  ["the usual id in a path", true, sent("/orders/1/pay", {})],
  [
    "an empty update beside the usual id",
    true,
    sent("/pay", { x: 1 }, 200, "update orders set a = ? where id = ? and b"),
  ],
  ["an id from a setting that finds no row", true, sent("/pay", {}, 200, "update orders set a=$1 where orders.id=$2")],
  ["a route that is always refused", true, sent("/pay", {}, 403)],
  ["a seeded id beside a count", false, sent("/orders/10713/lines", { partId: 1, quantity: 1 })],
  ["the id of a JSON-RPC call", false, sent("/rpc", { id: 1 })],
  ["the lookup of a new key", false, sent("/pay", {}, 200, "select * from orders where key = ?")],
] as const)("%s is a sign of fixed ids: %s", ([, isSign, second]) => {
  const first = { ...sent("/orders", {}), before: stateWith({}), settled: ORDERED };
  expect(signOfFixedIds([first, second]) !== undefined).toBe(isSign);
});
