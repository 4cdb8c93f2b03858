/**
 * Summarizes a failure in labels such as `orders: extra`.
 * They omit values and counts, so they are stable between runs.
 */
import { grouped } from "../../core/grouped.ts";
import { placeOfRule, RESPONSE, wrongAt } from "../../model/run/wrong-place.ts";
import { type Assessment, failingIn } from "./assessment.ts";
import { isSurplus } from "./differences.ts";
import { steadyPathOf } from "./harm-marks.ts";

/** Returns sorted labels for everything that fails the trial, or an empty list if nothing does. */
export function wrongPlacesOf(assessment: Assessment): string[] {
  const judged = assessment.ifAllowed ?? assessment;
  const { response } = judged;
  if (response?.ownerRules) return response.ownerRules.map((name) => wrongAt(placeOfRule(name), "broken")).sort();
  const ofState = [...grouped(failingIn(judged), ({ change }) => change.place)].map(([place, all]) =>
    wrongAt(place, all.some(isSurplus) ? "extra" : "missing"),
  );
  // Omit the label for too many successes if the state is wrong too, because their number depends on timing.
  const counts = response?.level === "failure" && (response.kind !== "extra-effect" || ofState.length === 0);
  return [...ofState.sort(), ...(counts ? [wrongAt(RESPONSE, response.kind)] : [])];
}

/** Returns the sorted columns whose values fail the trial, such as `accounts.balance`. A whole row has none. */
export function wrongColumnsOf(assessment: Assessment): string[] {
  const columns = failingIn(assessment.ifAllowed ?? assessment).flatMap(({ change, column }) =>
    column === undefined ? [] : `${change.place}.${steadyPathOf(column)}`,
  );
  return [...new Set(columns)].sort();
}
