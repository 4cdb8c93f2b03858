import { expect, test } from "vitest";
import { scenariosRunText, sideBySide } from "./interleaving-text.ts";

function shown(text: string): string | undefined {
  const steps = [{ request: 0 as const, replica: 0, text, result: "" }];
  return sideBySide({ start: "fresh", endpoint: "order", number: 1, switches: 0, sides: [], steps }, 60)[1];
}

test.each([
  [
    "select keys.caller, keys.key, keys.request, keys.answer from keys where keys.caller = $1::varchar and keys.key = $2",
    "select … from keys where caller = $1 and key = $2",
  ],
  [
    "select ? as row_exists from (select ? as dummy_column) dummy_table where exists (select ? from keys keys where ((keys.key = $1)))",
    "select … from keys where ((keys.key = $1)))",
  ],
  [
    "insert into keys (caller, key, request) values ($1, $2, $3) on conflict (caller, key) do nothing returning key",
    "insert into keys … on conflict (caller, key) do nothing r…",
  ],
  [
    "with claimed as ( insert into keys (scope, key) select $1, $2 where not exists (select from keys) on conflict do nothing) select ?",
    "with … insert into keys … on conflict do nothing) select ?",
  ],
  ["update keys set answer = $3 where key = $2", "update keys set answer = $3 where key = $2"],
])("a long statement keeps its table and its condition: %s", (text, short) => {
  expect(shown(text)).toBe(short);
});

test("interleavings that could not be controlled to their end are named beside the number of all", () => {
  const explored = {
    scenario: "orders",
    endpoint: "order",
    start: "fresh" as const,
    played: 9,
    left: 0,
    switches: null,
  };
  expect(scenariosRunText({ ...explored, reason: "in 2 of them the requests took too long" })).toBe(
    "order, a fresh key: 9 of 9 interleavings (in 2 of them the requests took too long)",
  );
});
