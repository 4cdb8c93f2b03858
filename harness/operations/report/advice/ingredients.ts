/** The conditions (ingredients) of a violation: those that its scenario had, or those that its minimised form needs. */
import type { FaultWindow } from "../../../model/run/history.ts";
import { INGREDIENTS, type Ingredient, type Recipe } from "../../../model/run/recipe.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { triggerOfFault } from "../../../report/failures/active-faults.ts";
import { TRIGGERS, type Trigger } from "../../../report/failures/trigger.ts";
import { isTimeout } from "../../judge/evidence/excuses/errors.ts";
import { hasOtherCredential, hasUnknownOutcome, isSameRequest, overlap } from "./attempts.ts";
import { neededIngredients } from "./experiment.ts";
import type { Incident } from "./incident.ts";
import { talliesOf } from "./tallies.ts";

/** The maximum number of attempts per key that are compared pairwise. */
const COMPARED_MAX = 50;

/** `other-key` and `wait` always apply, because other keys and some time lie between any two attempts of a run. */
export function ingredientsIn({ attempts, first, faults, history }: Incident): readonly Ingredient[] {
  const some = attempts.slice(0, COMPARED_MAX);
  const has: Record<Ingredient, boolean> = {
    fault: faults.length + history.faults.length > 0 || attempts.some(hasUnknownOutcome),
    overlap: some.some((one) => some.some((other) => overlap(one, other))),
    order: history.related !== undefined,
    "other-request":
      first.attempt.payload.kind !== "original" ||
      attempts.some((one) => !isSameRequest(first, one) || hasOtherCredential(first, one)),
    "other-key": true,
    "second-replica": attempts.some(({ attempt }) => attempt.replica !== first.attempt.replica),
    wait: true,
    retry: true,
  };
  return INGREDIENTS.filter((one) => has[one]);
}

/**
 * Whether the failure may be accidental: no fault of its operation is known to matter, and a request timed out or the
 * harm is in a job.
 */
export function mayBeChance(incident: Incident): boolean {
  const { attempts, faults, violation, controls } = incident;
  const aimed = faults.filter(({ operation }) => operation !== null);
  // If the service repeats jobs even without faults, only a delayed worker causes that on purpose.
  const isUsual = violation.harm === "twice" && isOfJob(incident) && controls.repeatsJobsWithoutFault();
  if (faults.length > 0 && aimed.length === 0 && mayBeOfAnother(incident)) return true;
  if (aimed.some(({ fault }) => !isUsual || fault === "slow-worker")) return false;
  return isOfJob(incident) || (faults.length === 0 && attempts.some(isTimeout));
}

/** Whether the harm is attributed only by time, while operations with other faults were in flight. */
function mayBeOfAnother(incident: Incident): boolean {
  const wrong = wrongTallies(incident);
  return wrong.length > 0 && wrong.every(({ window = 1 }) => window > 1);
}

/** Whether only writes after the response are missing or repeated. */
export function isOfJob(incident: Incident): boolean {
  const wrong = wrongTallies(incident);
  return wrong.length > 0 && wrong.every(({ isLate }) => isLate);
}

function wrongTallies({ history, last }: Incident): readonly Tally[] {
  const tallies = talliesOf(history, last);
  return tallies.filter(({ isProof, least, most }) => isProof && (least > 1 || most < 1));
}

export function triggerOfRecipe(
  recipe: Recipe,
  faults: readonly FaultWindow[],
): { readonly trigger: Trigger; readonly ingredients: readonly Ingredient[] } {
  const ingredients = neededIngredients(recipe);
  const ofFault = TRIGGERS.findLast((trigger) => faults.some((fault) => triggerOfFault(fault) === trigger));
  if (ingredients.includes("fault")) return { ingredients, trigger: ofFault ?? "error" };
  if (ingredients.includes("overlap")) return { ingredients, trigger: "concurrent" };
  return { ingredients, trigger: ingredients.includes("other-request") ? "other-request" : "plain" };
}
