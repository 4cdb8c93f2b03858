/** Chooses the few notes and footnotes of the brief report. The page and `--verbose` have all of them. */

import { isJourneyRun } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { type ToldCause, toldCauses } from "../failures/told-causes.ts";
import { fewNames } from "../few-names.ts";
import { isOnlyAssumed } from "../fit-rows.ts";
import { nextSteps } from "../gaps/next-steps.ts";
import { openBesideScorecard } from "../gaps/open-scenarios.ts";
import { isUnproved, proofOfRun } from "../proof-table.ts";
import { type Remark, remarksOf, remarkText } from "../remarks.ts";
import { leftOutOfRoutes } from "../route-limits.ts";
import { notesOfRoutes } from "../route-rows.ts";
import { isSaidIn, type Scorecard, scorecardOf } from "../scorecard.ts";
import { withFootnotes } from "../short-scorecard.ts";
import { summaryRows } from "../summary-rows.ts";
import { isResponsesOnly } from "../watched-text.ts";
import { pressingFootnotes, withMergedCells } from "./brief-scorecard.ts";
import { withFewFootnotes } from "./few-footnotes.ts";
import type { Lines } from "./shared-room.ts";
import type { TerminalOptions } from "./terminal.ts";
import { causeLine, limitLines } from "./terminal-cause.ts";
import type { Colors } from "./terminal-style.ts";
import { inconclusiveReason } from "./terminal-summary.ts";

/**
 * The most notes and footnotes, together, in the brief report. Footnotes that explain why a scorecard cell is untested
 * or inconclusive do not count.
 */
const NOTES_MAX = 5;

type Note = string | number;

export interface BriefNotes {
  /** It has only the chosen footnotes. */
  readonly card: Scorecard;
  readonly notes: Lines;
  /** How many notes and footnotes were left out. */
  readonly hidden: number;
}

export function briefNotes(
  report: Report,
  result: Report["verdict"],
  options: TerminalOptions,
  colors: Colors,
): BriefNotes {
  const card = withMergedCells(withFewFootnotes(scorecardOf(report)));
  const lists = noteLists(report, card, result, options, colors);
  const chosen = [...pressingFootnotes(card).open, ...inTurns(lists, NOTES_MAX)];
  const all = [...card.footnotes, ...lists.flat().filter((one) => typeof one === "string"), ...detailsOf(report)];
  return {
    card: withFootnotes(
      card,
      chosen.filter((one) => typeof one === "number"),
    ),
    notes: chosen.filter((one) => typeof one === "string"),
    hidden: all.length - chosen.length,
  };
}

function remarksOfKind(report: Report, ...kinds: readonly Remark["kind"][]): Lines {
  return remarksOf(report)
    .filter(({ kind }) => kinds.includes(kind))
    .map(remarkText);
}

function noted(notes: Lines, colors: Colors): Lines {
  return notes.map((note) => `${colors.yellow("note:")} ${note}`);
}

/** Returns what the user can act on, the most important list first. A number stands for a footnote of `shown`. */
function noteLists(
  report: Report,
  shown: Scorecard,
  result: Report["verdict"],
  options: TerminalOptions,
  colors: Colors,
): readonly (readonly Note[])[] {
  // Journey runs omit these lines, because their scorecard rows give the same information per route.
  const ofOperations = (lines: Lines): Lines => (isJourneyRun(report) ? [] : lines);
  const tolerated = briefCauses(report).filter(
    ({ isAdvice, isKnown, lead }) => (isAdvice || isKnown) && !(isJourneyRun(report) && lead.route),
  );
  // Skip the first reason if the summary prints it.
  const inconclusive = openBesideScorecard(report).slice(inconclusiveReason(report, result).length);
  const card = scorecardOf(report);
  // Omit the next steps for a run with `--url`. Most of them edit the target file, and such a run has none.
  const isDirect = report.recipe?.source.kind === "direct" && card.columns.length > 0;
  const steps = result === "fail" || isDirect ? [] : nextSteps(report, options.isNarrowed);
  const footnotes = pressingFootnotes(shown);
  return [
    unwatchedLines(report),
    noted(notesOfRoutes(report).serverErrors, colors),
    [...tolerated.map((cause) => causeLine(cause, options, colors)), ...limitLines(report, colors), ...footnotes.known],
    ofOperations(inconclusive.map((gap) => `${colors.yellow("inconclusive:")} ${gap}`)),
    result === "fail" ? [] : unprovedLines(report),
    remarksOfKind(report, "warning").map(colors.yellow),
    footnotes.advised,
    noted([...unreviewedOf(report), ...report.notes], colors),
    [...remarksOfKind(report, "partial"), ...ofOperations(remarksOfKind(report, "coverage"))],
    ofOperations(steps.filter((step) => !isSaidIn(card, step)).map((step) => `not tested: ${step}`)),
  ];
}

/** Notes about differences that the run ignored without support from a snapshot that the user has reviewed. */
function unreviewedOf({ routes = [], weakEvidence }: Report): Lines {
  const guessed = routes.map((one) => ({
    ...one,
    roles: one.roles?.filter(({ source }) => source === "name"),
    notCompared: [],
  }));
  return leftOutOfRoutes({ routes: guessed, weakEvidence });
}

/** What the run has observed or excused. It needs no action, so the brief report only counts it. */
function detailsOf(report: Report): Lines {
  const routes = report.routes?.map((one) => ({
    ...one,
    roles: one.roles?.filter(({ source }) => source !== "name"),
    olderSnapshot: undefined,
  }));
  return [
    ...notesOfRoutes(report).others,
    ...leftOutOfRoutes({ ...report, routes }),
    ...(isJourneyRun(report) ? remarksOfKind(report, "coverage") : []),
  ];
}

/** Lists the gaps that the harm summary and the self-check reveal, but the scorecard does not. */
function unprovedLines(report: Report): Lines {
  // `watchedLine` already says if no effects were watched.
  const ids = isResponsesOnly(report) ? ["rules"] : ["twice", "lost", "rules"];
  const harms = summaryRows(report).filter(({ id, state }) => state === "skip" && ids.includes(id));
  const places = proofOfRun(report).flatMap(({ rows }) => rows.filter(isUnproved).map(({ name }) => name));
  return [
    ...(places.length > 0
      ? [`partly checked: a wrong write to ${fewNames([...new Set(places)])} may go unnoticed`]
      : []),
    ...(report.verdict === "pass" ? harms.map(({ label, text }) => `${label}: ${text}`) : []),
  ];
}

/** Omits violations of promises that the run only assumed, because `fitLines` lists them. */
export function briefCauses(report: Report): readonly ToldCause[] {
  return toldCauses(report).filter((cause) => !isOnlyAssumed(report, cause));
}

/** Joins the unwatched stores into one line, so that the line limit cannot hide any of them. */
function unwatchedLines(report: Report): Lines {
  const texts = new Set(remarksOf(report).flatMap(({ kind, text }) => (kind === "unwatched" ? text : [])));
  return texts.size === 0 ? [] : [remarkText({ kind: "unwatched", text: [...texts].join("; ") })];
}

/** Selects up to `room` notes from the lists, round-robin. */
function inTurns(lists: readonly (readonly Note[])[], room: number): readonly Note[] {
  const all = lists.flatMap((lines) => lines.map((line, turn) => ({ line, turn })));
  const kept = all.toSorted((one, other) => one.turn - other.turn).slice(0, room);
  return all.filter((one) => kept.includes(one)).map(({ line }) => line);
}
