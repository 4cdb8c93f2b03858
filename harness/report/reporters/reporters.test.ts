import { expect, test } from "vitest";
import { reportOf } from "../../api/reports/run-report.ts";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { type Report, reportSchema } from "../report.ts";
import { jsonReport } from "./json.ts";
import { junitReport } from "./junit.ts";
import { markdownReport } from "./markdown/markdown.ts";
import { terminalReport } from "./terminal/terminal.ts";

function reportOn(sketch: HistorySketch): Report {
  return reportOf(judge(historyOf(sketch.events()), invariants));
}

const twice = (): HistorySketch =>
  new HistorySketch()
    .attempt({ body: '{"note":"it\'s | <b>\\u0001"}' }, 0, 20, answer(201, { id: "1" }))
    .attempt({}, 1, 21, answer(201, { id: "2" }))
    .books([effect("op"), effect("op")]);
const failed = reportOn(twice());

test("every report is in the published format", () => {
  expect(reportSchema.parse(JSON.parse(jsonReport(failed)))).toEqual(failed);
});

test("a violation is printed with everything that is needed to understand and repeat it", () => {
  const text = terminalReport(failed, { color: false, callerHeaders: { alice: ["authorization"] } });
  expect(text).toContain("found in  tested: It works");
  expect(text).toContain("expected  at most 1 effect");
  expect(text).toContain("actual    2 effects in the stored data");
  expect(text).toContain('A1 → POST /orders  (key "key", to replica 0)');
  expect(text).toContain("2 effects of operation A after 2 attempts: A1 (201), A2 (201)");
  expect(text).toContain("rerun     idemproof run --seed 1 --only tested");
  expect(text).not.toMatch(/^ +replay /m);
  expect(text.trimEnd().split("\n").at(-1)).toMatch(/^FAIL/);
});

test("curl lines are printed only for a service that still runs after the run", () => {
  const options = { color: false, callerHeaders: { alice: ["authorization"] } };
  const views = (report: typeof failed) => [
    terminalReport(report, options),
    markdownReport(report),
    junitReport(report),
  ];
  for (const text of views(failed)) expect(text).not.toMatch(/curl|ALICE_AUTHORIZATION/);
  const events = twice()
    .events()
    .map((one) => (one.type === "run" ? { ...one, run: { ...one.run, outlivesRun: true as const } } : one));
  const running = views(reportOf(judge(historyOf(events), invariants)));
  for (const text of running) expect(text).toContain("curl -i -X POST 'http://127.0.0.1:1/orders'");
  expect(running[0]).toContain("ALICE_AUTHORIZATION");
});

test("every violation has a unique id, and a command that replays it if the run recorded replay settings", () => {
  const [first, ...events] = twice().events();
  if (first?.type !== "run") throw new Error("a sketch begins with its run");
  const size = { seed: 1, rounds: 1, samples: 1, concurrency: 2 };
  const source = { kind: "file", path: null } as const;
  const recipe = { source, digest: "0", size, timeoutMs: 1, command: "idemproof again report.json" };
  const report = reportOf(judge(historyOf([{ ...first, run: { ...first.run, recipe } }, ...events]), invariants));
  const ids = report.invariants.flatMap(({ violations }) => violations.map(({ id }) => id));
  expect(ids).toContain("at-most-one-effect.1");
  expect(new Set(ids).size).toBe(ids.length);
  expect(reportSchema.parse(JSON.parse(jsonReport(report)))).toEqual(report);
  const line = "idemproof again report.json at-most-one-effect.1";
  expect(terminalReport(report, { color: false, callerHeaders: {} })).toContain(`replay    ${line}`);
  expect(terminalReport(report, { color: false, callerHeaders: {} })).toContain(
    "idemproof again sketch --keep at-most-one-effect.1",
  );
  expect(markdownReport(report)).toContain(line);
  expect(junitReport(report)).toContain(line);
});

test("a run without ground truth says so in the second line", () => {
  const report = reportOn(new HistorySketch().withoutGroundTruth().attempt({}, 0, 20));
  const [, second] = terminalReport(report, { color: false, callerHeaders: {} }).split("\n");
  expect(second).toBe("watched no effects: this run judged responses only, so it can miss a duplicate effect");
});

test("the terminal report has colours only when they are asked for", () => {
  expect(terminalReport(failed, { color: false, callerHeaders: {} })).not.toContain("\u001b");
  expect(terminalReport(failed, { color: true, callerHeaders: {} })).toContain("\u001b[31m");
});

test("JUnit has failures, and errors for inconclusive verdicts, and stays XML whatever the responses contain", () => {
  const xml = junitReport(failed);
  expect(xml).toMatch(/<testcase [^>]*at-most-one-effect[^>]*>\s*(<system-out>[\s\S]*?<\/system-out>\s*)?<failure/);
  expect(xml).not.toMatch(/\p{Cc}(?<![\t\n\r])/u);
  const cut = reportOf(judge(historyOf(twice().events().slice(0, -3)), invariants));
  expect(junitReport(cut)).toContain("<error");
});

