import { join } from "node:path";
import { expect, test } from "vitest";
import { returnedReport } from "../../api/call/returned-report.ts";
import type { FinishedRun } from "../../api/run/finished-run.ts";
import { type WholeRun, wholeOf } from "../../api/run/whole-run.ts";
import { storedRun } from "../../api/stored-run.ts";
import { Failure } from "../../core/fail.ts";
import { FIXTURES } from "../../dev/testing/released-files.ts";
import { reportOnRecord } from "../../dev/testing/reports-on-record.ts";
import { comparedWith } from "../../report/known.ts";
import type { Report } from "../../report/report.ts";
import { resultOf } from "../../report/reporters/failures/known-text.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { junitReport } from "../../report/reporters/junit.ts";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { exitCodeOfWhole, verdictText } from "./verdict.ts";

async function stored(name: string): Promise<FinishedRun> {
  const directory = join(FIXTURES, "format-1", name);
  const { report, judgement } = await storedRun(join(directory, "history.ndjson"));
  return { report, judgement: judgement ?? expect.fail(), directory, result: report.verdict, excerpts: [] };
}

function changed(part: FinishedRun, fields: Partial<Report>): FinishedRun {
  const report = { ...part.report, ...fields };
  return { ...part, report, result: resultOf(report) };
}

const [pass, fail] = await Promise.all([stored("pass"), stored("fail")]);
const inconclusive = changed(pass, reportOnRecord("inconclusive"));
const known = changed(fail, { known: comparedWith(fail.report, [fail.report]) });
const PARTS = { pass, fail, inconclusive, known, limit: changed(pass, { failsOnLimits: true }) };
const CODES = { pass: 0, fail: 1, inconclusive: 3, known: 0, limit: 1 };
type Name = keyof typeof PARTS;

const NAMES = Object.keys(PARTS) as Name[];
const PLACES = [{}, { folder: "deliveries" }, { folder: "related" }] as const;
const longer = (lists: readonly Name[][]): Name[][] => lists.flatMap((list) => NAMES.map((name) => [...list, name]));
const [ones, twos, threes] = [longer([[]]), longer(longer([[]])), longer(longer(longer([[]])))];

function joined([first, ...others]: readonly FinishedRun[], count = others.length + 1): WholeRun {
  return wholeOf(PLACES.slice(0, count), [first ?? expect.fail(), ...others], "the test says so");
}

const textOf = (whole: WholeRun): string => verdictText(whole, { directory: null });
const verdictsIn = (text: string): string[] => text.match(/^(PASS|FAIL|INCONCLUSIVE|ERROR|SHARD|SKIP)(?= )/gm) ?? [];

test("for all results of three parts, one summary and one last line agree with the exit code, the files, and the API", () => {
  for (const names of [...ones, ...twos, ...threes]) {
    const codes = [...names.map((name) => CODES[name]), ...(names.length < PLACES.length ? [3] : [])];
    const code = [1, 3].find((one) => codes.includes(one)) ?? 0;
    const result = code === 0 ? "pass" : code === 1 ? "fail" : "inconclusive";
    const whole = joined(
      names.map((name) => PARTS[name]),
      PLACES.length,
    );
    const text = textOf(whole);
    expect([names, exitCodeOfWhole(whole), verdictsIn(text)]).toEqual([names, code, [result.toUpperCase()]]);
    expect(verdictsIn(text.split("\n").at(-2) ?? "")).toHaveLength(1);
    expect(text.match(/^ {2}. duplicate effects /gm)).toHaveLength(1);
    expect([resultOf(whole.report), whole.report.whole?.result]).toEqual([result, result]);
    expect(returnedReport(whole.parts, whole.report).passed).toBe(code === 0);
    if (names.length === PLACES.length) continue;
    expect(markdownReport(whole.report).split("\n")[0]).toContain(`: ${result}`);
    const junit = junitReport(whole.report);
    expect([junit.includes("<failure"), code === 1 || junit.includes("<error")]).toEqual([code === 1, true]);
  }
});

test.each([
  [new Failure("not-ready", "it does not start"), [2, "ERROR"], [2, "ERROR"]],
  [new Failure("unavailable", "a tool is missing"), [3, "INCONCLUSIVE"], [1, "FAIL"]],
  [AbortSignal.abort().reason, [130, "INCONCLUSIVE"], [130, "FAIL"]],
  [new Error("a bug"), [5, "ERROR"], [5, "ERROR"]],
])("a later part that ends with %s gives no pass", (error, afterPass, afterFailure) => {
  const endings = [pass, fail].map((part) => {
    const whole = { ...joined([part], 2), error };
    return [exitCodeOfWhole(whole), ...verdictsIn(textOf(whole))];
  });
  expect(endings).toEqual([afterPass, afterFailure]);
});

test("two parts that violate one invariant keep their causes apart, and each names its part", () => {
  const { report } = joined([fail, fail]);
  const page = htmlReport(report, []);
  for (const id of ["at-most-one-effect.1", "deliveries/at-most-one-effect.1"])
    expect(page.split(` id="${id}"`)).toHaveLength(2);
  for (const text of [page, markdownReport(report), textOf(joined([fail, fail]))])
    expect(text).toMatch(/\[operations\].*\[deliveries\]/s);
  expect(page).not.toContain("--keep deliveries/");
});

test("a known failure of one part is not fixed because another part lacks it", () => {
  const clean = changed(pass, { known: { result: "pass", new: [], fixed: comparedWith(fail.report, []).new } });
  expect(joined([clean, known]).report.known?.fixed).toEqual([]);
  expect(joined([clean, clean]).report.known?.fixed).toEqual(clean.report.known?.fixed);
});

test("a tick names its parts if another part did not look, and a part without work is left out of a shard", () => {
  expect(textOf(joined([pass], 2))).toContain("✓ duplicate effects   none in operations; not tested: ");
  const shard = { index: 1, count: 2, id: "start" };
  const idle = { ...changed(pass, { shard, verdict: "skip" }), result: "pass" } as const;
  const endings = [idle, changed(pass, { shard }), changed(fail, { shard })].map((part) => {
    const whole = joined([idle, part]);
    return [exitCodeOfWhole(whole), ...verdictsIn(textOf(whole))];
  });
  expect(endings).toEqual([
    [0, "SKIP"],
    [0, "SHARD"],
    [1, "FAIL"],
  ]);
});
