/** A count and time range of operations, for messages about what was not checked. */
import type { Micros } from "../model/target/operation.ts";
import { countText } from "./report/load-words.ts";

export interface OperationSpan {
  readonly operations: number;
  /** The start times of the first and the last operation, on the history's clock. */
  readonly from: Micros;
  readonly until: Micros;
}

export const NO_OPERATIONS: OperationSpan = { operations: 0, from: Infinity, until: -Infinity };

export function joinedSpan(one: OperationSpan, other: OperationSpan): OperationSpan {
  return {
    operations: one.operations + other.operations,
    from: Math.min(one.from, other.from),
    until: Math.max(one.until, other.until),
  };
}

export interface Traffic {
  readonly began: Micros;
  readonly durationMs: number;
}

/**
 * The start of a sentence, such as "1,200 operations from 20 s to 30 s were". Times are clamped to the traffic, because
 * sample operations run before and after it.
 */
export function spanSubject({ operations, from, until }: OperationSpan, { began, durationMs }: Traffic): string {
  const secondOf = (at: Micros): number => Math.round(Math.min(Math.max(0, (at - began) / 1000), durationMs) / 1000);
  const [first, last] = [from, until].map(secondOf);
  const when = first === last ? `at ${first} s` : `from ${first} s to ${last} s`;
  return operations === 1 ? `1 operation ${when} was` : `${countText(operations)} operations ${when} were`;
}
