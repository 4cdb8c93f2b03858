import { expect, test } from "vitest";
import { reportOnRecord } from "../../../dev/testing/reports-on-record.ts";
import type { Report } from "../../report.ts";
import { htmlReport } from "../html/report-page.tsx";
import { junitReport } from "../junit.ts";
import { markdownReport } from "../markdown/markdown.ts";
import { terminalReport } from "../terminal/terminal.ts";
import { briefReport } from "../terminal/terminal-brief.ts";
import type { SkipKind } from "./gap-topics.ts";
import { nextSteps } from "./next-steps.ts";
import { skipCountLines } from "./skip-counts.ts";

const passed = reportOnRecord("pass");
const OPTIONS = { color: false, callerHeaders: {} };

function skipping(kinds: readonly SkipKind[], tables = ["orders"]): Report {
  const skips = kinds.map((skipKind, index) => ({
    id: `s${index}`,
    title: "",
    requirement: "",
    attempts: 0,
    failed: [],
    verdict: "skip" as const,
    reasons: ["Toxiproxy is missing"],
    skipKind,
  }));
  const watched = { tables, dependencies: [], queries: [], omitted: [] };
  return { ...passed, scenarios: skips, invariants: [], orders: [], watched };
}

const topicsOf = (report: Report): string[] => nextSteps(report).map((step) => step.split(" → ")[0] ?? "");

test("a gap that nothing in the service suggests is no next step, and --verbose still names it", () => {
  const report = skipping(["no-failpoints", "no-setup", "no-query", "no-redeploy", "no-redis"]);
  expect(nextSteps(report)).toEqual([]);
  expect(briefReport(report, OPTIONS)).not.toMatch(/→|to check next/);
  expect(terminalReport(report, OPTIONS)).toContain("a retry across a deployment → start.redeploy");
});

test("what the run saw decides the order of at most three steps", () => {
  const kinds = ["no-calls", "one-caller", "no-outcome", "one-replica", "no-setup"] as const;
  expect(topicsOf(skipping(kinds))).toEqual([
    "races between replicas",
    "one key from two users",
    "a used key with another payload",
  ]);
  expect(topicsOf(skipping(kinds, ["payments", "refunds"]))).toEqual([
    "operations on something that exists, which the name refunds suggests",
    "races between replicas",
    "one key from two users",
  ]);
});

test("failpoints are a step only for a service whose statements the run cannot see", () => {
  expect(topicsOf(skipping(["no-failpoints"], []))).toEqual(["faults in the middle of a request"]);
});

test("a service that wrote rows to another database gets no advice about PostgreSQL", () => {
  const blind = skipping(["no-effects", "no-postgres"], []);
  const footprints = [{ operation: "open", name: "accounts", role: "key record", seen: "1 row for each operation" }];
  expect(nextSteps(blind).join()).toMatch(/on: postgres.*PostgreSQL faults/);
  expect(nextSteps({ ...blind, watched: blind.watched && { ...blind.watched, footprints } })).toEqual([
    expect.stringContaining("on: <your database>"),
  ]);
});

test("a skip without a line that adds its check is no step, and --verbose still has its reason", () => {
  const report = skipping(["no-invalid", "other"]);
  expect(topicsOf(report)).toEqual(["a retry after a validation error"]);
  expect(terminalReport(report, OPTIONS)).toContain("s1: Toxiproxy is missing");
});

test("no step repeats an open question", () => {
  const report = skipping(["no-comes-back", "one-worker"]);
  const choices = [{ when: "if nothing does", line: "work: { comesBackMs: 0 }" }];
  const weakEvidence = [{ name: "work", harms: ["lost" as const], message: "Does it come back?", choices }];
  expect(topicsOf(report)).toHaveLength(2);
  expect(topicsOf({ ...report, weakEvidence })).toEqual(["two workers at one job"]);
});

test("an interrupted run says that it has not read its tables, and advises no query", () => {
  const report: Report = { ...skipping(["no-effects"], []), ending: "interrupted" };
  expect(nextSteps(report)).toEqual([]);
  expect(briefReport(report, OPTIONS)).toContain("read no effects: a run reads the tables that it watches at its end");
});

test("a quick run says that it has paused no worker", () => {
  const report = skipping(["quick"]);
  const scenarios = report.scenarios.map((one) => ({ ...one, id: "work-paused" }));
  expect(topicsOf(report)).toEqual(["the long scenarios"]);
  expect(topicsOf({ ...report, scenarios })).toEqual([
    "a worker that outlasts its lease, and the other long scenarios",
  ]);
});

test("every skipped scenario is counted once, by its kind of reason", () => {
  const report = skipping(["quick", "quick", "no-redis", "no-failover", "no-query", "no-time", "other"]);
  expect(skipCountLines(report)).toEqual([
    "skipped 7 scenarios: 2 for features that this service or its contract lacks, 1 that the target file could enable, 2 because of --quick, 1 left out of this run, 1 that could not run",
  ]);
});

test("every format has the steps", () => {
  const report = skipping(["one-replica"]);
  const formats = [briefReport, terminalReport].map((print) => print(report, OPTIONS));
  for (const text of [...formats, markdownReport(report), junitReport(report), htmlReport(report, [])])
    expect(text).toContain("races between replicas → start.replicas: 2");
});
