import { expect, test } from "vitest";
import { failedLoad, loadSketch, loadSketches } from "../../dev/testing/load-sketch.ts";
import { loadPage } from "../report/html/load-page.tsx";
import { loadMarkdown } from "../report/load-markdown.ts";
import { type LoadReport, loadSchema } from "../report/load-report.ts";
import { loadTerminal } from "../report/load-terminal.ts";
import { format1Load } from "../report/upgrade.ts";
import { changeLimitOf } from "./change-limit.ts";
import { comparedLoad } from "./compared-load.ts";
import { withComparison } from "./comparison.ts";

/** 500 operations per second, of which 2 % fail. */
function loadWith(p99Ms: number, more: Partial<LoadReport> = {}, offered = 500): LoadReport {
  const report = loadSketch([["rate", offered]], { load: loadSketches.short.load });
  const latencyMicros = { p50: 1_000, p90: 2_000, p99: p99Ms * 1000, "p99.9": 900_000, max: 900_000 };
  const timeline = report.timeline.map((point) => ({ ...point, latencyMicros }));
  const figures = { ...report.figures, latencyMicros, errors: report.figures.requests / 50 };
  return { ...report, figures, timeline, ...more };
}

/** A load whose seconds have these values of p99. */
function unsteadyLoad(p99Ms: number, seconds: readonly number[]): LoadReport {
  return loadWith(p99Ms, { timeline: seconds.flatMap((ms, at) => loadWith(ms).timeline[at] ?? []) });
}

function compared(now: LoadReport, limit: string, before = loadWith(100), file = "old.json"): LoadReport {
  return loadSchema.parse(withComparison(now, { file, before: comparedLoad(before) }, [changeLimitOf(limit)]));
}

test.each([
  ["p99 < baseline + 10%", 109, "pass"],
  ["p99 < baseline + 10%", 110, "missed"],
  ["p(99)<=baseline+10%", 110, "pass"],
  ["p99 < baseline + 5ms", 104, "pass"],
  ["p99 < baseline + 5ms", 106, "missed"],
  ["p99 < baseline - 10%", 95, "missed"],
  ["p99 <= baseline", 100, "pass"],
  ["rate > baseline - 1%", 100, "pass"],
  ["rate > baseline + 1/s", 100, "missed"],
  ["errors < baseline - 0.1%", 100, "missed"],
  ["shed < baseline + 0.1%", 100, "pass"],
])("%s with a p99 of %d ms after 100 ms: %s", (limit, p99Ms, result) => {
  expect(compared(loadWith(p99Ms), limit)).toMatchObject({ result, baseline: { warnings: [] } });
});

test.each([
  ["p99 < baseline + 10", /no unit, expected %, us, ms or s/],
  ["p99 < baseline * 1.1", /expected a limit such as/],
  ["rate < baseline + 1%", /found <, expected >/],
  ["errors < baseline + 1ms", /the unit ms, expected %/],
  ["recovery < baseline", /unknown figure recovery/],
])("%s is refused", (limit, message) => expect(() => changeLimitOf(limit)).toThrow(message));

const ofFormat1 = (reason: string) =>
  format1Load.parse({ ...loadWith(100), format: 1, limitedBy: undefined, reasons: [reason] });

test.each<[string, LoadReport]>([
  ["the offered rate was 800/s, and is 500/s now", loadWith(100, {}, 800)],
  ["the operation was refund, and is create-order now", loadWith(100, { operation: "refund" })],
  ["the baseline did not run to its end", loadWith(100, { ending: "interrupted" })],
  ["the baseline is only one shard", loadWith(100, { shard: { index: 1, count: 2, id: crypto.randomUUID() } })],
  ["the baseline lacks a shard", loadWith(100, { limitedBy: "missing-shard" })],
  ["the baseline lacks a shard", ofFormat1("shard 2/2 is missing. Run it")],
  ["the baseline was limited by its generator", ofFormat1("the generator fell behind at 500")],
])("a kept limit is no pass if %s", (warning, before) => {
  const report = compared(loadWith(50), "p99 < baseline", before);
  expect(report).toMatchObject({ result: "inconclusive", baseline: { warnings: [warning] } });
});

