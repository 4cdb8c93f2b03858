/** The other forms in which an operation can be sent: without its key, and with another payload. */
import { Failure } from "../../core/fail.ts";
import { suggestion } from "../../core/nearest-name.ts";
import { isNeutral } from "../../model/target/harm-only.ts";
import { changeableFields } from "../../model/target/payload.ts";
import { withRequest } from "../../model/target/request-variant.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";

/**
 * Returns the operation without its idempotency layer, under a separate name. Empty if the target file has no baseline.
 */
export function baselineOf({ operations, start }: Target["file"], name: string): Record<string, TargetOperation> {
  const operation = operations[name];
  if (operation === undefined || (operation.baseline ?? start?.baseline) === undefined) return {};
  return { [`${name} (baseline)`]: withRequest(operation, operation.baseline) };
}

export function unknownOperation(name: string, names: readonly string[]): Failure {
  const expected = `an operation of the target file: ${names.join(", ")}${suggestion(name, names)}`;
  return new Failure("usage", `--operation: found ${name}, expected ${expected}`);
}

/** Why the operation cannot be sent with the same key and another payload. Returns null if it can. */
export function whyNoMismatchOf(
  contract: Target["contract"],
  operation: TargetOperation,
  isDirect = false,
): string | null {
  if (contract.fingerprint === "none") return "by the contract, only the key counts and not the payload";
  if (contract.mismatch === "undocumented" && !isNeutral(contract))
    return `the contract does not document the response to a mismatch (${isDirect ? "--contract" : "contract.mismatch"})`;
  if (changeableFields(operation).length > 0) return null;
  if (isDirect) return "found no field that a mismatch could change: name one with --outcome, such as /amount";
  return "the target file names no field that a mismatch could change (operations.<name>.outcome)";
}
