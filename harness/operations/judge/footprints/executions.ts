/** Derives how often an operation was executed from its write to one table or column. */
import { SUM_TOLERANCE } from "../../../model/run/tolerances.ts";
import type { Write } from "../../../model/run/writes.ts";
import type { Measure } from "./measures.ts";
import { hollowRowsOf, reversalsOf, unusualRowsOf } from "./row-states.ts";
import { amountOf } from "./standard.ts";

/** The written amount, excluding failure records, reversals, and the rows that those reversals may undo. */
export function settledAmountOf(measure: Measure, write: Write | undefined): number {
  const amount = amountOf(measure, write);
  if (measure.isTransient || measure.kind === "sum") return amount;
  return Math.max(0, amount - unusualRowsOf(measure, write) - reversalsOf(measure, write));
}

/**
 * The minimum number of executions. A second execution needs a second transaction, because extra rows in one
 * transaction may be intended, such as a bonus for every tenth order. Only a worker may commit several executions
 * together.
 */
export function provedExecutions(measure: Measure, write: Write | undefined): number {
  const { unit, commits, kind } = measure;
  if (write === undefined) return 0;
  if (measure.isOptional) {
    // Rows in different states are different writes, such as a bonus and a charge.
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

/** The maximum number of executions. Rows count in almost any state, because a background job may have changed it. */
export function possibleExecutions(measure: Measure, write: Write | undefined): number {
  const amount = amountOf(measure, write) - (measure.kind === "rows" ? hollowRowsOf(measure, write) : 0);
  if (measure.isOptional) return Infinity;
  if (amount === 0) return 0;
  return measure.repeatsReference && measure.unit !== null ? Math.ceil(Math.abs(amount / measure.unit)) : Infinity;
}