test("a limit for one operation of a mix looks only at that operation", () => {
  const mixWith = (refundMs: number): LoadReport => {
    const byOperation = { order: loadWith(100).figures, refund: loadWith(refundMs).figures };
    return loadWith(100, { figures: { ...loadWith(100).figures, byOperation } });
  };
  const resultOf = (limit: string, before: LoadReport) => compared(mixWith(200), limit, before).result;
  expect(resultOf("refund: p99 < baseline + 10%", mixWith(100))).toBe("missed");
  expect(resultOf("order: p99 < baseline + 10%", mixWith(100))).toBe("pass");
  expect(resultOf("refund: p99 < baseline + 10%", loadWith(900))).toBe("inconclusive");
});

test.each<[string, LoadReport, LoadReport, string]>([
  ["a busy machine", loadWith(100), loadWith(300, { otherWork: 0.6 }), "inconclusive"],
  ["two busy machines", loadWith(100, { otherWork: 0.6 }), loadWith(300, { otherWork: 0.6 }), "inconclusive"],
  ["a busier machine", loadWith(100, { otherWork: 0.02 }), loadWith(300, { otherWork: 0.2 }), "inconclusive"],
  ["an idle machine", loadWith(100, { otherWork: 0.02 }), loadWith(300, { otherWork: 0.05 }), "missed"],
  ["one slow second", loadWith(100), unsteadyLoad(300, [100, 95, 900, 105, 100]), "inconclusive"],
  ["an unsteady baseline", unsteadyLoad(100, [60, 80, 100, 130, 150]), loadWith(125), "inconclusive"],
  ["a change beyond the noise", unsteadyLoad(100, [60, 80, 100, 130, 150]), loadWith(200), "missed"],
  ["a busy baseline", loadWith(300, { otherWork: 0.6 }), loadWith(200), "inconclusive"],
  ["a limit that is kept on a busy machine", loadWith(100), loadWith(100, { otherWork: 0.6 }), "pass"],
])("noise decides no limit: %s", (_, before, now, result) => {
  expect(compared(now, "p99 < baseline + 10%", before).result).toBe(result);
});

test("a few more errors are chance, and a busy machine does not excuse many", () => {
  const withErrors = (errors: number) =>
    loadWith(100, { figures: { ...loadWith(100).figures, errors }, otherWork: 0.6 });
  expect(compared(withErrors(70), "errors <= baseline").result).toBe("inconclusive");
  expect(compared(withErrors(300), "errors <= baseline").result).toBe("missed");
});

test("another target gives only a warning", () => {
  expect(compared(loadWith(50), "p99 < baseline", loadWith(100, { target: "old" }))).toMatchObject({
    result: "pass",
    baseline: { warnings: ["the target was old, and is orders now"] },
  });
});

test("a missed limit does not hide harm, and a limit without a baseline does not pass", () => {
  expect(compared(failedLoad(), "p99 < baseline - 99%").result).toBe("fail");
  expect(withComparison(loadWith(1), undefined, [changeLimitOf("p99 < baseline")]).result).toBe("inconclusive");
});

test("every view shows the change and the warning, and keeps foreign text as text", () => {
  const foreign = "<script>\u001b[2J";
  const report = compared(loadWith(125), "p99 < baseline + 10%", loadWith(100, { target: foreign }), foreign);
  const [terminal, ...documents] = [loadTerminal(report, false, String), loadMarkdown(report), loadPage(report)];
  for (const view of [terminal, ...documents]) {
    expect(view).toContain("measured 125 ms (+25 %), and the baseline has 100 ms");
    expect(view).toMatch(/not comparable: the target was/i);
    expect(view).not.toContain("\u001b");
  }
  for (const view of documents) expect(view).not.toMatch(/was <script>|\(<script>/);
});
