/** Rechecks all open failures of one target's journeys. Starts the service and records the tests only once. */

import { join, resolve } from "node:path";
import { failingCauses } from "../api/failures/failing-causes.ts";
import { isUnrelated, type RecheckOutcome, recheckOutcome } from "../api/failures/recheck-outcome.ts";
import { recheckOfAll, type SavedFailure } from "../api/failures/saved-failures.ts";
import { reportOf } from "../api/reports/run-report.ts";
import { PAGE, saveReports } from "../api/reports/save-reports.ts";
import { runJourneyEngine } from "../api/run/journey-engine.ts";
import { ONLY_PROGRESS } from "../api/run/only-progress.ts";
import { progressOn } from "../api/terminal/progress.ts";
import { isVerbose } from "../api/terminal/verbose.ts";
import { SITUATIONS } from "../model/run/scorecard.ts";
import { cellsOfViolation } from "../report/failure-cells.ts";
import type { ReportedViolation } from "../report/report.ts";
import { routeHeadline } from "../report/reported-route.ts";
import { findingOf, findingWith } from "../report/reporters/findings.ts";
import { runSummaryOf } from "../report/reporters/run-summary.ts";
import type { ReportedFinding, RunSummary } from "../report/run-summary-schema.ts";
import { type Repeating, runOptionsOf } from "./repeats.ts";

export interface Outcome {
  /** `unrelated`: a failure that no earlier run had found. */
  readonly state: RecheckOutcome["state"] | "unrelated";
  readonly lines: readonly string[];
  /** Replaces the saved headline, whose trial may pass by now. */
  readonly headline?: string | undefined;
  /** What the new run has found. */
  readonly finding?: ReportedFinding | undefined;
}

export interface Rechecked {
  /** One for each failure, and then those of unrelated failures. */
  readonly outcomes: readonly Outcome[];
  readonly questions?: RunSummary["questions"];
}

export async function recheckJourneys(
  all: readonly SavedFailure[],
  options: Repeating,
  signal: AbortSignal,
): Promise<Rechecked> {
  // Uses the settings of the largest earlier run, because a full run includes all trials of a quick run.
  const { replay } = all.reduce((best, one) =>
    one.replay.recipe.size.rounds > best.replay.recipe.size.rounds ? one : best,
  );
  const directory = resolve(options.reportDir);
  const progress = progressOn(process.stderr);
  const judgement = await runJourneyEngine(replay.target, await recheckOfAll(all, options.times), {
    ...runOptionsOf(replay, { options, directory, signal, progress }),
    watch: ONLY_PROGRESS,
  }).finally(progress.end);
  const report = reportOf(judgement);
  await saveReports(report, judgement, directory);
  if (isVerbose()) process.stderr.write(progress.times.text());
  const page = join(options.reportDir, PAGE);
  const unrelated = failingCauses(report).filter(({ lead, others }) =>
    [lead, ...others].every((one) => isUnrelated(one, all, report)),
  );
  const outcomes = [
    ...all.map((saved): Outcome => {
      const outcome = recheckOutcome(saved, all, report);
      const now = "violation" in outcome ? outcome.violation : undefined;
      return {
        state: outcome.state,
        lines: linesOf(outcome, saved, page),
        headline: now && outcome.state === "still-fails" && !isAsBefore(now, saved) ? headlineOf(now) : undefined,
        finding: now && findingWith(report, now.id),
      };
    }),
    ...unrelated.map(
      (cause): Outcome => ({
        state: "unrelated",
        headline: headlineOf(cause.lead),
        lines: [`see it in full: ${cause.lead.repeat}`],
        finding: findingOf(cause),
      }),
    ),
  ];
  return { outcomes, questions: runSummaryOf(report).questions };
}

function isAsBefore(violation: ReportedViolation, { replay }: SavedFailure): boolean {
  return headlineOf(replay.violation) === headlineOf(violation);
}

function linesOf(outcome: RecheckOutcome, saved: SavedFailure, page: string): readonly string[] {
  const { report, violations, replay } = saved;
  if (outcome.state === "cannot-tell") return [outcome.reason];
  if (outcome.state === "fixed") {
    const cells = violations.flatMap((one) => cellsOfViolation(report, one)).map((one) => SITUATIONS[one].title);
    const routes = violations.map(({ operation }) => operation);
    return [`tested on ${[...new Set(routes)].join(", ")}: ${[...new Set(cells)].join(", ")}`];
  }
  const { violation } = outcome;
  const changes = [
    outcome.state === "still-fails" ? `was: ${headlineOf(replay.violation)}` : `now: ${headlineOf(violation)}`,
    ...(violation.advice ? [`repair: ${violation.advice.title}`] : []),
  ];
  return [
    ...(isAsBefore(violation, saved) ? [] : changes),
    `trial: ${violation.route?.identity?.name ?? violation.scenario}. See ${page}`,
  ];
}

function headlineOf({ route, operation, invariant, differs }: ReportedViolation): string {
  return route ? routeHeadline(route) : `${operation} breaks ${invariant}${differs ? ` (${differs})` : ""}`;
}
