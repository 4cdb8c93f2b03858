/** What the brief report says between its scorecard and its findings. The page and `--verbose` have all of it. */

import { SITUATIONS } from "../../../model/run/scorecard.ts";
import { cellsOfViolation } from "../../failure-cells.ts";
import { type NumberedFinding, numberedFindings } from "../../numbered.ts";
import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { crashLines } from "../crash-text.ts";
import { fewNames } from "../few-names.ts";
import { nextSteps } from "../gaps/next-steps.ts";
import { openBesideScorecard } from "../gaps/open-scenarios.ts";
import { isUnproved, proofOfRun } from "../proof-table.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { routeListLines } from "../route-list-lines.ts";
import { notesOfRoutes } from "../route-rows.ts";
import { isSaidIn, type Scorecard, scorecardOf } from "../scorecard.ts";
import { summaryRows } from "../summary-rows.ts";
import { isResponsesOnly, selectedNoRoute, watchedText } from "../watched-text.ts";
import { ASKS, reasonsOfCells } from "./brief-scorecard.ts";
import type { Lines } from "./shared-room.ts";
import type { TerminalOptions } from "./terminal.ts";
import type { Colors } from "./terminal-style.ts";
import { inconclusiveReason, obstacleLines } from "./terminal-summary.ts";
import { paragraph } from "./wrapped.ts";

/** The most entries in each list, so that a pass fits on one screen. Reasons for `–` and `?` cells are never cut. */
const SHOWN_MAX = { warnings: 3, notes: 3, reasons: 4 };

/** Returns blocks of lines, some of them empty. A failed run omits the advice on how to test more. */
export function briefNotes(
  report: Report,
  card: Scorecard,
  result: Report["verdict"],
  options: TerminalOptions,
  colors: Colors,
): readonly Lines[] {
  const findings = numberedFindings(report);
  const hasQuestions = findings.some((one) => "question" in one);
  const { undecided, untested } = reasonsOfCells(card, hasQuestions);
  const linesOf = (texts: Lines, indent = ""): Lines => texts.flatMap((one) => paragraph(one, options.width, indent));
  const list = (heading: string, texts: Lines): Lines =>
    texts.length === 0 ? [] : [colors.bold(heading), ...linesOf(texts, "  ")];
  const crashes = (report.crashes ?? []).slice(0, SHOWN_MAX.warnings).flatMap((one) => {
    const [first, ...details] = crashLines(one, options.page?.replace(/[^/\\]*$/, ""));
    return [...linesOf([`warning: ${first}`]).map(colors.yellow), ...linesOf(details, "  ")];
  });
  const warnings = remarksOfKind(report, "warning").map(remarkText);
  const serverErrors = notesOfRoutes(report).serverErrors.map((one) => `${one}. No wrong data was found`);
  const notes = few(
    [...serverErrors, ...report.notes].map((one) => `note: ${one}`),
    SHOWN_MAX.notes,
    "note",
  );
  const followers = findings.flatMap((one) => [...crossLines(report, one), ...followerLines(findings, one)]);
  const obstacles = openLines(report, result, options).filter((one) => !(hasQuestions && ASKS.test(one)));
  const open = [...undecided, ...few(obstacles, SHOWN_MAX.reasons, "reason")];
  const gaps = [...untested, ...few(gapLines(report, options), SHOWN_MAX.reasons, "reason")];
  return [
    [...crashes, ...linesOf(few(warnings, SHOWN_MAX.warnings, "warning")).map(colors.yellow)],
    linesOf([...watchedLines(report), ...followers.slice(0, SHOWN_MAX.notes), ...notes]),
    list("Undecided", open),
    list("Not tested", [...(result === "fail" ? [] : gaps), ...blindLines(report, result)]),
  ];
}

export function few(texts: Lines, most: number, noun: string): Lines {
  if (texts.length <= most + 1) return texts;
  return [...texts.slice(0, most), `… ${counted(texts.length - most, `more ${noun}`)}: see --verbose`];
}

