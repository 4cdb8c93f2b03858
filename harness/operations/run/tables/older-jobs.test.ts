import { expect, test } from "vitest";
import type { Sample, SampleWrite, Trait } from "../../../model/run/writes.ts";
import { includeOlderJobs } from "./older-jobs.ts";

const write = (table: string, kind: SampleWrite["kind"], trait: Trait, transaction: number): SampleWrite => ({
  table,
  kind,
  net: 1,
  commits: 1,
  traits: [trait],
  transactions: [transaction],
});
const sample = (...more: SampleWrite[]): Sample => ({
  endpoint: "order",
  kind: "once",
  request: "",
  writes: [write("outbox", "rows", "named", 0), write("receipts", "rows", "named", 1), ...more],
});

test.each([
  ["the request", 0, false],
  ["the worker", 1, true],
  ["a timer", 2, false],
])("older rows that %s deletes are jobs in a batch only if it also does the work", (_, transaction, expected) => {
  expect(includeOlderJobs([sample(), sample(write("outbox", "deleted", "untied", transaction))])).toBe(expected);
});

test("what the worker deletes for each sample is a part of its work", () => {
  const each = sample(write("outbox", "deleted", "untied", 1));
  expect(includeOlderJobs([each, each])).toBe(false);
});

test("an older job counts also if its transaction ties it to the sample", () => {
  expect(includeOlderJobs([sample(), sample(write("outbox", "deleted", "late", 1))])).toBe(true);
});
