/** All that fails a trial, in words that stay the same from run to run. They have no column, value, or count. */
import { grouped } from "../../core/grouped.ts";
import { RESPONSE, wrongAt } from "../../model/run/wrong-place.ts";
import type { Assessment } from "./assessment.ts";
import { isSurplus } from "./differences.ts";

/** Sorted. Empty: nothing fails it. */
export function wrongPlacesOf({ differences, response }: Assessment): string[] {
  const failing = differences.flatMap(({ level, difference }) => (level === "failure" ? difference : []));
  const ofState = [...grouped(failing, ({ change }) => change.place)].map(([place, all]) =>
    wrongAt(place, all.some(isSurplus) ? "extra" : "missing"),
  );
  // Beside a wrong state, it depends on timing whether too many requests succeed.
  const counts = response?.level === "failure" && (response.kind !== "extra-effect" || ofState.length === 0);
  return [...ofState.sort(), ...(counts ? [wrongAt(RESPONSE, response.kind)] : [])];
}
