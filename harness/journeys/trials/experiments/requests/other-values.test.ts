import { expect, test } from "vitest";
import { withDecimalPoint } from "../../../../core/payload-text.ts";
import { otherValues, type ValueSources } from "./other-values.ts";

const inFile = (text: string) => ({ texts: [{ path: "file", text }] });

test.each<[string, unknown, Partial<ValueSources>, unknown]>([
  ["currency", "usd", {}, "eur"],
  ["to/country", "US", {}, "DE"],
  ["geld", "SEK", {}, "USD"],
  ["ort", "Asia/Tokyo", {}, "UTC"],
  ["day", "2027-01-31", {}, "2027-02-01"],
  ["seats", 4, {}, 3],
  ["plan", "basic", { sent: ["basic", "gold"] }, "gold"],
  ["product_id", 3, { stored: ["3", "70"] }, 70],
  ["speed", "slow", { refusal: '{"error":"expected \\"slow\\"|\\"fast\\""}' }, "fast"],
  ["speed", "slow", inFile("kind text default 'x', speed text check (speed in ('slow', 'fast'))"), "fast"],
  ["speed", "slow", inFile("speed:\n  enum:\n    - slow\n    - fast\n  type: string"), "fast"],
  ["speed", "slow", inFile("enum Speed { SLOW, FAST }"), "fast"],
  ["speed", "slow", inFile("FEES = {\n  slow: { fee: 1 },\n  fast: { fee: 2 },\n}"), "fast"],
])("the first other value of %s, which is %s, with %j is %s", (name, value, sources, expected) => {
  expect(otherValues(name, value, { sent: [], stored: [], refusal: "", texts: [], ...sources })[0]).toBe(expected);
});

test("only a whole number gets a decimal point", () => {
  expect(withDecimalPoint('{"a":"10","b":1.5,"c":[10]}')).toBe('{"a":"10","b":1.5,"c":[10.0]}');
  expect(withDecimalPoint('{"a":"10"}')).toBeUndefined();
});
