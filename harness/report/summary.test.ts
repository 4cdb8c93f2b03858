import fc from "fast-check";
import { expect, test } from "vitest";
import { reportOf } from "../api/reports/run-report.ts";
import { clientGuide } from "../clients/report/client-guide.ts";
import { anyRun } from "../dev/testing/arbitrary-run.ts";
import { disagreementsIn } from "../dev/testing/disagreements.ts";
import { answer, effect, HistorySketch } from "../dev/testing/history-builder.ts";
import { historyOf } from "../history/history-builder.ts";
import { strict } from "../model/contracts/strict.ts";
import type { Judgement } from "../model/judging/judgement.ts";
import type { WatchedTables } from "../model/run/footprint.ts";
import { invariants } from "../operations/judge/invariants/list.ts";
import { judge } from "../operations/judge/judge.ts";
import { summaryOf } from "./make-summary.ts";
import type { Report } from "./report.ts";
import { htmlReport } from "./reporters/html/report-page.tsx";
import { junitReport } from "./reporters/junit.ts";
import { markdownReport } from "./reporters/markdown/markdown.ts";
import { terminalReport } from "./reporters/terminal/terminal.ts";
import { briefReport } from "./reporters/terminal/terminal-brief.ts";
import { format1Report } from "./upgrade/report.ts";

const REPLAY = answer(201, { id: 1 }, { "idempotency-replayed": "true" });

const judged = (sketch: HistorySketch): Judgement => judge(historyOf(sketch.events()), invariants);
const printed = (report: Report): string => briefReport(report, { color: false, callerHeaders: {} });
const verbose = (report: Report): string => terminalReport(report, { color: false, callerHeaders: {} });
const retried = (second = REPLAY): HistorySketch =>
  new HistorySketch().attempt({}, 0, 20, answer(201, { id: 1 })).attempt({}, 30, 50, second);

function guideOf(report: Report): string {
  const scenarios = [{ id: "duplicates-at-once", verdict: "pass" as const }];
  return clientGuide({ name: "orders", operations: {} }, strict, { ...report, scenarios });
}

function withTables(tables: Partial<WatchedTables>): Judgement {
  const judgement = judged(retried().books([effect("op")]));
  const watchedTables = {
    tables: ["orders"],
    omitted: [],
    footprints: [],
    warnings: [],
    gaps: {},
    blindSpots: [],
    ...tables,
  };
  return { ...judgement, history: { ...judgement.history, watchedTables } };
}

function question(name: string): WatchedTables["warnings"][number] {
  const choices = ["count", "ignore"].map((rule) => ({ when: "if so", line: `tables: { ${rule}: [${name}] }` }));
  return { name, harms: ["twice"], message: `${name} was written again`, choices };
}

test("the exit code, the summary, the keys, every format, the matrix, and the retry guide agree on random runs", () => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(anyRun, (events) => {
      const judgement = judge(historyOf(events), invariants);
      expect(disagreementsIn(judgement)).toEqual([]);
      const { verdict, summary } = reportOf(judgement);
      seen.add(verdict);
      for (const [id, { state, questions }] of Object.entries(summary ?? {}))
        seen.add(`${id} ${questions.length > 0 ? "question" : state}`);
    }),
    { numRuns: 120, seed: 1 },
  );
  // Agreement means little unless the random runs covered each kind of result.
  const ofDuplicates = ["held", "partial", "unchecked", "question", "broken"].map((state) => `twice ${state}`);
  expect([...seen]).toEqual(
    expect.arrayContaining(["pass", "fail", "inconclusive", ...ofDuplicates, "lost broken", "promises broken"]),
  );
}, 120_000);

test("a run that breaks only a promise says so in a line of its own", () => {
  const text = verbose(reportOf(judged(retried(answer(201, { id: 2 })).books([effect("op")]))));
  expect(text).toMatch(
    /✓ duplicate effects.*✗ broken promises +found in 1 scenario: replay-is-identical, [a-z-]+\n.*^FAIL/ms,
  );
  expect(verbose(reportOf(judged(retried().books([effect("op")]))))).not.toContain("broken promises");
});

