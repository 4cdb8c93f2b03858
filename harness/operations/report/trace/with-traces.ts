/** Adds a trace to each cause: to its minimised failure (recipe) if it has one, and otherwise to its main violation. */

import type { RunHistory } from "../../../model/run/history.ts";
import { trialIn } from "../../../model/run/recipe.ts";
import type { Findings } from "../../../report/findings.ts";
import type { ReportedViolation } from "../../../report/report.ts";
import type { Letters } from "../../../report/trace/labels.ts";
import { historyNamed, trialsOf } from "../../judge/trials/minimised.ts";
import { operationTrace } from "./operation-trace.ts";

/** The most causes that get a trace. The report lists the rest without one. */
const TRACES_MAX = 12;

export function withTraces(found: Findings, run: RunHistory): Findings {
  const told = found.causes.slice(0, TRACES_MAX);
  const traced = (violation: ReportedViolation, letters?: Letters): ReportedViolation => {
    const history = historyNamed(run, violation.scenario);
    const trace = history && operationTrace(history, violation, letters && { letters, trials: trialsOf(run) });
    return trace ? { ...violation, trace } : violation;
  };
  const causes = found.causes.map((cause) => {
    const { recipe } = cause;
    if (recipe === undefined) return cause;
    // Omit the recipe's labels for a group, whose trial also involves unrelated objects.
    const letters = trialIn(recipe.steps) ? undefined : recipe.labels;
    return { ...cause, recipe: { ...recipe, failure: traced(recipe.failure, letters) } };
  });
  const leads = new Set(told.flatMap(({ violation, recipe }) => (recipe ? [] : violation)));
  return { causes, violations: found.violations.map((one) => (leads.has(one.id) ? traced(one) : one)) };
}
