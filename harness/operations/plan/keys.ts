/** Keys that a plan chooses itself, instead of the UUID that each operation gets. */
import type { AttemptPlan, PlanContext } from "../../model/run/scenario.ts";
import type { Contract } from "../../model/target/contract.ts";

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

/** Gives an attempt the same body as another operation, where the target accepts one body under two keys. */
export function bodyOf(
  { repeatsReference }: Pick<PlanContext, "repeatsReference">,
  operation: string,
): Pick<AttemptPlan, "reference"> {
  return repeatsReference ? { reference: operation } : {};
}

/**
 * Omits the empty key if the contract allows requests without a key, because many servers treat an empty header as a
 * missing one.
 */
export function malformedKeys(
  contract: Contract,
  unique: string,
): { malformed: NonNullable<AttemptPlan["malformed"]>; key: string }[] {
  const { maxLength, format, missing } = contract.key;
  return [
    ...(missing === "executes" ? [] : [{ malformed: "empty" as const, key: "" }]),
    { malformed: "charset", key: format === "uuid" ? unique : `${unique} \u00fcber` },
    ...(maxLength === "undocumented"
      ? []
      : [{ malformed: "too-long" as const, key: unique.padEnd(maxLength + unique.length, "x") }]),
  ];
}