/** Names the other failed cells that this failure probably causes. They have no finding of their own. */
function crossLines(report: Report, finding: NumberedFinding): Lines {
  if (!("failure" in finding)) return [];
  const { lead } = finding.failure;
  const [, ...followers] = cellsOfViolation(report, lead);
  if (followers.length === 0) return [];
  const titles = followers.map((id) => SITUATIONS[id].title);
  const ofLease = followers.includes("lease") ? '. "lease" tests a long pause, even if the service has no lease' : "";
  return [
    `note: failure ${finding.number} probably also causes the cross of ${lead.operation} under "${titles.join('", "')}"${ofLease}`,
  ];
}

/** A doubt about a failed route, such as a changed field of its response, often ends with the repair. */
function followerLines(findings: readonly NumberedFinding[], finding: NumberedFinding): Lines {
  if (!("question" in finding) || finding.question.repeat || finding.question.incomplete) return [];
  const { name } = finding.question;
  const cause = findings.find((one) => "failure" in one && one.failure.lead.operation === name);
  return cause
    ? [`note: question ${finding.number} may follow from failure ${cause.number}, so repair that first`]
    : [];
}

function remarksOfKind(report: Report, kind: Remark["kind"]): readonly Remark[] {
  return remarksOf(report).filter((one) => one.kind === kind);
}

/** Says what the run watched. A journey watches all writes, so it needs this only if it saw only responses. */
function watchedLines(report: Report): Lines {
  if (isJourneyRun(report)) return isResponsesOnly(report) && !selectedNoRoute(report) ? [watchedText(report)] : [];
  return [watchedText(report), ...remarksOfKind(report, "coverage").map(remarkText)];
}

/** Why the run cannot pass, if neither a cell nor the line above the verdict says it. */
function openLines(report: Report, result: Report["verdict"], options: TerminalOptions): Lines {
  const isExcused = result === "pass" && report.known?.untested !== undefined;
  return [
    ...(isExcused ? [] : obstacleLines(report, options)),
    ...(isJourneyRun(report) ? [] : openBesideScorecard(report).slice(inconclusiveReason(report, result).length)),
  ];
}

/** Lists the stores and tables in which a defect could go unnoticed. These lines are never cut from the report. */
function blindLines(report: Report, result: Report["verdict"]): Lines {
  const unwatched = [...new Set(remarksOfKind(report, "unwatched").map(({ text }) => text))];
  const stores = unwatched.length > 0 ? [unwatched.join("; ")] : [];
  if (result === "fail") return stores;
  const places = proofOfRun(report).flatMap(({ rows }) => rows.filter(isUnproved).map(({ name }) => name));
  const routes = report.routes?.map((one) => ({
    ...one,
    roles: one.roles?.filter(({ source }) => source === "name"),
    notCompared: [],
  }));
  return [
    ...stores,
    ...(places.length > 0 ? [`a wrong write to ${fewNames([...new Set(places)])} may go unnoticed`] : []),
    // List only roles guessed from names, because the user has reviewed those in the snapshot.
    ...leftOutOfRoutes({ ...report, routes }),
  ];
}

/** What else the run left out, beside the cells of its scorecard. */
function gapLines(report: Report, { isNarrowed }: TerminalOptions): Lines {
  const card = scorecardOf(report);
  // `watchedLines` already says if no effects were watched.
  const ids = isResponsesOnly(report) ? ["rules"] : ["twice", "lost", "rules"];
  const harms = summaryRows(report).filter(({ id, state }) => state === "skip" && ids.includes(id));
  // Omit next steps for `--url`, which has no target file to edit, and for journeys, whose cells show them.
  const isDirect = report.recipe?.source.kind === "direct" && card.columns.length > 0;
  return [
    ...routeListLines(report),
    ...(report.verdict === "pass" ? harms.map(({ label, text }) => `${label}: ${text}`) : []),
    ...remarksOfKind(report, "partial").map(({ text }) => text),
    ...(isDirect || isJourneyRun(report) ? [] : nextSteps(report, isNarrowed).filter((step) => !isSaidIn(card, step))),
  ];
}
