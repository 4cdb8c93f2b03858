import { expect, test } from "vitest";
import { failedLoad, loadSketch, loadSketches } from "../../../dev/testing/load-sketch.ts";
import { clockText, durationText } from "../charts/chart-axis.ts";
import type { LoadReport, LoadStep } from "../load-report.ts";
import { loadPage } from "./load-page.tsx";
import { linePoints } from "./load-slices.ts";

const { search, failed, short, soak, closed } = loadSketches;

function mainOf(report: LoadReport): string {
  return /<main>.*<\/main>/s.exec(loadPage(report))?.[0] ?? "";
}

function textOf(report: LoadReport): string {
  return mainOf(report).replace(/<[^>]*>/g, "");
}

function withSteps(report: LoadReport, change: (step: LoadStep) => Partial<LoadStep>): LoadReport {
  return { ...report, steps: report.steps.map((step) => ({ ...step, ...change(step) })) };
}

test.each(Object.entries(loadSketches))("the page of a load (%s) begins with its result", (_, report) => {
  expect(textOf(report).startsWith(report.headline.join(" "))).toBe(true);
  expect(mainOf(report)).not.toMatch(/NaN|Infinity|undefined|null/);
  expect(Buffer.byteLength(loadPage(report))).toBeLessThan(1_000_000);
});

test("the service breaks at the lowest rate above the one that it held", () => {
  expect(textOf(search)).toContain("It broke at 900 operations/s: only 850/s completed");
});

test("a service that held every rate is not said to break", () => {
  expect(textOf(short)).not.toContain("broke");
  expect(textOf(short)).toContain("run without --rate");
});

test("a late generator is not reported as the limit of the service", () => {
  const text = textOf(withSteps(search, ({ isHeld }) => (isHeld ? {} : { lateMicros: 39_000_000 })));
  expect(text).not.toContain("broke");
  expect(text).toContain("The load generator fell behind at 900/s");
});

test("a step that failed during a fault is not reported as the limit of the service", () => {
  const disruptions = soak.disruptions.slice(0, 1);
  expect(textOf(loadSketch([["rate", 900]]))).toContain("did not hold 900");
  expect(textOf(loadSketch([["rate", 900]], { disruptions }))).not.toContain("did not hold");
});

test("without ground truth, the page does not count zero duplicates", () => {
  expect(textOf(search)).toContain("Duplicates0 in 412,000");
  expect(textOf({ ...search, judged: { ...search.judged, hasGroundTruth: false } })).toContain("Duplicatesnot checked");
});

test("a failure has its time, its requests, and its commands", () => {
  for (const words of ["came after 42.3 s, during the overload", "load#2", "idemproof check", failed.command]) {
    expect(textOf(failed)).toContain(words);
  }
});

test("an interrupted load says so, but a failure stays a failure", () => {
  expect(loadPage({ ...search, ending: "interrupted" })).toContain('class="verdict interrupted"');
  expect(loadPage({ ...failed, ending: "interrupted" })).toContain('class="verdict fail"');
});

test("among 200 faults, the one without a recovery is marked and is not folded", () => {
  expect(mainOf(soak).split("<details>")[0]).toContain("<td>#8</td>");
  expect(textOf(soak)).toContain("#8 replica 1 is killed, no recovery");
});

test("the pauses between the trials of a search are not drawn as drops", () => {
  const paused = search.timeline.map((point) => (point.atMs === 4_000 ? { ...point, achievedRate: 0 } : point));
  const rates = linePoints({ ...search, timeline: paused }, ({ achievedRate }) => achievedRate).map(([, rate]) => rate);
  expect(rates).toContain(100);
  expect(rates).not.toContain(0);
});

test("a closed loop compares the peaks with and without keys", () => {
  expect(textOf(closed)).toContain("With keys, the service reached 75 % of its 800 operations/s without keys");
});

test.each(["javascript:alert(1)", "//example.test/x"])("the path %s links into the folder of the report", (path) => {
  const links = [...loadPage(failedLoad(path)).matchAll(/href="([^#][^"]*)"/g)].map(([, href]) => href);
  expect(links).toEqual([expect.stringMatching(/^\.\/[^:]*$/)]);
});

test("durations never round to 60 s or to 1000 ms", () => {
  expect([59_990, 90_000, 8_100_000].map(clockText)).toEqual(["1 min", "1 min 30 s", "2 h 15 min"]);
  expect([0.254, 999.9, 1_500].map(durationText)).toEqual(["0.25 ms", "1 s", "1.5 s"]);
});

test("each chart has a legend for its marks", () => {
  const legends = [...mainOf(failed).matchAll(/<ul class="legend">.*?<\/ul>/g)].join().replace(/<[^>]*>/g, " ");
  for (const words of ["offered, not achieved", "highest rate held", "overload", "not held", "violations"])
    expect(legends).toContain(words);
});

test("no chart plots a single point", () => {
  expect(textOf(search)).toContain("Latency (p99) at each rate");
  for (const report of [short, closed]) {
    expect(textOf(report)).not.toContain("at each rate");
    expect(textOf(report)).toContain("Latency by percentile");
  }
  expect(textOf(short)).toContain("over time");
  expect(textOf(loadSketch([["rate", 850]], {}, { stepMs: 1_000, pointsPerStep: 1 }))).not.toContain("over time");
});

test("the sums of a journey get no time, which they cannot show", () => {
  const violations = failed.violations.map((one) => ({ ...one, history: null, page: null, attempts: [] }));
  const text = textOf({ ...failed, violations, load: { ...failed.load, isOfJourneys: true } });
  expect(text).toContain("It broke at 900 journeys/s");
  expect(text).not.toMatch(/came after|already removed/);
});
