import { expect, test } from "vitest";
import { annotationsOf } from "../../cli/output/annotations.ts";
import { judgementOfRoutes, type RouteSketch, type StatementSketch } from "../../dev/testing/route-sketch.ts";
import { row } from "../../dev/testing/trial-sketch.ts";
import type { PlainStep } from "../../model/run/plain-steps.ts";
import { comparedWith } from "../../report/known.ts";
import type { Report } from "../../report/report.ts";
import { knownLines } from "../../report/reporters/failures/known-text.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { routeCounts } from "../../report/reporters/route-rows.ts";
import { runSummaryOf } from "../../report/reporters/run-summary.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";
import { withKnown } from "../failures/known-reports.ts";
import { reportOf } from "../reports/run-report.ts";
import { repairWorkOf } from "./base-repairs.ts";
import { changeFacts } from "./change-facts.ts";

const RACE = { family: "duplicate-race", name: "a race with its duplicate" } as const;
const READ = "select id from orders where id = $1";
const at = (...lines: number[]) => lines.map((line) => ({ file: "app.js", line }));

function plainSteps(table: string, read = READ): readonly PlainStep[] {
  return [
    { kind: "read", text: read, places: ["orders"], transaction: 1, source: at(1) },
    { kind: "write", text: `insert into ${table}`, places: [table], transaction: 1, source: at(2) },
  ];
}

/** A route that reads in line 1, and writes `rows` rows in a race. `lines` is the stack of that write. */
function raced(route: string, table: string, rows: number, lines = [2], read = READ): RouteSketch {
  const statements: StatementSketch[] = [
    ...([0, 1] as const).map((one): StatementSketch => [one, read, { source: at(1), result: "SELECT 0" }]),
    ...([0, 1] as const).map((one): StatementSketch => [one, `insert into ${table}`, { source: at(...lines) }]),
  ];
  const changes = { once: [row(table)], actual: Array.from({ length: rows }, () => row(table)) };
  const trial = { kind: "interleaving" } as const;
  return { route, changes, statements, trial, end: { identity: RACE }, plainSteps: plainSteps(table, read) };
}

function compared(ofBase: readonly RouteSketch[], ofBranch: readonly RouteSketch[], changed: readonly number[] = []) {
  const judgedOf = (routes: readonly RouteSketch[]) => {
    const judgement = judgementOfRoutes(routes);
    return { judgement, report: reportOf(judgement) };
  };
  const [base, branch] = [judgedOf(ofBase), judgedOf(ofBranch)];
  const failures = comparedWith(base.report, []).new.filter((old) =>
    comparedWith(branch.report, []).new.some((one) => one.operation === old.operation && one.wrong === old.wrong),
  );
  const against = {
    ...{
      ref: "main",
      base: "abc",
      failures,
      questions: [],
      cells: [],
      scenarios: [],
      reasons: [],
      gaps: [],
      notes: [],
    },
    ...changeFacts(branch, base, { isChanged: ({ line }) => changed.includes(line) }),
  };
  const judgement = judgementOfRoutes(ofBranch, [], false, [{ type: "compared", at: 0, against }]);
  return withKnown(reportOf(judgement), undefined);
}

function viewsOf(report: Report): readonly string[] {
  const terminal = briefReport(report, { color: false, width: 1000, callerHeaders: {} });
  const others = [markdownReport(report), htmlReport(report, []), annotationsOf(report).join("\n")];
  return [terminal, ...others, JSON.stringify(runSummaryOf(report))];
}

const findingsIn = (report: Report) => runSummaryOf(report).findings;

test("failures that pass through one changed line are one failure, which names that line", () => {
  const branch = [raced("POST /a", "tips", 2, [5, 9, 20]), raced("POST /b", "fees", 2, [6, 9, 30])];
  expect(findingsIn(compared([], branch))).toHaveLength(2);
  expect(findingsIn(compared([], branch, [5, 6])).map(({ code }) => code?.[0]?.line)).toEqual([5, 6]);
  expect(findingsIn(compared([], branch, [9]))).toMatchObject([{ code: at(9, 20), routes: ["POST /a", "POST /b"] }]);
  expect(annotationsOf(compared([], branch, [9]))).toEqual([expect.stringContaining("::error file=app.js,line=9,")]);
});

test("a failure names a changed line of its route, even if its trial has ended before that line", () => {
  const saved: PlainStep = { kind: "write", text: "insert into keys", places: ["keys"], source: at(40) };
  const routes = [raced("POST /a", "tips", 2, [5]), raced("POST /b", "fees", 2, [6])];
  const branch = routes.map((one) => ({ ...one, plainSteps: [...(one.plainSteps ?? []), saved] }));
  expect(findingsIn(compared([], branch, [40]))).toMatchObject([{ code: at(40), routes: ["POST /a", "POST /b"] }]);
  expect(findingsIn(compared([], branch, [5, 40])).map(({ code }) => code?.[0]?.line)).toEqual([5, 40]);
});

test("a failure whose repair is that of an old bug does not lead the failures of a changed line", () => {
  const old = raced("POST /a", "tips", 2, [9]);
  const once = [row("tips"), row("mails")];
  const worse = { ...old, changes: { once, actual: [...once, ...structuredClone(once)] } };
  const other = raced("POST /b", "fees", 2, [8, 9]);
  const leadsBeside = (base: readonly RouteSketch[]) =>
    findingsIn(compared(base, [worse, other], [9])).map(({ headline }) => headline.split(":")[0]);
  expect(leadsBeside([])).toEqual(["POST /a"]);
  expect(leadsBeside([old])).toEqual(["POST /b"]);
});

