/** The lines that both forms of the terminal report share: the title, the harms, the keys, and the verdict. */

import { exitCodeOf } from "../../../core/exit.ts";
import { contractText } from "../../contract-text.ts";
import { answerCommands, numberedFindings, numberedQuestions } from "../../numbered.ts";
import { hasContract, isJoined } from "../../parts/report-parts.ts";
import type { Report } from "../../report.ts";
import { counted } from "../counted.ts";
import { failureNoun, knownNoun, stateOf } from "../failures/known-text.ts";
import { toldCauses } from "../failures/told-causes.ts";
import { nextSteps } from "../gaps/next-steps.ts";
import { obstaclesBesideScorecard, openBesideScorecard } from "../gaps/open-scenarios.ts";
import { partsLines } from "../parts-text.ts";
import { answerLines, questionLines, questionsOf, singleQuestions } from "../questions.ts";
import { countsLabel, countsText, knownText } from "../reconciled-keys.ts";
import { resumeText } from "../resume-text.ts";
import { routeCounts, trialsIn, workText } from "../route-rows.ts";
import { summaryRows } from "../summary-rows.ts";
import { hasRunOutOfTime, isResponsesOnly, selectedNoRoute } from "../watched-text.ts";
import { type Ending, lastLine, timeText } from "./last-line.ts";
import { type Colors, MARKS, mark } from "./terminal-style.ts";

type Verdict = Report["verdict"];

const UNRESOLVED_SHOWN_MAX = 10;

export function titleLine(report: Report, colors: Colors): string {
  const { target, seed, starts } = report;
  const promised = !hasContract(report) ? "" : `  contract ${contractText(report)}`;
  return `${colors.bold(`idemproof ${target}`)}${promised}  ${colors.dim(`(${starts ? counted(starts.length, "start") : `seed ${seed}`})`)}`;
}

const LABEL_CHARACTERS = 20;

export function harmLines(report: Report, colors: Colors): readonly string[] {
  // Omit the row of promises if `fitLines` lists them.
  const rows = summaryRows(report).filter(({ id }) => id !== "promises" || report.fit === undefined);
  return rows.map(({ state, label, text }) => `  ${mark(state, colors)} ${label.padEnd(LABEL_CHARACTERS)}${text}`);
}

/** Each question in full: with the lines for the target file, and the commands that write them. */
export function openQuestionLines(report: Report, colors: Colors): readonly string[] {
  return numberedQuestions(report)
    .flatMap((one) => [...questionLines(one.question, one.number), ...answerLines(answerCommands(report, one))])
    .map(colors.yellow);
}

export function keyLines(report: Report, colors: Colors): string[] {
  const { reconciliation, watched } = report;
  const { unresolved, counts } = reconciliation;
  const shown = unresolved.slice(0, UNRESOLVED_SHOWN_MAX);
  const more = counts["unresolved-unknown"] - shown.length;
  return [
    `${countsLabel(report, watched?.groups && !isJoined(report) ? "objects" : "keys")}: ${countsText(report)}`,
    ...shown.map(
      (one) =>
        `  ${colors.yellow(`${MARKS.inconclusive} ${one.reference}`)} in ${one.scenario}, key ${one.key ?? "none"}: ${knownText(one)}`,
    ),
    ...(more > 0 ? [`  and ${more} more`] : []),
  ];
}

export function nextStepLines(report: Report, { isNarrowed }: { isNarrowed?: boolean }, colors: Colors): string[] {
  const steps = nextSteps(report, isNarrowed).map((step, index) => `  ${index + 1}. ${step}`);
  return steps.length === 0 ? [] : [colors.bold("to check next:"), ...steps];
}

/** Explains why a journey's routes cannot pass, unless the scorecard already does. */
export function obstacleLines(report: Report, waited: Ending): readonly string[] {
  const { ending, scenarios } = report;
  if (scenarios.some(({ id, skipKind }) => id.endsWith("journey") && skipKind === "no-time"))
    return [
      `--budget ended the run before each route had all its trials${report.resume ? "" : `. ${budgetAdvice(report, waited)}, or use --route or --shard`}`,
    ];
  if (ending !== "done" || scenarios.some(({ skipKind }) => skipKind === "bail")) return [];
  return obstaclesBesideScorecard(report);
}

/** Explains an inconclusive run that has no overall reason, by naming an inconclusive scenario or check. */
export function inconclusiveReason(
  report: Report,
  result: Verdict,
  open = openBesideScorecard(report),
): readonly string[] {
  const [reason] = open;
  if (result !== "inconclusive" || report.reasons.length > 0 || reason === undefined) return [];
  const count = report.scenarios.filter(({ verdict }) => verdict === "inconclusive").length;
  if (count === 0) return [`a check is inconclusive: ${reason}`];
  return [`${counted(count, "scenario")} ${count === 1 ? "is inconclusive:" : "are inconclusive, such as"} ${reason}`];
}

