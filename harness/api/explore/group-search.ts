/**
 * Runs `fuzz` or `explore` on groups of related requests and on Stripe's events, by adding a search to their scenarios.
 */

import type { Judgement } from "../../model/judging/judgement.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { GroupSearch } from "../../model/run/trial-plan.ts";
import { groupOutlinesOf } from "../../model/target/related.ts";
import type { Target } from "../../model/target/target.ts";
import { minimisesByDefault } from "../minimise/minimise.ts";
import { run } from "../run/engine.ts";
import type { OperationOptions } from "../run/operation-engine.ts";
import { loadScenarios } from "../scenarios.ts";
import { scenariosOfPart } from "../target/part-scenarios.ts";

/**
 * The groups share the part of `ms` that remains after the target has started. Each group always gets its first trials.
 */
export async function searchGroups(
  target: Target,
  { ms, ...search }: GroupSearch,
  options: OperationOptions,
): Promise<Judgement> {
  const endsAt = performance.now() + ms;
  const { related = {}, operations } = target.file;
  const declared = Object.keys(related).length;
  const count = declared + (groupOutlinesOf(target.file).length > declared ? Object.keys(operations).length : 0);
  let eachMs: number | undefined;
  const searching = (scenario: Scenario): Scenario => ({
    ...scenario,
    plan(context) {
      const plan = scenario.plan(context);
      eachMs ??= Math.max(0, endsAt - performance.now()) / count;
      const own = { ...search, ms: eachMs };
      return "length" in plan ? plan.map((step) => (step.do === "related" ? { ...step, search: own } : step)) : plan;
    },
  });
  return run(target, scenariosOfPart(target, await loadScenarios()).map(searching), {
    ...options,
    // Minimises failures, because a random trial can be repeated only from its recipe.
    minimises: minimisesByDefault,
    skippedBy: "IDEMPROOF_NO_MINIMISE=1",
  });
}
