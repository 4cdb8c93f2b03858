/** The scorecard as every format shows it: a mark in each cell, and one numbered footnote for each reason. */

import {
  type CellState,
  type CellTrial,
  NO_TRIAL,
  type ScoreCell,
  SITUATION_IDS,
  SITUATIONS,
  type SituationId,
} from "../../model/run/scorecard.ts";
import { cellsOfViolation, violationsOn } from "../failure-cells.ts";
import { isJourneyRun, isKeylessRun, splitId } from "../parts/report-parts.ts";
import type { Report } from "../report.ts";
import { resultOf } from "./failures/known-text.ts";
import { isKnown, toldCauses } from "./failures/told-causes.ts";
import { foldedRoutes, type RouteRow, routeRows, type ShownRoutes } from "./route-rows.ts";
import { isResponsesOnly } from "./watched-text.ts";

export type Mark = RouteRow["mark"] | "impossible";

export const MEANINGS: Readonly<Record<Mark, string>> = {
  pass: "passed",
  fail: "failed",
  known: "known to fail",
  inconclusive: "undecided",
  skip: "not tested",
  impossible: "cannot occur",
};

/** The name of an extra row, which is added if no route's row explains the run's result. */
export const WHOLE_RUN = "the whole run";

const CELL_MARKS: Readonly<Record<CellState, Mark>> = {
  pass: "pass",
  fail: "fail",
  undecided: "inconclusive",
  limit: "skip",
  impossible: "impossible",
};

interface Column {
  readonly title: string;
  readonly meaning: string;
}

export interface ShownCell extends Column {
  readonly mark: Mark;
  readonly reason: string | undefined;
  /** The footnote number, starting at 1. */
  readonly footnote: number | undefined;
  readonly trials: readonly CellTrial[];
  /** The trials that this cell needs, each with its result. Absent for `operations`, and if not recorded. */
  readonly candidates: ScoreCell["candidates"];
}

export interface ScoreRow extends Pick<RouteRow, "route" | "mark" | "text" | "repeat"> {
  /** Empty if the route has no cells, as when it got no request. `text` is then shown instead. */
  readonly cells: readonly ShownCell[];
  /** The number of a footnote about the route, for information that no cell or headline gives. */
  readonly footnote?: number | undefined;
}

export interface Scorecard {
  readonly columns: readonly Column[];
  readonly rows: readonly ScoreRow[];
  readonly folded: string | undefined;
  readonly footnotes: readonly string[];
  /** The marks that appear in the scorecard. */
  readonly legend: readonly Mark[];
  readonly meanings: typeof MEANINGS;
}

/** With `isWhole`, each route that no journey reaches gets its own row. */
export function scorecardOf(report: Report, isWhole = false): Scorecard {
  const { rows: routes, folded }: ShownRoutes = isWhole ? { rows: routeRows(report) } : foldedRoutes(report);
  const ids = situationsIn(routes, report);
  const footnotes: string[] = [];
  const numberOf = (text: string | undefined) =>
    text ? footnotes.indexOf(text) + 1 || footnotes.push(text) : undefined;
  const headlines = toldCauses(report).flatMap((cause) =>
    cause.isKnown ? [] : (cause.lead.route?.problem ?? cause.title),
  );
  const rows = routes.map((row): ScoreRow => {
    const mark = isBlocking(row, report) ? "inconclusive" : inRun(row.mark, report);
    if (row.cells.length === 0) return { ...row, mark, cells: [] };
    const dash = mark === "inconclusive" ? undecidingDashOf(row) : undefined;
    const footnote = numberOf(
      dash ? `the route is undecided, because ${dash.reason}` : reasonOfRow(row, headlines, report),
    );
    const cells = ids.map((situation): ShownCell => {
      const cell = row.cells.find((one) => one.situation === situation) ?? { situation, state: "limit", trials: [] };
      const { reason, trials, candidates } = cell;
      const shown = markOf(cell, row, report);
      return {
        ...SITUATIONS[situation],
        mark: shown,
        reason,
        footnote: cell === dash ? footnote : numberOf(shown === "skip" ? reasonOfDash(cell) : footnoteOf(cell)),
        trials,
        candidates,
      };
    });
    return { ...row, mark: cells.some((one) => one.mark === "fail") ? "fail" : mark, cells, footnote };
  });
  const all = [...rows, ...rowOfRun(rows, report)];
  const legend = ids.length === 0 ? [] : (Object.keys(MEANINGS) as Mark[]).filter((one) => marksIn(all).includes(one));
  const meanings = report.against ? { ...MEANINGS, known: "old failure" } : MEANINGS;
  return { columns: ids.map((id) => SITUATIONS[id]), rows: all, folded, footnotes, legend, meanings };
}

/** Whether a footnote or a row already contains `text`, so that other lines need not repeat it. */
export function isSaidIn({ footnotes, rows }: Scorecard, text: string): boolean {
  return [...footnotes, ...rows.flatMap((row) => (row.cells.length === 0 ? row.text : []))].some((one) =>
    one.includes(text),
  );
}

/**
 * Returns a line that says the scorecard is missing, as for a load test, or a run that ended early. A
 * client run has no routes and gets no such line.
 */
export function withoutScorecard({ routes, starts, attempts }: Report): readonly string[] {
  const isLacking = routes === undefined && starts === undefined && attempts > 0;
  return isLacking ? ["no scorecard: this report has no results by route, and no candidates"] : [];
}

