import { expect, test } from "vitest";
import { sketchedRequests } from "../../dev/testing/recording-sketch.ts";
import { storedEvidence } from "./stored-evidence.ts";

const KEY = "key-of-the-route";
const reply = { order: "ord_4f9c2e7b", item: "book" };
const record = { id: "1", key: "saved:8d1e5a90", value: JSON.stringify(reply), expires: "2030-01-01T00:00:00.000Z" };

test.each([
  ["an expiring copy of the response", {}, {}, ["redis:saved"]],
  ["a copy that never expires", { expires: "" }, {}, []],
  ["a part of the response", { value: "book" }, {}, []],
  ["a copy under the id of its object", { key: `saved:${reply.order}` }, {}, []],
  ["a copy beside a table that shows the key", {}, { keys: { id: KEY } }, ["keys"]],
])("Redis has a record of keys without the key in its name: %s", (_, cells, more, expected) => {
  const requests = sketchedRequests([
    { path: "/orders", key: KEY, reply, writes: { "redis:saved": { ...record, ...cells }, ...more } },
  ]);
  expect(storedEvidence(requests).keyRecords).toEqual(expected);
});

test.each([
  ["a long hash", "5e".repeat(32), ["saved"]],
  ["a random id", "5e".repeat(16), []],
])("a table has a record of keys without the key: the response under %s", (_, id, expected) => {
  const requests = sketchedRequests([
    { path: "/orders", key: KEY, reply, writes: { saved: { id, response: JSON.stringify(reply) } } },
  ]);
  expect(storedEvidence(requests).keyRecords).toEqual(expected);
});
