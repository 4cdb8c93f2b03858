/** What a bench measures: an operation of a target file, or a route of a journey. */
import type { MeasuredOperation } from "./measured-operation.ts";
import type { Measurements } from "./measurements.ts";
import type { BenchClass } from "./report/bench-class.ts";

/** A subject prepares up to `most` requests. After `withinMs`, it continues only until it has `least`. */
export interface Amount {
  readonly least: number;
  readonly most: number;
  readonly withinMs: number;
}

export interface Subject {
  readonly operation: MeasuredOperation;
  readonly measurements: Measurements;
  /**
   * Creates the data that requests of these classes need, such as users with a full cart. Unused data from earlier
   * calls counts. Returns the number of requests that each class can now send.
   */
  prepare(classes: readonly BenchClass[], amount: Amount): Promise<number>;
  /** Sends a request that is judged but not measured. Returns whether it got the expected response. */
  sendOne(name: BenchClass): Promise<boolean>;
}

export function exactly(count: number): Amount {
  return { least: count, most: count, withinMs: 0 };
}

/**
 * Whether each request of this class creates a new object. The A/A class `again` behaves like the class in
 * `comparedWith`.
 */
export function isNew(name: BenchClass, { comparedWith }: MeasuredOperation): boolean {
  return ["first-use", "baseline"].includes(name === "again" ? comparedWith : name);
}
