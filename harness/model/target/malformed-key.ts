/** Checks an idempotency key against the length and format that a contract allows. */
import type { AttemptPlan } from "../run/scenario.ts";
import { isUuid } from "../text/ids.ts";
import type { Contract } from "./contract.ts";

export function isMalformed({ key: { maxLength, format } }: Contract, key: string): boolean {
  const isTooLong = maxLength !== "undocumented" && key.length > maxLength;
  return isTooLong || !(format === "uuid" ? isUuid(key) : /^[!-~]+$/.test(key));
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