test("responses cannot break Markdown tables", () => {
  const markdown = markdownReport({ ...failed, reasons: ["a | b\n<script>"] });
  expect(markdown).toContain("because a \\| b\\\\n&lt;script>");
  // GitHub reads two backslashes as one, and would then treat the following bar as the end of the cell.
  expect(markdownReport({ ...failed, reasons: ["a \\| b"] })).toContain("a \\\\\\| b");
});

test("the summary counts inconclusive and skipped scenarios, even if every invariant held", () => {
  const [scenario] = failed.scenarios;
  if (scenario === undefined) throw new Error("a report has scenarios");
  const scenarios = [
    scenario,
    { ...scenario, id: "torn", verdict: "inconclusive" as const },
    { ...scenario, id: "left-out", verdict: "skip" as const },
  ];
  const report = { ...failed, scenarios };
  expect(terminalReport(report, { color: false, callerHeaders: {} })).toMatch(
    /\d+ skipped; 1 of 3 scenarios inconclusive; 1 of 3 scenarios skipped; 2 requests were sent/,
  );
  expect(markdownReport(report)).toContain("\n- 1 of 3 scenarios inconclusive: `torn`\n");
  expect(markdownReport(failed)).not.toContain("scenarios inconclusive");
});

test("a Markdown row says what held, even if some scenarios had nothing to check", () => {
  const [first] = failed.invariants;
  if (first === undefined) throw new Error("a report has invariants");
  const held = { ...first, verdict: "pass" as const, statement: "It holds", reasons: ["nothing to look at"] };
  const row = (verdict: "pass" | "skip") => markdownReport({ ...failed, invariants: [{ ...held, verdict }] });
  expect(row("pass")).toContain("| It holds |");
  expect(row("skip")).toContain("| nothing to look at |");
});

const torn = reportOn(
  new HistorySketch()
    .attempt({ endpoint: "charge" }, 0, 20, answer(503))
    .attempt({ operation: "fine", key: "fine", reference: "fine" }, 0, 20)
    .books([effect("fine")], { records: [{ key: "key", state: "in_progress" }] })
    .account([{ result: "charged" }]),
);

test("what became of the keys is shown as one line of counts and one line for each unresolved key", () => {
  const line = "1 operation without a finding, 1 left inconsistent data";
  const known = "last response a1: 503 (server error); 0 effects, 1 charge, record in_progress";
  const terminal = terminalReport(torn, { color: false, callerHeaders: {} });
  expect(terminal).toContain(`\nkeys: ${line}\n  ? op in tested, key key: ${known}\n`);
  const markdown = markdownReport(torn);
  expect(markdown).toContain(`\nKeys: ${line}.\n\n- unresolved: \`op\` in \`tested\`, key \`key\`: ${known}\n`);
  expect(reportSchema.parse(JSON.parse(jsonReport(torn))).reconciliation.unresolved).toMatchObject([
    { reference: "op", charges: 1, record: "in_progress" },
  ]);
});

test("a run without ground truth says that its keys were not reconciled", () => {
  const report = reportOn(new HistorySketch().withoutGroundTruth().attempt({}, 0, 20));
  expect(terminalReport(report, { color: false, callerHeaders: {} })).toContain(
    "\nkeys: not reconciled: the target file has no `effects` query\n",
  );
});

test("a long reason that several scenarios share is shown in full once", () => {
  const [scenario] = failed.scenarios;
  if (scenario === undefined) throw new Error("a report has scenarios");
  const reason = "nothing to disturb the network with; ".repeat(5);
  const lacking = ["one", "other"].map((id) => ({
    ...scenario,
    id,
    verdict: "inconclusive" as const,
    reasons: [reason],
  }));
  const text = terminalReport({ ...failed, scenarios: lacking }, { color: false, callerHeaders: {} });
  expect(text.split(reason)).toHaveLength(2);
  expect(text).toMatch(/\? other +same as one$/m);
});

test("responses with ends of CDATA, control characters, or Markdown break no report", () => {
  const strange = "\u0000 \u001b[31m ]]> | ]]> & ]]> `x` **y** [z](http://a.test)";
  const [invariant] = failed.invariants.filter(({ verdict }) => verdict === "fail");
  const [violation] = invariant?.violations ?? [];
  if (invariant === undefined || violation === undefined) throw new Error("the report has a violation");
  const curl = "curl --data-raw '\n```\n'";
  const trace = violation.trace && { ...violation.trace, curl: [curl] };
  const report = {
    ...failed,
    invariants: [{ ...invariant, violations: [{ ...violation, actual: strange, trace }] }],
  };
  const junit = junitReport(report);
  // What is left outside of CDATA is markup.
  expect(junit.replace(/<!\[CDATA\[.*?\]\]>/gs, "")).not.toContain("]]>");
  const markdown = markdownReport(report);
  expect(markdown).toContain("\\`x\\` \\*\\*y\\*\\* \\[z](");
  expect(markdown).toContain("curl --data-raw \"$(printf %b '\\n```')${nl%.}\"\n  ````\n");
  for (const text of [junit, markdown, terminalReport(report, { color: false, callerHeaders: {} })]) {
    expect(text).not.toMatch(/[^\P{Cc}\n]/u);
  }
});