test("the retry guide does not certify a service that charged twice, also from the report of an earlier release", () => {
  const charged = (count: number): Report => {
    const calls = Array.from({ length: count }, () => ({ result: "charged" as const }));
    return reportOf(
      judged(
        retried()
          .books([effect("op")])
          .account(calls),
      ),
    );
  };
  for (const read of [
    (report: Report) => report,
    ({ summary: _, ...older }: Report) => format1Report.parse({ ...older, format: 1 }),
  ]) {
    expect(guideOf(read(charged(1)))).toContain("A retry never executes the operation again. ✓");
    expect(guideOf(read(charged(2)))).toContain("A retry never executes the operation again. ✗");
  }
});

test("with --fail-on-limits, a documented limit is a failure in every format", () => {
  const limits = [{ harm: "twice", when: "concurrent", says: "It can happen", source: "README" } as const];
  const events = new HistorySketch()
    .attempt({}, 0, 20)
    .attempt({}, 10, 30)
    .books([effect("op"), effect("op")])
    .events()
    .map((event) => (event.type === "run" ? { ...event, run: { ...event.run, limits } } : event));
  const tolerated = reportOf(judge(historyOf(events), invariants));
  expect(printed(tolerated)).toMatch(/documented limit.*^PASS/ms);
  expect(junitReport(tolerated)).not.toContain("<failure");
  const report: Report = { ...tolerated, failsOnLimits: true };
  expect(printed(report)).toMatch(/documented limit +twice.*--fail-on-limits is set\nFAIL/s);
  expect(verbose(report)).toMatch(/✗ duplicate effects.*--fail-on-limits is set\nFAIL/s);
  expect(junitReport(report)).toMatch(/name="no duplicate effects"[^>]*>\s*<failure/);
  expect(markdownReport(report)).toMatch(/^# ❌/);
  expect(htmlReport(report, [])).toContain('class="verdict fail"');
});

test("a pass prints every open question in full, however many there are, and has no tick for its harm", () => {
  const judgement = withTables({ warnings: Array.from({ length: 12 }, (_, index) => question(`usage${index}`)) });
  const report = reportOf(judgement);
  expect(printed(report)).toMatch(/^ {2}– POST .*^question: usage.*^PASS/ms);
  expect(guideOf(report)).toMatch(/A retry never executes the operation again\.$/m);
  expect(htmlReport(report, [])).toContain("a question is open</h1>");
  expect(disagreementsIn(judgement)).toEqual([]);
});

test("a question that makes the run inconclusive is an error in JUnit", () => {
  const open = { ...withTables({ warnings: [question("usage")] }), result: "inconclusive" as const, reasons: ["open"] };
  expect(junitReport(reportOf(open))).toMatch(/name="question: usage"[^>]*>\s*<error/);
  expect(disagreementsIn(open)).toEqual([]);
});

test("every format names each store that was not watched, and the writes that were not judged", () => {
  const omitted = Array.from({ length: 9 }, (_, index) => `store${index} was not watched`);
  const roles = { jobs: "background", views: "varies", orders: "effect" };
  const footprints = Object.entries(roles).map(([name, role]) => ({ operation: "create", name, role, seen: "1 row" }));
  const report = reportOf(withTables({ omitted, footprints }));
  for (const text of [printed(report), markdownReport(report), htmlReport(report, []), junitReport(report)]) {
    for (const line of omitted) expect(text).toContain(line);
    expect(text).toContain(
      "not judged: jobs (it also changes without a request); views (not the same for each request)",
    );
  }
});

test("a tick says that it leaves out the scenarios that are inconclusive", () => {
  const report = reportOf(judged(retried().books([effect("op")])));
  const twiceWith = (verdict: "pass" | "inconclusive") =>
    summaryOf({ ...report, scenarios: report.scenarios.map((one) => ({ ...one, verdict })) }, { found: [] }).twice;
  expect(twiceWith("pass").state).toBe("held");
  expect(twiceWith("inconclusive")).toMatchObject({ state: "partial", reason: "apart from 1 inconclusive scenario" });
});
