/** Each trial of a journey is undone by a restore. A query at the end of the run would find nothing, and seem to hold. */
import type { Target } from "../../model/target/target.ts";

export function withoutQueries(target: Target): { readonly target: Target; readonly notes: readonly string[] } {
  const { rules, effects, totals, ...file } = target.file;
  const names = Object.entries({ rules, effects, totals }).flatMap(([name, given]) => (given ? `\`${name}\`` : []));
  if (!file.journeys || names.length === 0) return { target, notes: [] };
  return {
    target: { ...target, file },
    notes: [
      `not checked in journeys: ${names.join(", ")} of the target file. Each trial is compared with a clean play instead`,
    ],
  };
}
