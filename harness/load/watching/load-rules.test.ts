import { expect, test } from "vitest";
import { combinedViolations } from "../judging/findings.ts";
import { ruleFindings } from "./load-rules.ts";

const rows = (rule: string, seenAt: number) => ({ rule, absentAt: 0, seenAt, count: 30, rows: [{ id: "7" }] });
const READING = { failure: null, standing: [rows("covered", 2e6), rows("covered", 4e6), rows("booked", 4e6)] };
const SETTLED = { isCut: false, abandonedAt: Infinity };

const findingsOf = (unsettled: Partial<typeof SETTLED>) =>
  ruleFindings(["covered", "booked"], READING, { ...SETTLED, ...unsettled }).findings;

test("each broken rule of a load is one violation, also if two shards find its rows", () => {
  const { violations, gaps } = findingsOf({});
  const joined = combinedViolations([...violations, ...violations]);
  expect(joined.map(({ rule, count, atMs }) => [rule, count, atMs])).toEqual([
    ["covered", 60, 2_000],
    ["booked", 30, 4_000],
  ]);
  expect([gaps, joined[0]?.actual]).toEqual([[], "60 rows: (id: 7), (id: 7), and 58 more"]);
});

test("rows that unfinished work may repair are a gap, and no violation", () => {
  expect(findingsOf({ isCut: true })).toMatchObject({
    violations: [],
    gaps: [expect.stringContaining("had not ended")],
  });
  expect(findingsOf({ abandonedAt: 3e6 })).toMatchObject({
    violations: [{ rule: "covered" }],
    gaps: [expect.stringMatching(/^the rule booked .* gave up/)],
  });
});

test("a rule that cannot be read after a load is a gap", () => {
  expect(ruleFindings(["covered"], { failure: "no such table" }, SETTLED).findings.gaps).toEqual(["no such table"]);
});
