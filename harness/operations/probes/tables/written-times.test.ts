import { expect, test } from "vitest";
import { timesIn, withEarlierTimes } from "./written-times.ts";

const NOW = Date.parse("2027-01-01T00:05:00Z");
const secondsAhead = (cell: string): number[] => timesIn(cell, NOW).map(({ ms }) => Math.round((ms - NOW) / 1000));

test.each([
  ["2027-01-01 00:05:30.25+00", "2026-12-31 23:55:30.25+00"],
  ["2027-01-01T05:35:30+05:30", "2027-01-01T05:25:30+05:30"],
  ["2027-01-01T00:05:30.000Z", "2026-12-31T23:55:30.000Z"],
  ["1798761930", "1798761330"],
  ["1798761930.25", "1798761330.25"],
  ["processing:1798761930000", "processing:1798761330000"],
  ['{"until":1798761930000000,"amount":9999999999}', '{"until":1798761330000000,"amount":9999999999}'],
])("%s is 30 s ahead, and keeps its form when it moves", (cell, earlier) => {
  expect(secondsAhead(cell)).toEqual([30]);
  expect(withEarlierTimes(cell, timesIn(cell, NOW), 600)).toBe(earlier);
});

test("ids, amounts, and dates without a time are no times", () => {
  expect(secondsAhead("ord_1798761930 1798761930-a 17987619300 4155550100 2027-01-02")).toEqual([]);
});
