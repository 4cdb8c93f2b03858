import { expect, test } from "vitest";
import { tableOf } from "../../../../model/run/table-state.ts";
import type { Sample } from "./object-kinds.ts";
import { ownNumbersAt } from "./position.ts";

test("a reference without a foreign key is not taken for the total of its object", () => {
  const cells = { id: "10713", buyer: "12713", total: "12000" };
  const object = { place: "orders", id: cells.id, cells, table: tableOf([cells], ["id"]) };
  const tables = new Map(Object.entries({ orders: object.table, users: tableOf([{ id: "12713" }], ["id"]) }));
  const spread = { floor: 10_000, usualFirsts: new Map([["users", 1]]) };
  const checkpoint = { atMs: 0, spread, states: [{ tables, counters: new Map() }] };
  const numbers = ownNumbersAt({ checkpoint, object, trail: [] }, { object } as unknown as Sample);
  expect([...numbers]).toEqual([["orders.total", 12_000]]);
});
