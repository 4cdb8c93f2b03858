import { expect, test } from "vitest";
import { exactRequest } from "../../../http/actions/request/exact-request.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import { bisect } from "./bisect.ts";
import { clientIdsOf, freshId } from "./client-ids.ts";

const UUID = "3f2b8c1e-7a54-4d09-9b61-0c5e2a7d41f8";
const STORED = "9d1c4b7a-2e63-4f80-8a15-6b3e0d9c72a4";
const PARTS = Array.from({ length: 200 }, (_, at) => at);

test("bisection finds one part of 200 beside an invalid one with few tries", async () => {
  let tries = 0;
  const reactionTo = async (some: readonly number[]) => {
    tries += 1;
    return some.includes(3) ? "invalid" : some.includes(150) ? "runs" : "same";
  };
  expect(await bisect([PARTS], reactionTo, 100)).toEqual({ found: [150], unknown: [3] });
  expect(tries).toBeLessThan(32);
});

test("a part for which no try is left is unknown, and two parts may matter only together", async () => {
  expect((await bisect([PARTS], async () => "runs", 2)).unknown).toEqual(PARTS);
  expect((await bisect([[1, 2]], async ({ length }) => (length > 1 ? "runs" : "same"), 9)).found).toEqual([1, 2]);
});

test.each([
  [{ amount: 1250, beleg: "b-17", zeichen: UUID }, {}, ["zeichen", "beleg"]],
  [{ wallet: 1, nonce: 1, reference: "desk" }, {}, ["nonce", "reference"]],
  [{ hold: `auth_${STORED}`, day: "2030-01-02", price: "1250000.50", sku: "mug-1" }, {}, []],
  [{ request_id: STORED }, {}, []],
  [{ email: `${UUID}@example.com`, nick: "ann17", password: "fake-17" }, {}, []],
  [{}, { "x-merchant-id": "shop-17", "x-api-key": "fake-17", "x-op-key": UUID }, ["x-op-key"]],
])("the client's ids in %j with the headers %j are %j", (body, headers, expected) => {
  const request = exactRequest("POST", "/a", Object.entries<string>(headers), Buffer.from(JSON.stringify(body)));
  const tables = new Map([["holds", tableOf([{ id: STORED }], ["id"])]]);
  const before = { atMs: 0, states: [{ tables, counters: new Map(), hidden: null }] };
  expect(clientIdsOf({ request, route: "POST /a", before }).map(({ name }) => name)).toEqual(expected);
});

test.each([
  [UUID, /^3f2b8c1e-7a54-4d09-9b61-[\da-f]{12}$/],
  ["ref-1", /^ref-\d$/],
  [41, /^42$/],
])("a fresh id keeps the format of %s", (value, format) => {
  expect(freshId({ value })).toMatch(format);
  expect(freshId({ value })).not.toBe(value);
});
