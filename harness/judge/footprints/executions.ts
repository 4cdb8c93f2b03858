/** How many executions of an operation its write to one place shows. */
import { SUM_TOLERANCE } from "../../model/run/tolerances.ts";
import type { Write } from "../../model/run/writes.ts";
import type { Measure } from "./measures.ts";
import { hollowRowsOf, reversalsOf, unusualRowsOf } from "./row-states.ts";
import { amountOf } from "./standard.ts";

/** Without rows that record a failure, and without reversals and the rows that they may take back. */
export function settledAmountOf(measure: Measure, write: Write | undefined): number {
  const amount = amountOf(measure, write);
  if (measure.isTransient || measure.kind === "sum") return amount;
  return Math.max(0, amount - unusualRowsOf(measure, write) - reversalsOf(measure, write));
}

/**
 * A second execution needs a further transaction: more rows in one are the service's own choice, such as a bonus for every
 * tenth order. A worker may commit several executions together.
 */
export function provedExecutions(measure: Measure, write: Write | undefined): number {
  const { unit, commits, kind } = measure;
  if (write === undefined) return 0;
  if (measure.isOptional) {
    // A row in another state is another write, such as a bonus beside a charge.
    const isEachOnce = kind === "rows" && write.states && Math.max(...Object.values(write.states)) === 1;
    return write.commits > commits && (write.net !== 0 || kind === "rows") && !isEachOnce ? 2 : 0;
  }
  const amount = settledAmountOf(measure, write);
  if (amount / (unit ?? amount) <= 0 || amount === 0) return 0;
  if (write.commits <= commits && !measure.traits.has("late")) return 1;
  if (unit === null) {
    const transactions = Math.ceil((write.commits - unusualRowsOf(measure, write)) / commits);
    return Math.max(1, kind === "sum" ? transactions : Math.min(transactions, amount));
  }
  return kind === "sum" ? Math.max(1, Math.floor(amount / unit + SUM_TOLERANCE)) : Math.ceil(amount / unit);
}

/** Rows count in almost any state here: a background job may have moved them on. */
export function possibleExecutions(measure: Measure, write: Write | undefined): number {
  const amount = amountOf(measure, write) - (measure.kind === "rows" ? hollowRowsOf(measure, write) : 0);
  if (measure.isOptional) return Infinity;
  if (amount === 0) return 0;
  return measure.repeatsReference && measure.unit !== null ? Math.ceil(Math.abs(amount / measure.unit)) : Infinity;
}
