/** The operations that a load sends, each with its share. */
import { measuredOperationOf } from "../../bench/measured-operation.ts";
import type { Target } from "../../model/target/target.ts";

export interface MixedOperation {
  readonly name: string;
  /** Of all operations of the load, above 0 and up to 1. */
  readonly share: number;
  /** The field that differs in a mismatch. Null: it gets no mismatch. */
  readonly changedField: string | null;
  readonly whyNoMismatch: string | null;
}

export interface OperationMix {
  /** Its file has only the operations of the mix, and the baseline. */
  readonly target: Target;
  readonly operations: readonly [MixedOperation, ...MixedOperation[]];
  readonly caller: string;
  /** The only operation without its key layer. Null: there are several, or the target file has no such request. */
  readonly baseline: string | null;
}

export function operationMixOf(given: Target, chosen: string | undefined): OperationMix {
  const { target, name, caller, baseline, changedField, whyNotMeasured } = measuredOperationOf(given, {
    operation: chosen,
    again: false,
  });
  const whyNoMismatch = whyNotMeasured.mismatch ?? null;
  const operation = { name, share: 1, changedField: whyNoMismatch === null ? changedField : null, whyNoMismatch };
  return { target, operations: [operation], caller, baseline };
}

/** Is this one of the operations that the load sends with keys? */
export function isInMix({ operations }: OperationMix, name: string): boolean {
  return operations.some((one) => one.name === name);
}