test("a repeat that was safe leads the failures of a changed line", () => {
  const tipsOf = (length: number) => Array.from({ length }, () => row("tips", { amount: "500" }));
  const race = { ...raced("POST /a", "tips", 2, [8, 9]), changes: { once: tipsOf(1), actual: tipsOf(2) } };
  const repeat = raced("POST /b", "notes", 2, [9]);
  const leadWith = (facts: Partial<RouteSketch>) =>
    findingsIn(compared([], [race, { ...repeat, trial: { kind: "repeat" }, ...facts }], [9])).map(
      (one) => one.headline,
    );
  expect(leadWith({})).toEqual([expect.stringMatching(/^POST \/a/)]);
  expect(leadWith({ wasSafe: "refused" })).toEqual([expect.stringContaining("POST /b: was safe, now runs again")]);
});

test("what the branch has lost replaces the guessed repair in each format", () => {
  const report = compared([raced("POST /a", "tips", 1, [2], `${READ} for update`)], [raced("POST /a", "tips", 2)]);
  for (const view of viewsOf(report))
    expect(view).toContain("The base reads orders with a lock, and this branch without.");
  expect(findingsIn(report)).toMatchObject([{ repair: { id: "do-as-the-base" } }]);
});

test("a base that fails the same trial is no model for the repair", () => {
  const base = { ...raced("POST /a", "tips", 0, [2], `${READ} for update`) };
  const [finding] = findingsIn(compared([base], [raced("POST /a", "tips", 2)]));
  expect(finding?.repair?.id).not.toBe("do-as-the-base");
  expect(finding?.details).toContain("The base reads orders with a lock, and this branch without.");
});

test("a failure of the base is fixed only if the branch has played its trial and passed", () => {
  const [broken, other] = [raced("POST /a", "tips", 2), raced("POST /b", "fees", 2)];
  const report = compared([broken, other], [raced("POST /a", "tips", 1), other]);
  const views = viewsOf(report);
  for (const view of views.slice(0, -1)) expect(view).toMatch(/fixed: POST \/a: /i);
  expect(findingsIn(report)).toContainEqual(expect.objectContaining({ state: "fixed", routes: ["POST /a"] }));
  const unplayed = {
    ...raced("POST /a", "tips", 1),
    end: { identity: { family: "repeat", name: "a repeat" } },
  } as const;
  for (const branch of [[other], [unplayed, other], [broken, other]])
    expect(knownLines(compared([broken, other], branch)).join()).not.toContain("fixed");
});

test("each old problem has its line and its place, even if many routes share its cause", () => {
  const routes = ["a", "b", "c", "d", "e", "f"].map((name) => raced(`POST /${name}`, "tips", 2));
  const report = compared(routes, routes);
  const lines = viewsOf(report)[0]?.match(/^old: .*/gm);
  expect(lines).toEqual(routes.map(({ route }) => expect.stringMatching(`^old: ${route}: .* at app.js:\\d$`)));
  expect(annotationsOf(report)).toEqual(routes.map(() => expect.stringMatching(/^::notice file=app.js,line=\d/)));
});

test("the verdict of a change counts no route that is neither selected nor tested", () => {
  const report = reportOf(judgementOfRoutes([raced("POST /a", "tips", 1)], ["POST /b", "POST /c"]));
  const changed = ["POST /a", "POST /b"].map((route) => ({ route, reasons: [] }));
  const since = { ref: "main", base: "abc", changed, unchanged: [], unreached: [] };
  expect(routeCounts(report)).toBe("3 routes: 1 passed, 2 not tested");
  expect(routeCounts({ ...report, since })).toBe("2 routes: 1 passed, 1 not tested");
});

test("the search for repairs gives the base the passed cells of the selected routes", () => {
  const routes = [raced("POST /a", "tips", 1), raced("POST /b", "fees", 2), raced("POST /c", "dues", 1)];
  const judgement = judgementOfRoutes(routes);
  const workFor = (...selected: string[]) => {
    const changed = selected.map((route) => ({ route, reasons: [] }));
    const since = { ref: "main", base: "abc", changed, unchanged: [], unreached: [] };
    return repairWorkOf({ judgement, report: { ...reportOf(judgement), since } }, {});
  };
  expect(workFor("POST /a", "POST /b")?.cells).toEqual([{ route: "POST /a", situations: ["at-once"] }]);
  expect(workFor("POST /b")).toBeUndefined();
});

test("a repeat that runs again only on the base is fixed", () => {
  const route = "POST /a";
  const tip = () => row("tips", { amount: "2500" });
  const twice = [tip(), tip()];
  const repeat = { effect: "runs-again", status: 201 } as const;
  const doubling = { route, onceBy: {}, repeat, changes: { once: [tip()], twice, actual: twice } };
  const fixedBy = (branch: RouteSketch) =>
    knownLines(compared([doubling], [branch])).filter((one) => one.startsWith("fixed"));
  expect(fixedBy({ route, table: "tips" })).toEqual(["fixed: POST /a: a repeat no longer runs again"]);
  expect(fixedBy(doubling)).toEqual([]);
});
