import { expect, test } from "vitest";
import { isListed, type Sample, type SampleWrite, type TableReading, type Trait } from "../../../model/run/writes.ts";
import { isStrayFile, samplesIn, unwrittenPatterns } from "./files.ts";

const RULES = { count: [], ignore: [], queried: [], records: [] };

function written(table: string, ...traits: Trait[]): SampleWrite {
  return { table, kind: "rows", net: 1, commits: 1, traits, transactions: [0] };
}

function sample(...writes: SampleWrite[]): Sample {
  return { endpoint: "order", kind: "once", request: "", writes };
}

test.each([
  ["file:logs/*", "file:logs/2026/app.log", true],
  ["file:logs", "file:logs/app.log", true],
  ["file:./logs/", "file:logs/app.log", true],
  ["file:*.log", "file:logs/app-*.log", true],
  ["file:db.json", "file:db.json/orders", true],
  ["file:log", "file:logs/app.log", false],
  ["file:app.log", "file:app_log", false],
  ["file:*", "orders", false],
])("%s covers %s: %s", (name, table, isCovered) => {
  expect(isListed([name], { table })).toBe(isCovered);
});

test("files that one environment has lost leave the samples, and the tables stay", () => {
  const first: TableReading = {
    written: [],
    quiet: true,
    omitted: [],
    samples: [sample(written("orders"), written("file:out/*"))],
    rules: RULES,
  };
  expect(samplesIn([first, { ...first, samples: [], lost: ["file:*"] }])).toEqual([sample(written("orders"))]);
});

test("a file counts if it names a sample, or if every sample writes it", () => {
  const [log, start, mail] = [written("file:app.log", "untied"), written("file:up", "untied"), written("file:*.eml")];
  const samples = [sample(log, start), sample(log, mail)];
  const sites = [log, mail, start, written("file:*.tmp"), written("orders")];
  expect(sites.map((site) => isStrayFile(site, samples))).toEqual([false, false, true, true, false]);
});

test("a counted file that no request writes is named, with those that they write", () => {
  const places = [{ ...written("file:uploads/*"), traits: new Set<Trait>() }];
  expect(unwrittenPatterns({ ...RULES, count: ["file:upload/*", "file:uploads", "orders"] }, places)).toEqual([
    "tables.count: file:upload/* was not checked, because no request was seen to write it. They wrote file:uploads/*",
  ]);
  expect(unwrittenPatterns({ ...RULES, count: ["redis:balnce:*"] }, places)).toHaveLength(1);
});
