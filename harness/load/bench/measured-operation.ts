/**
 * Chooses the operation that a bench measures, and its possible request classes, such as first use and replay. Gives a
 * reason for each class that cannot be measured.
 */

import { Failure } from "../../core/fail.ts";
import { changeableFields } from "../../model/target/payload.ts";
import { withRequest } from "../../model/target/request-variant.ts";
import type { Target, TargetOperation } from "../../model/target/target.ts";
import { baselineOf, unknownOperation, whyNoMismatchOf } from "../traffic/operation-variants.ts";
import { BENCH_CLASSES, type BenchClass } from "./report/bench-class.ts";

export interface MeasuredOperation {
  /** The target, with the variants without a key (`baseline`) and with a large response added as extra operations. */
  readonly target: Target;
  readonly name: string;
  /** The same operation without the idempotency layer. Null if the target file has no such request. */
  readonly baseline: string | null;
  /** The same operation with a large response. Null if the target file has no such request. */
  readonly large: string | null;
  /** The duration of the operation's `slow` request, or 0 if the target file has none. */
  readonly slowMs: number;
  readonly caller: string;
  /** The class that all others are compared with. */
  readonly comparedWith: "baseline" | "replay";
  readonly classes: readonly BenchClass[];
  readonly whyNotMeasured: Readonly<Partial<Record<BenchClass, string>>>;
  /** The payload field to change in a mismatch, which is a request that reuses a key with another payload. */
  readonly changedField: string | null;
}

export interface Choices {
  /** Default: the first operation of the target file. */
  readonly operation?: string | undefined;
  /** Measures the reference class twice, as an A/A test. */
  readonly again: boolean;
}

export function measuredOperationOf(target: Target, { operation: chosen, again }: Choices): MeasuredOperation {
  const { file } = target;
  const names = Object.keys(file.operations);
  const name = chosen ?? names[0] ?? "";
  const operation = file.operations[name];
  if (operation === undefined) throw unknownOperation(name, names);
  if (operation.pending !== undefined) {
    throw new Failure(
      "usage",
      `${file.name}: found \`pending\` in ${name}, expected an operation that is done when it responds: \`bench\` does not follow jobs. Choose another one with --operation, or a route of a journey with --route`,
    );
  }
  const withoutKeys = baselineOf(file, name);
  const [baseline = null] = Object.keys(withoutKeys);
  const hasBaseline = baseline !== null;
  const large = operation.large === undefined ? null : `${name} (large)`;
  const whyNotMeasured = reasonsAgainst(target, operation, hasBaseline, again);
  const operations = {
    [name]: operation,
    ...withoutKeys,
    ...(large === null ? {} : { [large]: withRequest(operation, operation.large) }),
  };
  return {
    target: { ...target, file: { ...file, operations } },
    name,
    baseline,
    large,
    slowMs: operation.slow?.ms ?? 0,
    caller: Object.keys(file.callers)[0] ?? "",
    comparedWith: hasBaseline ? "baseline" : "replay",
    classes: BENCH_CLASSES.filter((one) => whyNotMeasured[one] === undefined),
    whyNotMeasured,
    changedField: changeableFields(operation)[0] ?? null,
  };
}

function reasonsAgainst(
  { file, contract, remote }: Target,
  operation: TargetOperation,
  hasBaseline: boolean,
  again: boolean,
): Partial<Record<BenchClass, string>> {
  const reasons: Partial<Record<BenchClass, string>> = {};
  if (!hasBaseline) {
    reasons.baseline = `${file.name} has no \`baseline\`, a request without key handling. So the bench compares first uses with replays`;
  }
  if (!again) reasons.again = "measured with --aa only";
  const { answers } = contract.inFlight;
  if (operation.slow === undefined) {
    reasons.conflict = "the target file has no slow request (slow), so no duplicate can arrive while one is in flight";
  } else if (answers === "undocumented") {
    reasons.conflict = "the contract does not document the response to a duplicate in flight";
  } else if (answers.length === 0) {
    reasons.conflict = "by the contract, duplicates in flight wait and are never refused";
  } else if (contract.leaseMs !== "undocumented" && contract.leaseMs <= operation.slow.ms) {
    reasons.conflict = "the lease ends before the slow request does";
  }
  const mismatch = whyNoMismatchOf(contract, operation, remote?.isDirect);
  return mismatch === null ? reasons : { ...reasons, mismatch };
}
