import { expect, test } from "vitest";
import type { Use } from "../../../../http/actions/recorded-actions.ts";
import { spelled, versionsAmong } from "./versions.ts";

test.each([
  ["field", "3", "3", "4", ["4"]],
  ["header", 'W/"order-3-v3"', "3", "4", ['W/"order-3-v4"']],
  ["header", "a1b2c3d4e5", "a1b2c3d4e5", "f6a7b8c9d0", ["f6a7b8c9d0"]],
  [
    "field",
    "2020-01-01T10:00:00.100Z",
    "2020-01-01 10:00:00.1+00",
    "2020-01-01 10:00:07.25+00",
    ["2020-01-01T10:00:07.250Z"],
  ],
  ["field", "3", "3", "6", []],
  ["field", "4", "3", "4", []],
  ["field", "open", "open", "paid", []],
])("a %s with %s, whose cell goes from %s to %s, becomes %j", (kind, recorded, was, now, expected) => {
  const row = { place: "a", id: "1", table: { key: [], rows: new Map() }, before: { x: was }, after: { x: now } };
  const versions = versionsAmong([{ slot: { kind }, recorded } as Use], [row]);
  expect(versions.map((one) => spelled(one, now))).toEqual(expected);
});
