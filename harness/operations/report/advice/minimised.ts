/** Replaces the diagnosis from a run's history with the one that the minimised failure (recipe) proves. */

import { natureOf } from "../../../model/run/fault-nature.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import { type BrokenInvariant, foundFor, type Ingredient, isSameFailure, trialIn } from "../../../model/run/recipe.ts";
import { LOAD_SCENARIO } from "../../../model/run/scenario.ts";
import { historyNamed } from "../../judge/trials/minimised.ts";
import type { DiagnosedViolation } from "./diagnosed-violation.ts";
import type { Diagnose } from "./diagnosis.ts";
import { fits, isFineWithout } from "./experiment.ts";

/** The conditions that do not distinguish defects: one defect may occur with or without them. */
const INCIDENTAL: readonly Ingredient[] = ["second-replica", "retry", "wait"];

export function withExperiment(
  finding: DiagnosedViolation,
  history: RunHistory,
  diagnose: Diagnose,
): DiagnosedViolation {
  const result = foundFor(history, finding);
  if (finding.scenario === LOAD_SCENARIO) return { ...finding, notMinimised: "Only `run` minimises its failures." };
  if (result === undefined) return finding;
  const { recipe, reason = "The history lacks its trials." } = result;
  const trial = recipe && historyNamed(history, recipe.trial);
  if (recipe === undefined || trial === undefined)
    return { ...(result.tries ? unrepeated(finding) : finding), notMinimised: reason };
  const [failure] = recipe.violations;
  const found = diagnose(trial, failure, recipe);
  // May keep the original repair, because its evidence can need more requests than the minimised failure has.
  const mayStay =
    finding.repair !== null && fits(recipe, finding.repair.recipe) && !found.ruledOut?.includes(finding.repair);
  const { repair, facts, text, title, hasStatements = false } = found.repair === null && mayStay ? finding : found;
  const { rival: _, text: __, title: ___, ...original } = finding;
  const proved = {
    ...original,
    ...found,
    repair,
    facts,
    hasStatements,
    ...(text && { text }),
    ...(title && { title }),
  };
  const shown = { ...proved, ...failure, scenario: recipe.trial };
  return { ...proved, attempts: finding.attempts, experiment: { recipe, trial, shown } };
}

/**
 * Marks a violation that no trial reproduced. It needed something unplanned, so a repair that depends on a recipe is
 * dropped.
 */
function unrepeated(finding: DiagnosedViolation): DiagnosedViolation {
  return { ...finding, isUnrepeated: true, ...(finding.repair?.recipe && { repair: null, facts: [] }) };
}

/** Whether two findings show the same failure in the same handler, regardless of the trigger. */
export function hasSameSymptom(one: DiagnosedViolation, other: DiagnosedViolation): boolean {
  return one.handler === other.handler && isSameFailure(one, other);
}

/**
 * Whether `other` had all the conditions of the recipe of `one`, and failed in the same way. It then has the same
 * cause.
 */
export function covers(one: DiagnosedViolation, other: DiagnosedViolation): boolean {
  const recipe = one.experiment?.recipe;
  if (recipe === undefined || one.handler !== other.handler) return false;
  if (JSON.stringify(recipe.steps) === JSON.stringify(other.experiment?.recipe.steps)) return true;
  // The members of a group have different handlers, so similar failures may be different defects.
  if (trialIn(recipe.steps) !== undefined) return false;
  // Treats both failures as alike: a service that executes a retry again also executes a reused key with a different
  // payload.
  const isAlike = ({ invariant, violation }: BrokenInvariant): boolean =>
    invariant === other.invariant && violation.kind === "extra-effect" && other.violation.harm === "twice";
  if (!recipe.violations.some((broken) => isSameFailure(broken, other) || isAlike(broken))) return false;
  const needed = one.ingredients.filter((each) => each !== "second-replica" || isFineWithout(recipe, each));
  // `other` lists only overlaps among its own requests. In the same scenario, it overlaps with other keys as `one`
  // does.
  const sharesOverlap = one.scenario === other.scenario && needed.includes("other-key");
  if (!needed.every((each) => other.ingredients.includes(each) || (each === "overlap" && sharesOverlap))) return false;
  // There are many kinds of faults and of differing requests, so these also need the same scenario and trigger.
  const isParticular = one.ingredients.includes("fault") || one.ingredients.includes("other-request");
  return !isParticular || (one.scenario === other.scenario && one.trigger === other.trigger && !other.experiment);
}

/**
 * Whether the minimised failure (recipe) of `one` could also explain `other`. If not, `other` must be minimised
 * separately.
 */
export function agreesWith(one: DiagnosedViolation, other: DiagnosedViolation): boolean {
  const recipe = one.experiment?.recipe;
  if (recipe === undefined) return true;
  const needs = ({ ingredients }: DiagnosedViolation): string =>
    ingredients.filter((each) => !INCIDENTAL.includes(each)).join();
  if (other.experiment !== undefined) return needs(one) === needs(other);
  const needsInjection =
    one.ingredients.includes("fault") && !one.faults.some(({ fault }) => natureOf(fault)?.occursByItself);
  if (needsInjection && !other.ingredients.includes("fault")) return false;
  // Lost or duplicate effects must be in the same place. For example, a lost row does not explain a lost call.
  const { harm, call } = other.violation;
  if (harm !== "lost" && harm !== "twice") return true;
  return recipe.violations.some(
    ({ violation }) =>
      violation.harm === harm &&
      violation.call?.dependency === call?.dependency &&
      violation.call?.route === call?.route,
  );
}
