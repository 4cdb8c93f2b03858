import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { row } from "../../dev/testing/trial-sketch.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { htmlReport } from "../../report/reporters/html/report-page.tsx";
import { markdownReport } from "../../report/reporters/markdown/markdown.ts";
import { runSummaryOf } from "../../report/reporters/run-summary.ts";
import { terminalReport } from "../../report/reporters/terminal/terminal.ts";
import { briefReport } from "../../report/reporters/terminal/terminal-brief.ts";

const PLAIN = { color: false, callerHeaders: {} };
const PAYOUT = row("payouts", { amount: "2500" });

function update(column: string, was: string | null, now: string): StateChange[] {
  return [{ place: "claims", kind: "update", row: "1", cells: { [column]: now }, was: { [column]: was } }];
}

function paying(route: string, first: readonly StateChange[] = [], second = first): RouteSketch {
  const twice = [...second, PAYOUT, { ...PAYOUT }];
  const changes = { once: [...first, PAYOUT], twice, actual: twice };
  return { route, onceBy: {}, repeat: { effect: "runs-again", status: 201 }, changes };
}

const questionsOf = (route: RouteSketch) => runSummaryOf(reportOfRoutes([route])).questions;

test.each([
  ["status", "1", "3", true],
  ["lage", "offen", "bezahlt", true],
  ["claimed", "0", "1", true],
  ["paid_at", null, "<today>", true],
  ["claimed_at", null, "<today>", true],
  ["updated_at", null, "<today>", false],
  ["last_payout_at", null, "<today>", false],
  ["name", "Ann", "Bob", false],
  ["price", "300", "450", false],
])("whether %s from %s to %s marks a likely defect is %s", (column, was, now, isLikely) => {
  const questions = questionsOf(paying("POST /claims", update(column, was, now)));
  expect(questions.map((one) => "likelyDefect" in one)).toEqual([isLikely]);
});

test("a state that the repeat moves on is no mark", () => {
  const [question] = questionsOf(
    paying("POST /next", update("status", "new", "half"), update("status", "new", "done")),
  );
  expect(question?.accept).toMatch(/ accept \d+ later/);
});

test("a question shows each request that its answer covers", () => {
  const refund = row("refunds", { amount: "30" });
  const twice = [refund, { ...refund }];
  const refunding = { ...paying("POST /claims"), changes: { once: [refund], twice, actual: twice } };
  const report = reportOfRoutes([paying("POST /claims"), paying("POST /claims"), refunding]);
  expect(runSummaryOf(report).questions).toHaveLength(1);
  expect(terminalReport(report, PLAIN).match(/payouts,|refunds,/g)).toEqual(["payouts,", "refunds,"]);
});

test("an accepted route gets no question, unless this request was safe", () => {
  const accepted = { ...paying("POST /claims"), isAccepted: true } as const;
  expect(questionsOf(accepted)).toEqual([]);
  expect(questionsOf({ ...accepted, wasSafe: "refused" }).map(({ accept }) => accept)).toEqual([undefined]);
});

test.each([1, 20])("%i likely defects lead, and 70 plain repeats share one table in each format", (count) => {
  const plain = Array.from({ length: 70 }, (_, at) => paying(`POST /<b>|${at}`));
  const likely = Array.from({ length: count }, (_, at) => paying(`POST /pay${at}`, update("status", "open", "paid")));
  const report = reportOfRoutes([...plain, ...likely]);
  expect(runSummaryOf(report).questions.map(({ repeats }) => repeats?.length)).toEqual([...likely.map(() => 1), 70]);
  const [brief, pages] = [briefReport(report, PLAIN), [markdownReport(report), htmlReport(report, [])]];
  const full = [terminalReport(report, PLAIN), ...pages];
  for (const view of [brief, ...full]) expect(view).toMatch(/sets claims.status.*on 70 routes/s);
  // Markdown begins with a list of the questions.
  const counts = full.map((view) => view.match(/one more row in payouts/g)?.length);
  expect(counts).toEqual([70 + count, 70 + 2 * count, 70 + count]);
  for (const page of pages) expect(page).not.toContain("/<b>");
  if (count === 1) expect(brief).toMatch(/… \d+ more routes/);
});
