import { expect, test } from "vitest";
import { exactRequest } from "../../http/actions/request/exact-request.ts";
import { tableOf } from "../../model/run/table-state.ts";
import { listingOf, namesOf, withNames } from "./request-names.ts";

const tables = new Map([["tags", tableOf([{ id: "café" }, { id: "gold-v2" }], ["id"])]]);
const STATE = { atMs: 0, states: [{ tables, counters: new Map(), hidden: null }] };

function named(path: string, file: Parameters<typeof namesOf>[2] = {}) {
  const request = exactRequest("POST", path, [], new Uint8Array());
  const one = { request, before: STATE, settled: STATE, way: "", pathTokens: ["cl%C3%A9"] };
  return namesOf(one, [one], file);
}

test.each(["expédier:now,v2", "発送", "ship-v2"])("the fixed word %s is in the name, and was an id", (word) => {
  expect(named(`/orders/7/${encodeURI(word)}`)).toMatchObject({
    route: `POST /orders/:id/${word}`,
    alias: "POST /orders/:id/:id",
  });
});

test.each(["caf%C3%A9", "gold-v2", "cl%C3%A9", "a%20b", "a%40b", "urn%3Aa", "%E9", "%E2%80%A8", "a1b-v2"])(
  "%s stays an id",
  (word) => expect(named(`/tags/${word}`).route).toBe("POST /tags/:id"),
);

test("a route keeps the name that the user's files have", () => {
  const [path, older, newer] = ["/orders/7/ship-v2", "POST /orders/:id/:id", "POST /orders/:id/ship-v2"];
  expect(named(path, { sentBy: { [older]: "provider" } }).route).toBe(older);
  expect(named(path, { routes: { [older]: "once" } }).route).toBe(older);
  expect(named(path, { routes: { [older]: "once", [newer]: "once" } }).route).toBe(newer);
});

test("a request finds its line and its answer under a former name, and prefers those under today's name", () => {
  const [route, former] = ["POST /api/payments", "POST /api/:id"];
  const listed = (file: Parameters<typeof listingOf>[1]) => listingOf(route, file, [route, former]);
  const line = { saved: { "post /api/:id": ["runs-again"] }, accepted: { "post /api/:id": true } } as const;
  expect(listed({})).toEqual({ snapshotLine: route, entries: [], givenAnswer: undefined, isAccepted: false });
  expect(listed({ routes: { "POST /api/{name}": "once" } })).toMatchObject({
    snapshotLine: route,
    givenAnswer: "once",
  });
  expect(listed({ ...line, routes: { [former]: "allowed", [route]: "once" } })).toEqual({
    snapshotLine: former,
    entries: ["post /api/payments", "post /api/:id"],
    givenAnswer: "once",
    isAccepted: true,
  });
  expect(listed({ saved: { ...line.saved, "post /api/payments": ["refused"] } }).snapshotLine).toBe(route);
});

test("a route that keeps its older name has its answer", () => {
  const request = exactRequest("POST", "/orders/7/ship-v2", [], new Uint8Array());
  const one = { request, before: STATE, settled: STATE, way: "", pathTokens: [], outcome: null, steps: [] };
  expect(withNames([one], { routes: { "POST /orders/:id/:id": "once" } })).toMatchObject([
    { route: "POST /orders/:id/:id", givenAnswer: "once" },
  ]);
});
