/** Names defects in words, where no finding gives them a headline. */

import { grouped } from "../../../core/grouped.ts";
import type { Defect } from "../../known-defects.ts";
import { counted } from "../counted.ts";

/** Names the first trial or check, with everything that is wrong in it, and counts the others. */
export function defectsText(defects: readonly Defect[]): string {
  const [first, ...others] = grouped(defects, (one) => (one.trial ? `${one.operation} ${one.trial}` : one)).values();
  if (first === undefined) return "";
  const more =
    others.length === 0 ? "" : `, and ${counted(others.length, first[0].trial ? "more trial" : "more check")}`;
  return defectText(first[0], [...new Set(first.map(placeOf))].join(", ")) + more;
}

/** Where the defect is. For `orders: extra`, returns `orders`. */
function placeOf({ wrong, place }: Defect): string | undefined {
  return wrong?.replace(/: [\w-]+$/, "") ?? place;
}

export function defectText(defect: Defect, places = placeOf(defect)): string {
  const { invariant, scenario, operation, place, cause, trial, differs } = defect;
  if (trial !== undefined) return `${operation}: ${trial} gives a wrong result (${places})`;
  if (place !== undefined) return `${operation}, at ${place}${cause === undefined ? "" : ` (${cause})`}`;
  return `${invariant} in ${scenario}${operation === undefined ? "" : `, ${operation}`}${differs ? ` (${differs})` : ""}`;
}
