import { join } from "node:path";
import { expect, test } from "vitest";
import { FIXTURES } from "../dev/testing/released-files.ts";
import { comparedWith } from "../report/known.ts";
import { joinedReport } from "../report/parts/join-reports.ts";
import type { Report } from "../report/report.ts";
import { returnedReport } from "./call/returned-report.ts";
import { matcherResult } from "./matcher-result.ts";
import { readReport } from "./reports/report-file.ts";

const saved = (name: string): Promise<Report> => readReport(join(FIXTURES, "format-1", name, "report.json"));
const [pass, fail, inconclusive] = await Promise.all([saved("pass"), saved("fail"), saved("inconclusive")]);
const part = (report: Report, directory = "/out") => ({
  report,
  directory,
  result: report.known?.result ?? report.verdict,
});

function returned(parts: readonly ReturnType<typeof part>[]): ReturnType<typeof returnedReport> {
  const [first, second] = parts.map(({ report }) => report);
  const planned = [
    { name: "operations", folder: "", report: first },
    { name: "deliveries", folder: "deliveries", report: second },
  ] as const;
  return returnedReport(parts, second === undefined && first ? first : joinedReport(planned, ""));
}

test("failing deliveries fail the call, and the message names their cause and the one page", () => {
  const report = returned([part(pass), part(fail, "/out/deliveries")]);
  expect(report).toMatchObject({ verdict: "fail", passed: false });
  const result = matcherResult(report, {}, false);
  expect(result.pass).toBe(false);
  expect(result.message()).toContain(fail.invariants.flatMap(({ violations }) => violations)[0]?.message);
  expect(result.message()).toContain("[deliveries] ");
  expect(result.message().match(/\S+report\.html/g)).toEqual(["/out/report.html"]);
  expect(report.summary?.twice.state).toBe("broken");
});

test.each([false, true])("an inconclusive part fails the test (under .not: %s)", (isNot) => {
  for (const parts of [[part(inconclusive)], [part(pass), part(inconclusive)]]) {
    const result = matcherResult(returned(parts), {}, isNot);
    expect(result.pass).toBe(isNot);
    expect(result.message()).toContain("the run was inconclusive");
  }
});

test("known violations pass, and do not hide new ones in the deliveries", () => {
  const known = part({ ...fail, known: comparedWith(fail, [fail]) }, "/known");
  expect(returned([known])).toMatchObject({ verdict: "fail", passed: true });
  const report = returned([known, part({ ...fail, known: comparedWith(fail, [pass]) }, "/new")]);
  expect(report).toMatchObject({ known: { result: "fail" }, passed: false });
  expect(matcherResult(report, {}, false).message()).toContain("[deliveries] ");
});

test("a limit that fails the call changes its verdict, and the message quotes it", () => {
  const limit = {
    harm: "twice",
    when: "concurrent",
    says: "no locks",
    source: "README",
    count: 1,
    scenario: "a",
    message: "b",
  } as const;
  const report = returned([{ ...part({ ...pass, limits: [limit] }), result: "fail" }]);
  expect(report).toMatchObject({ verdict: "fail", passed: false });
  expect(matcherResult(report, { failOnLimits: true }, false).message()).toContain('"no locks" (README)');
});

test("a new violation that the report does not list is named too", () => {
  const known = { result: "fail" as const, new: [{ invariant: "at-most-one-effect", scenario: "late" }], fixed: [] };
  const report = returned([part({ ...fail, known })]);
  expect(matcherResult(report, {}, false).message()).toContain("at-most-one-effect in late");
});
