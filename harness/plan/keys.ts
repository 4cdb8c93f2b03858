/** Keys that a plan chooses itself, instead of the UUID that each operation gets. */
import type { AttemptPlan, PlanContext } from "../model/run/scenario.ts";

/** In a key: 12 characters that are unique to the run and the scenario. `operation-names.ts` in `runner/sending/` puts them there. */
export const UNIQUE = "${unique}";

/** The key that another operation has by default. */
export function keyOf(operation: string): string {
  return `\${uuid:${operation}}`;
}

/** Gives an attempt the same body as another operation, where the target accepts one body under two keys. */
export function bodyOf(
  { repeatsReference }: Pick<PlanContext, "repeatsReference">,
  operation: string,
): Pick<AttemptPlan, "reference"> {
  return repeatsReference ? { reference: operation } : {};
}
