/** Rechecks all open failures of one target's journeys. Starts the service and records the tests only once. */
import { join, resolve } from "node:path";
import { failingCauses } from "../api/failures/failing-causes.ts";
import { isUnrelated, type RecheckOutcome, recheckOutcome } from "../api/failures/recheck-outcome.ts";
import { recheckScenarios, type SavedFailure } from "../api/failures/saved-failures.ts";
import { reportOf } from "../api/reports/run-report.ts";
import { PAGE, saveReports } from "../api/reports/save-reports.ts";
import { run } from "../api/run/engine.ts";
import { ONLY_PROGRESS } from "../api/run/only-progress.ts";
import { invariants } from "../judge/invariants/list.ts";
import { SITUATIONS } from "../model/run/scorecard.ts";
import { cellsOfViolation } from "../report/failure-cells.ts";
import type { ReportedViolation } from "../report/report.ts";
import { routeHeadline } from "../report/reported-route.ts";
import { runAll } from "../runner/running-order.ts";
import { progressOn } from "../terminal/progress.ts";
import { isVerbose } from "../terminal/verbose.ts";
import { type Repeating, runOptionsOf } from "./repeats.ts";

export interface Outcome {
  /** `unrelated`: a failure that no earlier run had found. */
  readonly state: RecheckOutcome["state"] | "unrelated";
  readonly lines: readonly string[];
}

/** Resolves to one outcome for each failure, and then to those of unrelated failures. */
export async function recheckJourneys(
  all: readonly SavedFailure[],
  options: Repeating,
  signal: AbortSignal,
): Promise<readonly Outcome[]> {
  // Uses the settings of the largest earlier run, because a full run includes all trials of a quick run.
  const { replay } = all.reduce((best, one) =>
    one.replay.recipe.size.rounds > best.replay.recipe.size.rounds ? one : best,
  );
  const directory = resolve(options.reportDir);
  const progress = progressOn(process.stderr);
  const judgement = await run(replay.target, await recheckScenarios(all, options.times), invariants, {
    ...runOptionsOf(replay, { options, directory, signal, progress }),
    play: (stages, scenarios, size) => runAll(stages, scenarios, size, progress, () => true, ONLY_PROGRESS),
  }).finally(progress.end);
  const report = reportOf(judgement);
  await saveReports(report, judgement, directory);
  if (isVerbose()) process.stderr.write(progress.times.text());
  const page = join(options.reportDir, PAGE);
  const unrelated = failingCauses(report).filter(({ lead, others }) =>
    [lead, ...others].every((one) => isUnrelated(one, all, report)),
  );
  return [
    ...all.map((saved) => {
      const outcome = recheckOutcome(saved, all, report);
      return { state: outcome.state, lines: linesOf(outcome, saved, page) };
    }),
    ...unrelated.map(
      ({ lead }): Outcome => ({ state: "unrelated", lines: [headlineOf(lead), `see it in full: ${lead.repeat}`] }),
    ),
  ];
}

function linesOf(outcome: RecheckOutcome, { report, violations }: SavedFailure, page: string): readonly string[] {
  if (outcome.state === "cannot-tell") return [outcome.reason];
  if (outcome.state === "fixed") {
    const cells = violations.flatMap((one) => cellsOfViolation(report, one)).map((one) => SITUATIONS[one].title);
    const routes = violations.map(({ operation }) => operation);
    return [`tested on ${[...new Set(routes)].join(", ")}: ${[...new Set(cells)].join(", ")}`];
  }
  const { violation } = outcome;
  const isAsBefore = violations[0] && headlineOf(violations[0]) === headlineOf(violation);
  return [
    ...(isAsBefore ? [] : [`now: ${headlineOf(violation)}`]),
    ...(violation.advice && !isAsBefore ? [`repair: ${violation.advice.title}`] : []),
    `trial: ${violation.route?.identity?.name ?? violation.scenario}. See ${page}`,
  ];
}

function headlineOf({ route, operation, invariant, differs }: ReportedViolation): string {
  return route ? routeHeadline(route) : `${operation} breaks ${invariant}${differs ? ` (${differs})` : ""}`;
}
