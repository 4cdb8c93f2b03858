/** Keys that a plan chooses itself, instead of the UUID that each operation gets. */
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";

/**
 * A placeholder in a key. `operations/run/sending/operation-names.ts` replaces it with 12 characters that are unique to the run
 * and the scenario.
 */
export const UNIQUE = "${unique}";

/**
 * Returns a placeholder for the default idempotency key of `operation`, so that another operation can reuse that key.
 */
export function keyOf(operation: string): string {
  return `\${uuid:${operation}}`;
}

/** Gives an attempt the body of another operation, if the target accepts one body under two keys. */
export function bodyOf(
  { repeatsReference }: Pick<PlanContext, "repeatsReference">,
  operation: string,
): Pick<AttemptPlan, "reference"> {
  return repeatsReference ? { reference: operation } : {};
}

/** Another operation that reuses the key of `first` with a different payload. */
export function withOtherPayload(first: AttemptPlan): AttemptPlan {
  return { ...first, operation: `${first.operation}-other`, key: keyOf(first.operation), payload: { kind: "other" } };
}

/**
 * At a URL, sends a request that the scenario has sent with a used key once more, with a key of its own. That shows
 * whether the used key has caused an error or a missing effect.
 */
export function controlAtUrl(
  { direct }: PlanContext,
  attempt: Omit<AttemptPlan, "operation" | "key">,
): readonly Step[] {
  return direct ? [{ do: "send", attempts: [{ ...attempt, operation: "other-alone" }] }] : [];
}
