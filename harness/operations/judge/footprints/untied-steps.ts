/**
 * Converts the unattributed transactions on one table or column into steps. A step is one expected transaction of an
 * execution.
 */
import { type Site, type Span, type Untied, type Write, writeOf } from "../../../model/run/writes.ts";
import type { Measure } from "./measures.ts";
import { unusualRowsOf } from "./row-states.ts";
import { amountOf, isNear } from "./standard.ts";

export interface Step extends Span {
  /** The amount or the state matches no operation. The change may come from a job or a failed attempt. */
  readonly isOdd: boolean;
  readonly amount: number;
  /** The step may cover any number of transactions. */
  readonly isMerged: boolean;
}

/** `measures` are the expected writes of all operations to `site`. */
export function stepsAt(site: Site, measures: readonly Measure[], untied: readonly Untied[]): readonly Step[] {
  const steps: Step[] = [];
  const undone: Span[] = [];
  for (const { writes, spans, isMerged = false } of untied) {
    const write = writeOf(site, writes);
    if (write === undefined) continue;
    const count = stepCountOf(write, measures, isMerged);
    for (const span of spans) {
      for (let made = 0; made < Math.abs(count ?? 1); made += 1) {
        if (count !== null && count < 0) undone.push(span);
        else steps.push({ ...span, isOdd: count === null, amount: write.net, isMerged });
      }
    }
  }
  return withoutUndone(steps, undone);
}

/** The number of steps in a write. Negative if it undoes steps, and null if it matches no operation. */
export function stepCountOf(write: Write, measures: readonly Measure[], isMerged: boolean): number | null {
  const counts = measures.map((measure) => {
    const amount = amountOf(measure, write);
    if (amount === 0) return measure.isOptional && write.kind === "rows" ? 1 : 0;
    if (measure.isOptional) return 1;
    if (!measure.isTransient && unusualRowsOf(measure, write) > 0) return null;
    if (measure.unit === null || measure.commits > 1) return 1;
    const share = Math.round(amount / measure.unit);
    const isWhole = isNear(amount, share * measure.unit);
    return isWhole && (Math.abs(share) === 1 || isMerged || measure.traits.has("late")) ? share : null;
  });
  return counts.find((one) => one !== null && one > 0) ?? counts.find((one) => one !== null) ?? null;
}

/** Each reversal cancels the last step before it. */
function withoutUndone(all: readonly Step[], undone: readonly Span[]): readonly Step[] {
  const steps = all.toSorted((one, other) => one.from - other.from);
  for (const { until } of undone.toSorted((one, other) => one.from - other.from)) {
    const index = steps.findLastIndex(({ from, isOdd }) => !isOdd && from <= until);
    if (index >= 0) steps.splice(index, 1);
  }
  return steps;
}
