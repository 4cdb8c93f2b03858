/**
 * Rebuilds the reproduction scripts for the failures of earlier runs. This run must execute each script to check it,
 * but a saved script lacks its secrets, such as tokens.
 */

import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { earlierWorkOn } from "../trials/earlier-work.ts";
import type { JourneyRoute } from "../trials/journey-route.ts";
import { prepare } from "../trials/replay/chosen-trials.ts";
import { scriptOf } from "../trials/replay/trial-scripts.ts";

/** Rebuilds the requests for the reproduction scripts of earlier runs' failures. Call this after the last trial. */
export async function prepareScripts(routes: Iterable<JourneyRoute>): Promise<void> {
  // Errors are ignored here. The report then says that the script could not be tried, and the verdict stays the same.
  for (const route of routes)
    for (const plan of plansWithSecrets(route).values()) await prepare(route, [plan]).catch(() => undefined);
}

export function withCurrentScripts(group: RouteGroup, route: JourneyRoute | undefined): RouteGroup {
  const plans = route && plansWithSecrets(route);
  if (!route || !plans?.size) return group;
  const trials = group.trials.map((trial): ConfirmedTrial => {
    const plan = plans.get(trial.reference);
    const script = plan && scriptOf(route, plan, trial.reference);
    return script && "secrets" in script ? { ...trial, script } : trial;
  });
  return { ...group, trials };
}

function plansWithSecrets({ run }: JourneyRoute): ReadonlyMap<string, TrialPlan> {
  const trials: readonly ConfirmedTrial[] = earlierWorkOn(run).groups.flatMap((one) => one.trials);
  const entries = trials.flatMap(({ reference, plan, script }) => {
    const hasSecret = script && "secrets" in script && script.secrets.length > 0;
    return plan && hasSecret ? [[reference, plan] as const] : [];
  });
  return new Map(entries);
}
