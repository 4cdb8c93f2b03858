/** Learns from the sample requests what one fault-free operation writes to each table and column. */

import { CLEAN_SAMPLES_MIN, SUM_TOLERANCE } from "../../../model/run/tolerances.ts";
import {
  isInRedis,
  isListed,
  isRepeatedByRetries,
  nameOfWrite,
  type Sample,
  type SampleWrite,
  type Site,
  type TableRules,
  type Trait,
  type Write,
  writeOf,
} from "../../../model/run/writes.ts";
import { isStrayFile } from "./files.ts";
import { type RowStates, rowStatesOf } from "./row-states.ts";
import { amountOf, type CleanWrites, type Standard, standardOf } from "./standard.ts";
import { isControl, type WrittenUse } from "./written-uses.ts";

export interface Measure extends Site, RowStates, Standard {
  readonly name: string;
  /** How many sample requests made this write. */
  readonly samples: number;
  /** The rows are deleted later, as in an outbox, so inserts are counted instead of remaining rows. */
  readonly isTransient: boolean;
  /** The rows expire. */
  readonly isTemporary: boolean;
  readonly traits: ReadonlySet<Trait>;
  /**
   * How background work updated the samples' rows: the minimum number of updates, and the final states. Null if it did
   * not.
   */
  readonly finish: { readonly updates: number; readonly states: ReadonlySet<string> } | null;
  /** The transactions that made this write in the first sample request. */
  readonly transactions: readonly number[];
  /** A retry after a success repeated this write. */
  readonly isPerAttempt: boolean;
  /** A retry after a success only replaced one value with another. */
  readonly isOverwritten: boolean;
  /** A request that is not an operation also made this write. */
  readonly isByOthers: boolean;
  /** All samples of one kind made this write equally often, so it is unlikely to come from a background job. */
  readonly isRegular: boolean;
  /**
   * A second operation with the same marker repeated this write. That is optional, because the marker may be a unique
   * order number.
   */
  readonly repeatsReference: boolean;
}

/** The traits that hold if any sample has them. All other traits must occur in every sample. */
const OF_ANY_SAMPLE: readonly Trait[] = ["late", "late-update", "request", "key"];

export function hasEnoughSamples(samples: readonly Sample[]): boolean {
  return samples.filter(({ kind }) => kind === "once").length >= CLEAN_SAMPLES_MIN;
}

export function idOf({ kind, table, column }: Site): string {
  return `${kind} ${table}\0${column}`;
}

/** `samples` and `uses` belong to one operation. `others` are the places with unattributed changes. */
export function measuresOf(
  samples: readonly Sample[],
  uses: readonly WrittenUse[],
  others: readonly Site[],
  rules?: TableRules,
  recall = (_: Site, learn: () => Measure): Measure => learn(),
): Measure[] {
  // Skips operations with a refused call. Their extra writes only record the refusal or undo a write.
  const compared = uses.filter((use) => use.isComparable && !use.hasUnstoredRefusal);
  const written = [...samples.filter(({ kind }) => kind !== "other"), ...compared];
  const sites = new Map([...written.flatMap(({ writes }) => writes), ...others].map((one) => [idOf(one), one]));
  const measures = [...sites.values()]
    .filter((site) => !isStrayFile(site, samples))
    .map((site) => recall(site, () => measureOf(site, samples, uses, rules && answerFor(site, rules))));
  // For a table that the operation inserts into, keeps only the inserts and sums. They cover the other changes to its
  // rows.
  const kept = measures.filter((one) => !beginsSum(one, measures, written));
  return kept.filter((one) => one.kind === "sum" || !isOfOwnRows(one, kept));
}

/**
 * Whether an insert only creates the row of a counter, as Redis or an upsert does on the first increment. The sum
 * already includes that increment.
 */
function beginsSum(rows: Measure, all: readonly Measure[], written: readonly (Sample | WrittenUse)[]): boolean {
  const sums = all.filter(({ kind, table, isOptional }) => kind === "sum" && table === rows.table && !isOptional);
  if (rows.kind !== "rows" || sums.length === 0) return false;
  if (isInRedis(rows)) return rows.isOptional;
  const isFirstStep = ({ writes }: Sample | WrittenUse): boolean => {
    const insert = writeOf(rows, writes);
    return insert === undefined || (insert.net === 1 && sums.some((sum) => writeOf(sum, writes)));
  };
  // Also checks the sample count: `tables.count` makes the insert required, although only the first sample can have it.
  const isRare = rows.isOptional || rows.samples <= 1;
  return isRare && !rows.isPerAttempt && !rows.traits.has("marker") && written.every(isFirstStep);
}

