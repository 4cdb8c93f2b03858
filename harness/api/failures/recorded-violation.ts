/**
 * Loads the input of a replay: a violation from a report, with the scenario, the target, and the settings of its run.
 */

import { Failure } from "../../core/fail.ts";
import { INVARIANT_IDS } from "../../model/run/invariant.ts";
import { isDescribedAsIn, type ReplaySettings } from "../../model/run/replay-settings.ts";
import type { RouteChoice } from "../../model/run/route-choice.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";
import type { TestChoice } from "../../model/run/test-choice.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { hasTrials } from "../../model/target/related.ts";
import type { DescribedTarget } from "../../model/target/target.ts";
import { batchScenario } from "../../operations/plan/sequence-batch.ts";
import type { Report, ReportedViolation } from "../../report/report.ts";
import { version } from "../package.ts";
import { readReport, violationIn } from "../reports/report-file.ts";
import { loadScenarios, withJourney } from "../scenarios.ts";
import { scenarioChoiceOf } from "../target/chosen-tests.ts";
import { type GivenAgain, targetAgain } from "../target/target-source.ts";

export interface RecordedViolation {
  readonly report: Report;
  readonly recipe: ReplaySettings;
  readonly violation: ReportedViolation;
  /** The scenario of the violation, or its routes. */
  readonly tests: TestChoice;
  /** Only the steps that reproduce the failure (its recipe). Set for the failure of a group or a route that has one. */
  readonly ofRecipe?: GroupRecipe;
  readonly target: DescribedTarget;
  /** Warnings that the replay may send different requests than the original run. */
  readonly notes: readonly string[];
}

export interface GroupRecipe {
  readonly tests: TestChoice;
  readonly trial: TrialPlan;
  readonly words: readonly string[];
}

/** Loads the violation with this id from the report at `path`. Throws a `usage` failure if this version cannot replay it. */
export async function recordedViolation(path: string, id: string, again: GivenAgain): Promise<RecordedViolation> {
  const report = await readReport(path);
  const violation = violationIn(report, path, id);
  const { recipe } = report;
  if (report.starts !== undefined) {
    throw new Failure("usage", `${path}: found the report of a client. Run it again with: ${report.command}`);
  }
  if (recipe === null) {
    throw new Failure(
      "usage",
      `${path}: the report has no settings for a replay. Run the scenario again with the command that the report shows`,
    );
  }
  const scenarios = violation.sequence
    ? [batchScenario(violation.scenario, { purpose: "replay", sequences: violation.sequence.batch })]
    : await loadScenarios();
  const isKnown = withJourney(scenarios).some((one) => one.id === violation.scenario);
  if (!isKnown || !INVARIANT_IDS.some((one) => one === violation.invariant)) {
    const what = isKnown ? `invariant ${violation.invariant}` : `scenario ${violation.scenario}`;
    throw new Failure("usage", `${path}: idemproof ${version} has no ${what}; the report is from ${report.version}`);
  }
  const target = await targetAgain(recipe.source, again);
  checkIsUnchanged(report, recipe, target, violation);
  const notes = versionNotes(report);
  const scenario = scenarios.find((one) => one.id === violation.scenario);
  const tests = scenario && !violation.isOfJourney ? [scenario] : await routeChoiceOf(violation);
  if (!hasTrials(target) || violation.isOfJourney) return { report, recipe, violation, tests, target, notes };
  // Drops the interleaving, because in a group it cannot be judged without the baseline trials.
  const { order: _, ...whole } = violation;
  const ofRecipe = groupRecipeOf(report, id, scenario);
  return { report, recipe, violation: whole, tests, target, notes, ...(ofRecipe && { ofRecipe }) };
}

async function routeChoiceOf({ isOfJourney, operation, scenario, route }: ReportedViolation): Promise<RouteChoice> {
  if (!isOfJourney) return { routes: route && [route.name, ...route.partners] };
  return { routes: operation ? [operation] : undefined, scenarios: await scenarioChoiceOf({ only: [scenario] }) };
}

/** A journey has no `scenario`. */
function groupRecipeOf({ causes }: Report, id: string, scenario: Scenario | undefined): GroupRecipe | undefined {
  const recipe = causes?.find(({ violation }) => violation === id)?.recipe;
  const steps = (recipe?.steps ?? []) as readonly Step[];
  const only = steps[0]?.do === "related" ? steps[0].only : undefined;
  const trial = only?.trials[0];
  if (!recipe || !only || !trial) return undefined;
  return { tests: scenario ? [{ ...scenario, plan: () => steps }] : { only }, trial, words: recipe.words };
}

function versionNotes(report: Report): readonly string[] {
  if (report.version === version) return [];
  return [`the report is from idemproof ${report.version}, this is ${version}: the requests may differ`];
}

/** Throws if the target has changed since the run, because the replay would then mislead. */
function checkIsUnchanged(
  report: Report,
  recipe: ReplaySettings,
  target: DescribedTarget,
  { repeat, route, isOfJourney }: ReportedViolation,
): void {
  // A journey is recorded anew, and the seed does not make its requests. So the user may paste answers meanwhile.
  if (isDescribedAsIn(recipe, target) || (target.file.journeys && (route || isOfJourney))) return;
  const { source } = recipe;
  const [what, remedy] =
    source.kind === "file"
      ? [`the target file ${source.path ?? "of the reference"}`, "Restore it"]
      : ["what --url, --body, and --header describe", "Give them as in the run"];
  const problem =
    report.version === version
      ? `so the same seed would send other requests. ${remedy}, or run the scenario against the service as it is now`
      : `or idemproof ${report.version} read it differently. This failure needs a new run`;
  throw new Failure("usage", `${what} has changed since the run, ${problem}:\n  ${repeat}`);
}