export function reasonLine(reason: string, result: Verdict): string {
  return `${result === "inconclusive" ? "" : "partly "}inconclusive because ${reason}`;
}

/** Why the run has its result. `isBrief` leaves out the reasons that only point to a question of the list above. */
export function reasonLines(report: Report, result: Verdict, isBrief = false): readonly string[] {
  const asked = isBrief && report.ending === "done" ? singleQuestions(report.weakEvidence) : [];
  const reasons = report.reasons.filter(
    (reason) => !asked.some(({ name = "", message }) => reason === message || reason.includes(name)),
  );
  const isByLimit = result === "fail" && (report.known?.result ?? report.verdict) !== "fail";
  return [
    ...partsLines(report),
    ...[...reasons, ...inconclusiveReason(report, result)].map((reason) => reasonLine(reason, result)),
    ...(isByLimit ? ["failed because a documented limit was seen, and --fail-on-limits is set"] : []),
  ];
}

export function verdictLines(report: Report, result: Verdict, ending: Ending, colors: Colors): readonly string[] {
  const isCutShort = report.ending === "interrupted" || hasRunOutOfTime(report);
  const isBlind = isResponsesOnly(report) && !isCutShort && !selectedNoRoute(report);
  const trials = trialsIn(report);
  const figures = [
    ...(trials === undefined ? [checkFigures(report, result)] : [routeCounts(report), findingCounts(report)]),
    isBlind && "judged responses only",
    `${workText(report)} in ${timeText(report, ending)}`,
  ];
  return [
    ...(report.resume ? [`${resumeText(report)} ${report.resume}`] : []),
    lastLine(report, ending.exitCode ?? exitCodeOf(result), figures.filter(Boolean).join("; "), colors),
  ];
}

/** Such as `2 failures, 1 question`. Empty if there is neither. */
function findingCounts(report: Report): string {
  const questions = questionsOf(report).length;
  const failures = numberedFindings(report).length - questions;
  return [failures > 0 && counted(failures, failureNoun(report)), questions > 0 && counted(questions, "question")]
    .filter(Boolean)
    .join(", ");
}

const VERDICT_WORDS = { inconclusive: "inconclusive", skip: "skipped" };

/** Counts the checks. A report without a scorecard, such as a client's, shows this in place of the route counts. */
export function checkFigures(report: Report, result: Verdict): string {
  const count = (verdict: Verdict): number =>
    report.invariants.filter((invariant) => invariant.verdict === verdict).length;
  const broken = report.invariants.filter(({ verdict, level }) => verdict === "fail" && level === "must");
  const violated = broken.filter(({ id }) => stateOf(report, "fail", "invariant", id) === "fail").length;
  const advised = count("fail") - broken.length;
  const advice = advised === 0 ? "" : `, ${advised} not as recommended`;
  // Omits "0 inconclusive" if the run is inconclusive for a reason outside the invariants.
  const isElsewhere = result === "inconclusive" && count("inconclusive") === 0;
  const undecided = isElsewhere ? "" : `, ${count("inconclusive")} inconclusive`;
  const held = count("pass") === 1 ? "1 check holds" : `${count("pass")} checks hold`;
  const counts = `${held}, ${violated} violated${advice}${undecided}, ${count("skip")} skipped`;
  const open = (["inconclusive", "skip"] as const).flatMap((verdict) => {
    const few = report.scenarios.filter((scenario) => scenario.verdict === verdict).length;
    return few === 0 ? [] : [`; ${few} of ${report.scenarios.length} scenarios ${VERDICT_WORDS[verdict]}`];
  });
  const known = violated > 0 && broken.length > violated ? `; ${broken.length - violated} known to be violated` : "";
  const isAllKnown = violated === 0 && broken.length > 0;
  const besideKnown = [
    count("pass") > 0 && held,
    ...(["inconclusive", "skip"] as const).map((one) => count(one) > 0 && `${count(one)} ${VERDICT_WORDS[one]}`),
  ].filter(Boolean);
  const ofKnown = [
    `no new failure, ${counted(toldCauses(report).filter(({ isAdvice }) => !isAdvice).length, knownNoun(report))}${advice}`,
    besideKnown.join(", "),
  ];
  return `${isAllKnown ? ofKnown.filter(Boolean).join("; ") : counts}${open.join("")}${known}`;
}

/** Suggests a budget from the estimates of the unfinished routes, with half as much again as a margin. */
function budgetAdvice({ routes = [], durationMs }: Report, { waitedMs = durationMs }: Ending): string {
  // A budget includes the start of the service, and the duration of the report does not.
  const leftMs = routes.reduce((sum, one) => sum + (one.leftMs ?? 0), 0);
  return leftMs === 0
    ? "Give it more time"
    : `Give it about --budget ${Math.ceil((waitedMs + 1.5 * leftMs) / 60_000)}m`;
}