function measureOf(
  { table, column, kind, isTemporary }: Site & Pick<Write, "isTemporary">,
  samples: readonly Sample[],
  uses: readonly WrittenUse[],
  answer: CleanWrites["answer"] = null,
): Measure {
  const site = { table, kind, ...(column !== undefined && { column }) };
  const writesIn = (wanted: Sample["kind"]) =>
    samples.flatMap((one) => (one.kind === wanted ? [writeOf(site, one.writes)] : []));
  const [once, retried, others] = [writesIn("once"), writesIn("retried"), writesIn("other")];
  const seen = once.filter((one) => one !== undefined);
  const isPerAttempt = isRepeatedByRetries(site, samples);
  const repeated = retried.filter((one) => one !== undefined);
  const shown = seen.length === once.length ? seen : isPerAttempt ? repeated : [...seen, ...repeated];
  const traits = new Set(traitsOf(shown));
  // Looks at all kinds of samples, because on a busy machine a fast job can commit before a sample's response is seen.
  const isLateIn = ({ kind: sampled, writes }: Sample): boolean =>
    sampled !== "other" &&
    ["named", "late"].every((trait) => writeOf(site, writes)?.traits.some((one) => one === trait));
  if (kind === "rows" && !isPerAttempt && shown.length > 0 && samples.some(isLateIn)) traits.add("late");
  const isTransient = shown.some(({ deleted }) => deleted !== undefined);
  const controls = uses.filter(isControl).flatMap(({ writes }) => writeOf(site, writes) ?? []);
  const [again] = writesIn("again");
  const standard = standardOf({ once, retried: isPerAttempt ? [] : retried, controls, traits, isTransient, answer });
  const { unit, commits } = standard;
  const stateOf = (one: SampleWrite | undefined): string => JSON.stringify([one?.net, one?.states]);
  return {
    ...site,
    ...rowStatesOf({ ...site, unit, commits }, shown, uses),
    ...standard,
    name: nameOfWrite(site),
    samples: seen.length + repeated.length,
    isTransient,
    isTemporary: isTemporary ?? shown.some((one) => one.isTemporary),
    traits,
    isPerAttempt,
    finish: finishOf(once),
    transactions: once[0]?.transactions ?? [],
    isOverwritten: isPerAttempt && kind === "state" && retried.every((one) => stateOf(one) === stateOf(once[0])),
    isByOthers: others.length > 0 && others.every((one) => one !== undefined),
    isRegular: [once, retried].every((some) => new Set(some.map((one) => one?.commits)).size <= 1),
    repeatsReference: unit !== null && amountOf({ isTransient }, again) / unit > 1 + SUM_TOLERANCE,
  };
}

function finishOf(samples: readonly (SampleWrite | undefined)[]): Measure["finish"] {
  const updates = Math.min(...samples.map((one) => one?.updates ?? 0));
  const follows = (trait: Trait): boolean => trait === "late-update" || trait === "followed";
  if (updates === 0 || !samples.some((one) => one?.traits.some(follows))) return null;
  return { updates, states: new Set(samples.flatMap((one) => Object.keys(one?.states ?? {}))) };
}

/**
 * The list in the target file that covers this write. A table name in `count` requires its inserts, but not changes to
 * existing rows.
 */
function answerFor(site: Site, { count, sometimes = [] }: TableRules): CleanWrites["answer"] {
  if (isListed(sometimes, site)) return "sometimes";
  const ofColumns = count.filter((name) => !isListed([name], { table: site.table }));
  return isListed(site.kind === "rows" ? count : ofColumns, site) ? "count" : null;
}

/**
 * Removes the expected amount, for requests whose amounts vary. A sum may depend on the amount in any way, as a fee
 * does.
 */
export function withAnyAmount(measure: Measure): Measure {
  return { ...measure, copied: null, ...(measure.kind === "sum" && { unit: null }) };
}

/**
 * Removes the expected amount of a background write with several transactions. Used if a job moved a sample's money
 * twice, so the write may be doubled too.
 */
export function withoutDoubledUnit(measure: Measure): Measure {
  return measure.traits.has("late") && measure.commits > 1 ? { ...measure, unit: null, copied: null } : measure;
}

function traitsOf(writes: readonly SampleWrite[]): ReadonlySet<Trait> {
  const holds = (trait: Trait): boolean => {
    const count = writes.filter(({ traits }) => traits.includes(trait)).length;
    // Two samples are enough for `amount`, because a background job can distort the amount of one.
    return OF_ANY_SAMPLE.includes(trait) || count === writes.length || (trait === "amount" && count > 1);
  };
  return new Set(writes.flatMap(({ traits }) => traits).filter(holds));
}

/** Whether the write changes a table into which every operation inserts rows. */
export function isOfOwnRows({ kind, table }: Measure, all: readonly Measure[]): boolean {
  return kind !== "rows" && all.some((one) => one.kind === "rows" && one.table === table && !one.isOptional);
}

/** Whether the rows are linked to the operation only through a parent row that has nothing but the idempotency key. */
export function isNamedThroughKey({ traits }: Measure, all: readonly Measure[]): boolean {
  const namesItself = (own: Measure["traits"]): boolean =>
    own.has("marker") || own.has("in-response") || (own.has("named") && !own.has("link"));
  const sure = all.filter((one) => !one.isOptional);
  return (
    traits.has("link") && sure.some((one) => one.traits.has("key")) && !sure.some((one) => namesItself(one.traits))
  );
}

/** Whether every sample transaction that wrote `one` also wrote `other`. */
export function areTogether(one: Measure, other: Measure): boolean {
  return one.transactions.length > 0 && one.transactions.every((number) => other.transactions.includes(number));
}
