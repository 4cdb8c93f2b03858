/** What one clean operation writes to each table and column. The samples show it. */

import { CLEAN_SAMPLES_MIN, SUM_TOLERANCE } from "../../model/run/tolerances.ts";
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
} from "../../model/run/writes.ts";
import { isStrayFile } from "./files.ts";
import { type RowStates, rowStatesOf } from "./row-states.ts";
import { amountOf, type CleanWrites, type Standard, standardOf } from "./standard.ts";
import { isControl, type WrittenUse } from "./written-uses.ts";

export interface Measure extends Site, RowStates, Standard {
  readonly name: string;
  /** How many samples wrote it. */
  readonly samples: number;
  /** Its rows are deleted later, as those of an outbox are. Then inserts count. */
  readonly isTransient: boolean;
  /** Its rows expire. */
  readonly isTemporary: boolean;
  readonly traits: ReadonlySet<Trait>;
  /** How work after the response left the rows of all samples: the fewest updates, and the states. Null: it did not. */
  readonly finish: { readonly updates: number; readonly states: ReadonlySet<string> } | null;
  /** In the first sample. */
  readonly transactions: readonly number[];
  /** A retry after a success wrote it again. */
  readonly isPerAttempt: boolean;
  /** That retry only replaced a value by another. */
  readonly isOverwritten: boolean;
  /** A request that is no operation wrote it too. */
  readonly isByOthers: boolean;
  /** Samples of one kind wrote it equally often, which a background job hardly does. */
  readonly isRegular: boolean;
  /** A second operation with the same marker wrote it again. It need not: the marker may be a unique order number. */
  readonly repeatsReference: boolean;
}

/** One sample is enough for these traits. All samples must have any other. */
const OF_ANY_SAMPLE: readonly Trait[] = ["late", "late-update", "request", "key"];

export function hasEnoughSamples(samples: readonly Sample[]): boolean {
  return samples.filter(({ kind }) => kind === "once").length >= CLEAN_SAMPLES_MIN;
}

export function idOf({ kind, table, column }: Site): string {
  return `${kind} ${table}\0${column}`;
}

/** `samples` and `uses`: those of one operation. `others`: places that changed without any operation. */
export function measuresOf(
  samples: readonly Sample[],
  uses: readonly WrittenUse[],
  others: readonly Site[],
  rules?: TableRules,
  recall = (_: Site, learn: () => Measure): Measure => learn(),
): Measure[] {
  // A place that is written only after a refused call records that refusal, or takes a write back.
  const compared = uses.filter((use) => use.isComparable && !use.hasUnstoredRefusal);
  const written = [...samples.filter(({ kind }) => kind !== "other"), ...compared];
  const sites = new Map([...written.flatMap(({ writes }) => writes), ...others].map((one) => [idOf(one), one]));
  const measures = [...sites.values()]
    .filter((site) => !isStrayFile(site, samples))
    .map((site) => recall(site, () => measureOf(site, samples, uses, rules && answerFor(site, rules))));
  // The rows that an operation inserts stand for what else happens to rows of that table.
  const kept = measures.filter((one) => !beginsSum(one, measures, written));
  return kept.filter((one) => one.kind === "sum" || !isOfOwnRows(one, kept));
}

/** Redis and an upsert create the row with the first addition to its number. The sum has that addition too. */
function beginsSum(rows: Measure, all: readonly Measure[], written: readonly (Sample | WrittenUse)[]): boolean {
  const sums = all.filter(({ kind, table, isOptional }) => kind === "sum" && table === rows.table && !isOptional);
  if (rows.kind !== "rows" || sums.length === 0) return false;
  if (isInRedis(rows)) return rows.isOptional;
  const isFirstStep = ({ writes }: Sample | WrittenUse): boolean => {
    const insert = writeOf(rows, writes);
    return insert === undefined || (insert.net === 1 && sums.some((sum) => writeOf(sum, writes)));
  };
  // With its table in `count`, the insert is not optional, although only the first sample can have it.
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
  // On a busy machine, a quick job can commit before the response of each plain sample is seen.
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

/** The name of a table in `count` makes its new rows due, but not each change of an older row. */
function answerFor(site: Site, { count, sometimes = [] }: TableRules): CleanWrites["answer"] {
  if (isListed(sometimes, site)) return "sometimes";
  const ofColumns = count.filter((name) => !isListed([name], { table: site.table }));
  return isListed(site.kind === "rows" ? count : ofColumns, site) ? "count" : null;
}

/** For requests whose amounts vary: a sum may follow the amount in any way, as a fee does. So it has no unit. */
export function withAnyAmount(measure: Measure): Measure {
  return { ...measure, copied: null, ...(measure.kind === "sum" && { unit: null }) };
}

/** For a job that moved the money of a sample twice: what every sample wrote in several transactions may be doubled too. */
export function withoutDoubledUnit(measure: Measure): Measure {
  return measure.traits.has("late") && measure.commits > 1 ? { ...measure, unit: null, copied: null } : measure;
}

function traitsOf(writes: readonly SampleWrite[]): ReadonlySet<Trait> {
  const holds = (trait: Trait): boolean => {
    const count = writes.filter(({ traits }) => traits.includes(trait)).length;
    // A background job can spoil the amount of one sample.
    return OF_ANY_SAMPLE.includes(trait) || count === writes.length || (trait === "amount" && count > 1);
  };
  return new Set(writes.flatMap(({ traits }) => traits).filter(holds));
}

/** It changes a table to which every operation adds rows. */
export function isOfOwnRows({ kind, table }: Measure, all: readonly Measure[]): boolean {
  return kind !== "rows" && all.some((one) => one.kind === "rows" && one.table === table && !one.isOptional);
}

/** Its rows name the operation only through a parent row, which has nothing of the operation but its key. */
export function isNamedThroughKey({ traits }: Measure, all: readonly Measure[]): boolean {
  const namesItself = (own: Measure["traits"]): boolean =>
    own.has("marker") || own.has("in-response") || (own.has("named") && !own.has("link"));
  const sure = all.filter((one) => !one.isOptional);
  return (
    traits.has("link") && sure.some((one) => one.traits.has("key")) && !sure.some((one) => namesItself(one.traits))
  );
}

/** The samples committed `one` only in transactions that wrote `other` too. */
export function areTogether(one: Measure, other: Measure): boolean {
  return one.transactions.length > 0 && one.transactions.every((number) => other.transactions.includes(number));
}
