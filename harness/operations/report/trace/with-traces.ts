/** Adds a trace to each cause: to its minimised failure (recipe) if it has one, and otherwise to its main violation. */

import type { RunHistory } from "../../../model/run/history.ts";
import { trialIn } from "../../../model/run/recipe.ts";
import type { Report, ReportedViolation } from "../../../report/report.ts";
import type { Letters } from "../../../report/trace/labels.ts";
import { historyNamed, trialsOf } from "../../judge/trials/minimised.ts";
import { operationTrace } from "./operation-trace.ts";

/** The most causes that get a trace. The report lists the rest without one. */
const TRACES_MAX = 12;

export function withTraces(report: Report, run: RunHistory): Report {
  if (report.causes === undefined) return report;
  const told = report.causes.slice(0, TRACES_MAX);
  const traced = (violation: ReportedViolation, letters?: Letters): ReportedViolation => {
    if (violation.route) return violation;
    const history = historyNamed(run, violation.scenario);
    const trace = history && operationTrace(history, violation, letters && { letters, trials: trialsOf(run) });
    return trace ? { ...violation, trace } : violation;
  };
  const causes = report.causes.map((cause) => {
    const { recipe } = cause;
    if (recipe === undefined) return cause;
    // Omit the recipe's labels for a group, whose trial also involves unrelated objects.
    const letters = trialIn(recipe.steps) ? undefined : recipe.labels;
    return { ...cause, recipe: { ...recipe, failure: traced(recipe.failure, letters) } };
  });
  const leads = new Set(told.flatMap(({ violation, recipe }) => (recipe ? [] : violation)));
  const invariants = report.invariants.map((one) => ({
    ...one,
    violations: one.violations.map((violation) => (leads.has(violation.id) ? traced(violation) : violation)),
  }));
  return { ...report, causes, invariants };
}