/** Selects the columns in which some route has a cell. Actions without a key omit the columns about keys. */
function situationsIn(routes: readonly RouteRow[], report: Report): readonly SituationId[] {
  const hasKeys = !isKeylessRun(report) || isJourneyRun(report);
  const cells = routes.flatMap((one) => one.cells).filter(({ state }) => hasKeys || state !== "impossible");
  return SITUATION_IDS.filter((id) => cells.some(({ situation }) => situation === id));
}

/**
 * A route may be inconclusive (`?`) although none of its cells shows a `?`. Finds the untested cell (shown as a dash)
 * that has the same reason as the route, so that the route and that cell can share one footnote.
 */
function undecidingDashOf({ cells, reason }: RouteRow): ScoreCell | undefined {
  if (reason === undefined || cells.some(({ state }) => state === "undecided")) return undefined;
  return cells.find((one) => one.state === "limit" && one.reason === reason);
}

function reasonOfDash({ state, reason }: ScoreCell): string {
  return reason ?? (state === "fail" ? "a trial has failed, which does not fail this run" : NO_TRIAL);
}

function marksIn(rows: readonly ScoreRow[]): readonly Mark[] {
  return rows.flatMap((row) => [row, ...row.cells]).map(({ mark }) => mark);
}

/**
 * Makes a mark consistent with the run's result. A run passes despite a failed or undecided cell only if the user
 * accepted it, such as in a file of known failures.
 */
function inRun<Given extends Mark>(mark: Given, report: Report): Given | "skip" | "inconclusive" {
  const result = resultOf(report);
  if (mark === "fail" && result === "inconclusive") return "inconclusive";
  return (mark === "inconclusive" || mark === "fail") && result === "pass" ? "skip" : mark;
}

/** A known failure decides the state of its cell, and so can hide the undecided trial that keeps the run from passing. */
function isBlocking({ route, state }: RouteRow, report: Report): boolean {
  const hasObstacle = report.routes?.some((one) => one.route === route && one.obstacles) ?? false;
  return state === "known" && hasObstacle && resultOf(report) === "inconclusive";
}

function markOf({ situation, state, trials, reason }: ScoreCell, row: RouteRow, report: Report): Mark {
  const failed = trials.filter(({ result }) => result === "failed");
  if (state === "limit" && failed.length > 0 && report.failsOnLimits) return "fail";
  const isUnconfirmed = report.known?.untested?.some(
    (one) => one.route === row.route && one.trial && one.reason === reason,
  );
  if (state === "undecided" && isUnconfirmed && resultOf(report) !== "inconclusive") return "known";
  if (state !== "fail" || report.known === undefined) return inRun(CELL_MARKS[state], report);
  const isAllKnown =
    report.known.new.length === 0 ||
    row.state === "known" ||
    isKnownCell(situation, row, report) ||
    (failed.length > 0 && failed.every((one) => isKnownTrial(one, report)));
  return isAllKnown ? "known" : inRun("fail", report);
}

/** Whether a known failure of a journey explains the cell, and no new one has its trial there. */
function isKnownCell(situation: SituationId, { route }: RouteRow, report: Report): boolean {
  const all = violationsOn(report, route).map((one) => ({
    isOld: isKnown(report, one),
    cells: cellsOfViolation(report, one),
  }));
  return (
    all.some(({ isOld, cells }) => isOld && cells.includes(situation)) &&
    all.every(({ isOld, cells }) => isOld || cells[0] !== situation)
  );
}

/** Whether the trial's failure is known. An operation's trial is named after its scenario. */
function isKnownTrial({ name }: CellTrial, { scenarios, known }: Report): boolean {
  const isNamed = (id: string): boolean => splitId(id)[1] === name;
  return scenarios.some(({ id }) => isNamed(id)) && !known?.new.some(({ scenario }) => isNamed(scenario));
}

/** Failed cells get no footnote, because a headline explains them. Situations that cannot occur need none either. */
function footnoteOf({ state, reason }: ScoreCell): string | undefined {
  return state === "fail" || state === "impossible" ? undefined : reason;
}

function reasonOfRow(
  { reason, state, cells, text, count }: RouteRow,
  headlines: readonly string[],
  report: Report,
): string | undefined {
  if (reason === undefined) return undefined;
  if (state === "fail") return headlines.some((one) => one.toLowerCase() === reason.toLowerCase()) ? undefined : reason;
  // Adds no footnote, because the line below the scorecard already says that no effect was checked.
  if (state === "pass" && isResponsesOnly(report)) return undefined;
  if (state === "inconclusive" && cells.some((one) => one.state === "undecided" && one.reason)) return undefined;
  if (cells.flatMap((one) => footnoteOf(one) ?? []).some((one) => reason.endsWith(one))) return undefined;
  if (count === "unproved" && cells.every((one) => one.state !== "pass")) return undefined;
  // Use the full text, because a reason such as `allowed` is unclear without the result of the repeat.
  return state === "pass" || state === "skip" ? text : reason;
}

/** Adds a row for the whole run if no route explains its result, as after a broken rule, a missing part, or Ctrl-C. */
function rowOfRun(rows: readonly ScoreRow[], report: Report): readonly ScoreRow[] {
  const mark = resultOf(report);
  if (rows.length === 0 || mark === "pass" || mark === "skip" || marksIn(rows).includes(mark)) return [];
  return [
    {
      route: WHOLE_RUN,
      mark,
      text: `${MEANINGS[mark]}, for a reason outside these cells`,
      repeat: undefined,
      cells: [],
    },
  ];
}
