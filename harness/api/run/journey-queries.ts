/**
 * Removes `effects` and `totals` from a journey run. A restore undoes each trial, so these queries would find
 * nothing at the end, and seem to pass.
 */
import type { Target } from "../../model/target/target.ts";

export function withoutQueries(target: Target): { readonly target: Target; readonly notes: readonly string[] } {
  const { effects, totals, ...file } = target.file;
  const names = Object.entries({ effects, totals }).flatMap(([name, given]) => (given ? `\`${name}\`` : []));
  if (!file.journeys || names.length === 0) return { target, notes: [] };
  return {
    target: { ...target, file },
    notes: [
      `not checked in journeys: ${names.join(", ")} of the target file. Each trial is compared with a baseline instead`,
    ],
  };
}
