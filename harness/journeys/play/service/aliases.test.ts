import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { exactRequest } from "../../../http/actions/request/exact-request.ts";
import type { Row } from "../../../model/run/store-state.ts";
import { rowsOf, tableOf } from "../../../model/run/table-state.ts";
import { changedRows } from "../state/checkpoint.ts";
import { Aliases } from "./aliases.ts";

const [TOKEN, CART, KEY] = ["1", "2", "3"].map((one) => hash("md5", one)) as [string, string, string];

function recorded() {
  const checkpointOf = (rows: readonly Row[]) => ({
    atMs: 0,
    states: [{ tables: new Map([["carts", tableOf(rows, ["id"])]]), counters: new Map() }],
  });
  const [before, settled] = [checkpointOf([]), checkpointOf([{ id: CART, owner: hash("sha256", TOKEN), key: KEY }])];
  const response = {
    kind: "responded",
    status: 200,
    headers: {},
    body: { text: JSON.stringify({ TOKEN, CART, KEY }), bytes: 0 },
  } as const;
  const pay = exactRequest("POST", `/carts/${CART}`, [["authorization", TOKEN]], Buffer.from(""));
  const aliases = new Aliases(before);
  aliases.learn({ request: exactRequest("POST", "/carts", [], Buffer.from(KEY)), response, before, settled });
  aliases.learn({ request: pay, response, before: settled, settled });
  return { aliases, settled, pay };
}

test.for(["customers", "objects"] as const)(
  "the aliases of %s agree in rows and requests, and leave keys alone",
  (level) => {
    const { aliases, settled, pay } = recorded();
    aliases.renew(settled, level);
    const [{ path, headers }, stored] = [aliases.toService(pay), aliases.toStores(settled.states)];
    const { authorization = "" } = headers;
    expect([authorization === TOKEN, path === pay.path]).toEqual([false, level === "customers"]);
    expect(rowsOf(stored[0]?.tables.get("carts"))).toEqual([
      { id: path.slice("/carts/".length), owner: hash("sha256", authorization), key: KEY },
    ]);
    expect(changedRows(settled, { atMs: 0, states: aliases.fromStores(stored) })).toEqual([]);
  },
);

test("a restore without aliases sends the recorded request", () => {
  const { aliases, settled, pay } = recorded();
  aliases.renew(settled, "objects");
  aliases.renew(settled, undefined);
  expect(aliases.toService(pay)).toBe(pay);
});
