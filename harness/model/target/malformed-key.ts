/** Checks an idempotency key against the length and format that a contract allows. */
import type { Contract } from "./contract.ts";

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

export function isMalformed({ key: { maxLength, format } }: Contract, key: string): boolean {
  const isTooLong = maxLength !== "undocumented" && key.length > maxLength;
  return isTooLong || !(format === "uuid" ? UUID : /^[!-~]+$/).test(key);
}
