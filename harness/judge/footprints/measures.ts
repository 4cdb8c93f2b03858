/** The writes on which all samples of an operation agree, and how often another operation has made each of them. */
import { nameOfWrite, type Sample, type SampleWrite, type Trait, type Write } from "../../model/run/writes.ts";

export interface Measure extends Pick<Write, "table" | "column" | "kind"> {
  readonly name: string;
  /** What one operation writes. */
  readonly unit: number;
  readonly commits: number;
  /** Its rows are deleted later, as those of an outbox are. Then inserts count, and a missing row proves nothing. */
  readonly isTransient: boolean;
  /** The states in which the rows of the samples ended. */
  readonly states: ReadonlySet<string>;
  readonly traits: ReadonlySet<Trait>;
  /** In the first sample. */
  readonly transactions: readonly number[];
  /** A retry after a success wrote it again. */
  readonly isPerAttempt: boolean;
  /** A second operation with the same marker wrote it again. It need not: the marker may be a unique order number. */
  readonly repeatsReference: boolean;
}

/** One sample could be the exception. */
const SAMPLES_MIN = 2;
/** These traits prevent a verdict, so one sample is enough. All samples must have any other trait. */
const CAUTIONS: readonly Trait[] = ["late", "request", "key"];

/** `samples`: those of one operation. Null: there are too few. */
export function measuresOf(samples: readonly Sample[]): readonly Measure[] | null {
  const once = samples.filter(({ kind }) => kind === "once");
  if (once.length < SAMPLES_MIN) return null;
  return (once[0]?.writes ?? []).flatMap((first) => {
    const same = once.flatMap(({ writes }) => writeOf(first, writes) ?? []);
    return same.length === once.length ? (measureOf(first, same, samples) ?? []) : [];
  });
}

function measureOf(first: SampleWrite, same: readonly SampleWrite[], samples: readonly Sample[]): Measure | null {
  const { table, column, kind, transactions } = first;
  const isTransient = first.net === 0 || same.some(({ net }) => !isNear(net, first.net));
  const unit = amountOf({ isTransient }, first);
  if (unit === 0 || same.some((one) => !isNear(amountOf({ isTransient }, one), unit))) return null;
  const grewIn = (wanted: Sample["kind"]): boolean | undefined => {
    const sample = samples.find((one) => one.kind === wanted);
    return sample && amountOf({ isTransient }, writeOf(first, sample.writes)) / unit > 1 + TOLERANCE;
  };
  const holds = (trait: Trait): boolean =>
    CAUTIONS.includes(trait) || same.every(({ traits }) => traits.includes(trait));
  return {
    name: nameOfWrite(first),
    table,
    ...(column !== undefined && { column }),
    kind,
    unit,
    commits: Math.max(...same.map(({ commits }) => commits)),
    isTransient,
    states: new Set(same.flatMap(({ states = {} }) => Object.keys(states))),
    traits: new Set(same.flatMap(({ traits }) => traits).filter(holds)),
    transactions,
    isPerAttempt: grewIn("retried") ?? true,
    repeatsReference: grewIn("again") ?? false,
  };
}

export function writeOf<One extends Write>(wanted: Pick<Write, "table" | "column" | "kind">, writes: readonly One[]) {
  return writes.find(
    ({ table, column, kind }) => table === wanted.table && column === wanted.column && kind === wanted.kind,
  );
}

export function amountOf({ isTransient }: Pick<Measure, "isTransient">, write: Write | undefined): number {
  return (write?.net ?? 0) + (isTransient ? (write?.deleted ?? 0) : 0);
}

/** Rows that ended in another state than those of the samples, such as a failed payment or a reversal. */
export function unusualRowsOf(measure: Measure, write: Write | undefined): number {
  if (measure.isTransient) return 0;
  return Object.entries(write?.states ?? {}).reduce(
    (sum, [state, rows]) => sum + (measure.states.has(state) ? 0 : rows),
    0,
  );
}

/** An unusual row is not an effect, and it may reverse a usual row. */
export function settledAmountOf(measure: Measure, write: Write | undefined): number {
  const unusual = unusualRowsOf(measure, write);
  return unusual === 0 ? amountOf(measure, write) : Math.max(0, amountOf(measure, write) - 2 * unusual);
}

/** The operation left a failed or reversed order, to which any of its other writes may belong. */
export function hasUnusualResult(measures: readonly Measure[], writes: readonly Write[]): boolean {
  return measures.some((one) => unusualRowsOf(one, writeOf(one, writes)) > 0);
}

/**
 * How many executions of a plain request the write shows. A second execution needs a further transaction: more rows in one
 * are the service's own choice, such as a bonus for every tenth order. A worker may commit several executions together.
 */
export function executionsOf(measure: Measure, write: Write | undefined): number {
  const share = settledAmountOf(measure, write) / measure.unit;
  if (write === undefined || share <= 0) return 0;
  if (measure.kind === "state" || (write.commits <= measure.commits && !measure.traits.has("late"))) return 1;
  return measure.kind === "rows" ? Math.ceil(share) : Math.max(1, Math.floor(share + TOLERANCE));
}

export function areTogether(one: Measure, other: Measure): boolean {
  return one.transactions.every((transaction) => other.transactions.includes(transaction));
}

/** Sums of floating-point numbers depend on their order. */
const TOLERANCE = 1e-6;

export function isNear(one: number, other: number): boolean {
  return Math.abs(one - other) <= Math.abs(other) * TOLERANCE;
}
