/**
 * Finds the calls that a request makes before it reads its data. Such a call cannot depend on that data, and is often a
 * verification.
 */
import type { StateChange } from "./state-changes.ts";
import { baseNameOf } from "./writes.ts";

/** A call with its dependency route, or a statement with its tables. */
export type RequestStep = { readonly call: string } | { readonly tables: readonly string[] };

/**
 * The dependency routes that a request calls before it touches any table that it changes.
 * Empty if no such statement was observed.
 */
export function firstCallsIn(steps: readonly RequestStep[], changes: readonly StateChange[]): readonly string[] {
  const changed = changes.map(({ place }) => baseNameOf(place));
  const work = steps.findIndex((step) => "tables" in step && step.tables.some((table) => changed.includes(table)));
  return [...new Set(steps.slice(0, Math.max(0, work)).flatMap((step) => ("call" in step ? step.call : [])))];
}
