import { expect, test } from "vitest";
import { loadSketches } from "../../../../dev/testing/load-sketch.ts";
import { benchesOnRecord } from "../../../../dev/testing/reports-on-record.ts";
import { answerOf } from "../answer.ts";
import type { BenchReport, ClassReport } from "../bench-report.ts";
import { benchTerminal } from "../bench-terminal.ts";
import { benchPage } from "./bench-page.tsx";
import { reviewPage } from "./review-page.tsx";

const { pass, fail, inconclusive } = benchesOnRecord;

function withFirstUse(change: (one: ClassReport) => Partial<ClassReport>): BenchReport {
  const targets = pass.targets.map((target) => ({
    ...target,
    classes: target.classes.map((one) => (one.class === "first-use" ? { ...one, ...change(one) } : one)),
  }));
  return { ...pass, targets };
}

const shedding = withFirstUse(({ samples }) => ({
  shed: samples,
  timedOut: 1,
  unanswered: 1,
  strayed: samples - 1,
  strayedAs: [{ status: 503, count: samples - 1 }],
}));
const noisy = withFirstUse(({ figures }) => ({
  figures: figures.map((figure) => ({ ...figure, difference: { value: 900, low: -100, high: 2_000 } })),
}));
const late = {
  ...inconclusive,
  generator: { ...pass.generator, lateMicros: { p50: 1, p99: 39e6, max: 40e6 }, lateMicrosMax: 5_000 },
};

test.each([
  [/^A new key adds 1.7 ms \(\d+ %; 95 % interval [\d.]+ to [\d.]+ ms\), 2 statements, and 1 commit\.$/, pass],
  [/^A new key adds no measurable time \(95 % interval -0.1 to 2 ms\)/, noisy],
  [/^On 2 routes, .* 95 % intervals span -0.1 to /, { ...pass, targets: [...pass.targets, ...noisy.targets] }],
  [/^2 operations took effect more than once in check-then-act\.$/, fail],
  [/^Inconclusive: this run did not measure/, { ...pass, result: "inconclusive" as const, reasons: ["A/A differs"] }],
  [/^Inconclusive: the load generator fell behind/, late],
  [/^[\d.]+ % of the requests were shed/, shedding],
])("the first line is %s", (line, report) => {
  expect(answerOf(report)[0]).toMatch(line);
});

test.each(Object.entries(benchesOnRecord))("a bench of the first release (%s) has a whole page", (_, report) => {
  expect(benchPage(report)).not.toMatch(/NaN|Infinity|undefined\b(?!\) return)/);
});

test("two targets are named in the headline, and drawn in the same charts", () => {
  const report = { ...pass, targets: [...pass.targets, ...noisy.targets.map((one) => ({ ...one, target: "other" }))] };
  expect(answerOf(report)[0]).toBe(
    `A new key adds 1.7 ms in ${pass.targets[0]?.target} and no measurable time in other.`,
  );
  const charts = [...benchPage(report).matchAll(/<ul class="bar-rows">.*?<\/ul>/g)].map(
    ([text]) => text.match(/<li>/g)?.length,
  );
  expect(charts).toEqual([2, 2, 2, 2, 2, 2]);
});

test("the page of two loads shows the cost of a key, the breaking rate, the harm beyond it, and the statuses", () => {
  const loads = [loadSketches.search, { ...loadSketches.failed, target: "other" }] as const;
  const page = reviewPage({ loads, bench: pass, result: "fail", command: "load a b" });
  const text = page.replaceAll(/<[^>]+>/g, " ").replaceAll(/\s+/g, " ");
  expect(text).toContain("other: Held 850 operations/s at p99 120 ms. 12 of 412,000 operations took effect twice.");
  expect(text).toContain("Breaking rate orders 900/s, held 850/s other 900/s, held 850/s");
  expect(text).toContain("orders none in 412,000 operations other 12 in 412,000 operations");
  expect(text).toMatch(/Latency that a key adds, p99.*Storage for one key.*target 201 orders 6,000/);
});

test("shed load is reported as a figure, and not also as unexpected responses", () => {
  for (const text of [benchPage(shedding), benchTerminal(shedding, false)]) {
    expect(text).toMatch(/first-use: 100 % shed \(\d+ got 503, 1 timed out\)[<\n]/);
    expect(text).toContain("its latencies include refusals or timeouts");
  }
});

test("without effects, the page does not claim that nothing took effect twice", () => {
  const targets = pass.targets.map((target) => ({ ...target, booksNote: "no effects" }));
  expect(benchPage(pass)).toContain("No operation took effect twice");
  expect(benchPage({ ...pass, targets })).not.toContain("No operation took effect twice");
});

test.each([
  [399, false],
  [400, true],
])("the chart over time, with %i samples in a point, has a p99: %s", (samples, hasTail) => {
  const point = { durationMs: 1_000, offered: 9, achieved: 9, shed: 0, compared: null };
  const timeline = [0, 1_000, 2_000].map((atMs) => ({ ...point, atMs, firstUse: { samples, p50: 900, p99: 9_000 } }));
  const page = benchPage({ ...pass, targets: pass.targets.map((target) => ({ ...target, timeline })) });
  expect(/Latency of first uses, over time.*?<\/svg>/s.exec(page)?.[0].includes("p99")).toBe(hasTail);
});
