/**
 * What the baselines and the target file show about one measure of a group: a row count, a column, or a route. Its name
 * is private.
 */
import {
  echoesSetup,
  measureName,
  type RelatedGroup,
  type RelatedMeasure,
  type RelatedTrait,
  type RelatedTrial,
} from "../../../../model/run/related.ts";
import { VERSION_STEP_MAX } from "../../../../model/run/tolerances.ts";
import { isListed } from "../../../../model/run/writes.ts";
import type { Standards } from "./related-standards.ts";

type Value = number | string | undefined;

export interface Site extends RelatedMeasure {
  readonly name: string;
}

export class Measure {
  readonly source: Site["source"];
  readonly kind: Site["kind"];
  /** The user has declared this an effect, or its source is not a table. */
  readonly isCounted: boolean;
  /** `tables.count` lists exactly this column. */
  readonly isCountedColumn: boolean;
  readonly isIgnored: boolean;
  readonly isSometimes: boolean;
  /** The value differs between identical baselines. */
  readonly isVarying: boolean;
  /** The messages change the value, and it is not an id or a time. */
  readonly isChanged: boolean;
  /** The setup added this number, and the group's only message announces that. */
  readonly isDoneBySetup: boolean;
  /** The value is an event type that is a single word, such as `canceled`, so it may also be a state. */
  readonly isTypeOrState: boolean;
  /** The value after the setup and after each message in the declared order. `steps` has what each message adds. */
  readonly inOrder: readonly Value[];
  readonly steps: readonly number[];
  /** No message changes the value in the declared order. */
  readonly isNeverDue: boolean;
  /** The value is a number that only increases in small steps. */
  readonly mayBeVersion: boolean;
  /** The same measure in the main flow, if this one belongs to another flow. */
  ofMainStory: Measure | undefined;
  readonly #site: Site;
  readonly #all: ReadonlyMap<string, Measure>;

  /** `all` has every measure of the group, by name. */
  constructor(site: Site, group: RelatedGroup, standards: Standards, all: ReadonlyMap<string, Measure>) {
    const { rules, trials } = group;
    const { source, kind, name, place: table, column } = site;
    [this.source, this.kind, this.#site, this.#all] = [source, kind, site, all];
    const isIn = (names: readonly string[] = []) =>
      source === "table" && isListed(names, { table, ...(column && { column }) });
    const isColumnIn = (names: readonly string[] = []) =>
      names.some((one) => isIn([one]) && !isListed([one], { table }));
    this.isCounted = source !== "table" || isIn(rules.count);
    this.isCountedColumn = isColumnIn(rules.count);
    this.isIgnored = isIn(rules.ignore);
    // A column is optional only if it is listed by name. An optional row must still have the correct values when it
    // exists.
    this.isSometimes = (kind === "value" ? isColumnIn : isIn)(rules.sometimes) || site.traits.includes("optional");
    this.isVarying = standards.varying.has(name);
    const found = trials.flatMap((trial) => (trial.kind === "idle" ? [] : [this.valueIn(trial)]));
    this.inOrder = standards.beginnings.map((trial) => this.valueIn(trial));
    this.isDoneBySetup = echoesSetup(group) && minus(this.inOrder[0], 0) !== 0 && !site.traits.includes("hours");
    this.isChanged =
      (new Set(found).size > 1 || (this.isDoneBySetup && kind !== "value")) && !standards.noise.has(name);
    const isWord = (value: Value): boolean => value === undefined || /^(?!now$)[a-z_]+$/i.test(String(value));
    this.isTypeOrState = site.traits.includes("envelope") && this.inOrder.every(isWord);
    this.steps = this.inOrder.slice(1).map((value, at) => minus(value, this.inOrder[at]));
    this.isNeverDue = new Set(this.inOrder).size === 1;
    const areSmall = this.steps.every((step) => step >= 0 && step <= VERSION_STEP_MAX);
    this.mayBeVersion = kind !== "count" && found.some((one) => typeof one === "number") && areSmall;
  }

  has(trait: RelatedTrait): boolean {
    return this.#site.traits.includes(trait) && !(trait === "envelope" && this.isTypeOrState);
  }

  /** For a column value: the measure that counts the rows of its table. */
  get rows(): Measure | undefined {
    return this.kind === "value" ? this.#all.get(this.#site.place) : undefined;
  }

  /**
   * For a `count`: the comparable columns of its rows. For per-row numbers: their sum. Otherwise this measure itself.
   */
  get columns(): readonly Measure[] {
    if (this.kind !== "count") return [(this.has("by-row") && this.#all.get(measureName(this.#site))) || this];
    return [...this.#all.values()].filter(
      (one) => one.rows === this && one.isChanged && !one.isIgnored && !one.has("by-row") && !one.has("shared"),
    );
  }

  /** Whether messages update these rows after inserting them, so that they are not a log, an inbox, or a history. */
  get holdsState(): boolean {
    return this.kind === "count" && (this.ofMainStory?.holdsState || this.columns.some((one) => one.isStateFrom(0)));
  }

  /** Whether the value grows with the number of events, as a history or a version does. */
  get grows(): boolean {
    const fits = (step: number): boolean => (this.kind === "count" ? step >= 0 : step === 0 || step === 1);
    return this.steps.every(fits) && this.steps.filter((step) => step > 0).length > 1 && !this.holdsState;
  }

  /** Whether the measure moves money, or its rows hold a number that is not an event counter. */
  get hasAmount(): boolean {
    const isAmount = (one: Measure) =>
      !one.has("envelope") && one.steps.some((step) => Math.abs(step) > VERSION_STEP_MAX);
    return this.has("money") || this.columns.some(isAmount);
  }

  /** Whether a receiver that skips a stale event also skips this, such as a history row, a version, or a mail. */
  get followsEvents(): boolean {
    return !this.has("money") && (this.grows || this.source === "call");
  }

  /**
   * Whether a message from this position on changes the value in an existing row. Copies of the event and versions do
   * not count.
   */
  isStateFrom(position: number): boolean {
    if (this.kind !== "value" || this.has("envelope") || this.mayBeVersion) return false;
    const isChange = (at: number): boolean => !this.rows?.steps[at] && this.inOrder[at] !== this.inOrder[at + 1];
    return this.steps.some((_, at) => at >= position && isChange(at));
  }

  valueIn({ values }: Pick<RelatedTrial, "values">): Value {
    return values[this.#site.name] ?? (this.kind === "value" ? undefined : 0);
  }

  /** The absolute amount by which the trial's messages changed the value since the setup. */
  sizeIn(trial: RelatedTrial): number {
    return Math.abs(minus(this.valueIn(trial), this.inOrder[0]));
  }

  /** Whether the trial's messages changed the value since the setup. */
  isWrittenIn(trial: RelatedTrial): boolean {
    return this.valueIn(trial) !== this.inOrder[0];
  }

  isLarger(trial: RelatedTrial, other: RelatedTrial): boolean {
    return this.sizeIn(trial) > this.sizeIn(other);
  }

  isEqual(trial: RelatedTrial, other: RelatedTrial): boolean {
    return this.valueIn(trial) === this.valueIn(other);
  }

  /**
   * Columns are comparable only if both trials have the same row count. Per-row numbers are compared only if their sums
   * are equal.
   */
  isComparable(trial: RelatedTrial, other: RelatedTrial): boolean {
    return [this.rows, ...(this.has("by-row") ? this.columns : [])].every((one) => one?.isEqual(trial, other) ?? true);
  }

  /** The columns in which the trial's extra rows have values that no expected row has. */
  newsIn(trial: RelatedTrial, due: RelatedTrial): readonly Measure[] {
    return (this.kind === "count" && this.isLarger(trial, due) ? this.columns : []).filter((one) => {
      const [found, known] = [one.valueIn(trial), one.valueIn(due)];
      if (typeof found !== "number") return textsOf(found).some((text) => !textsOf(known).includes(text));
      return !one.steps.slice(0, due.sent.length).includes(minus(found, known));
    });
  }

  /**
   * Whether all calls of the trial have different content, like a welcome mail and a receipt. Always false for money.
   */
  hasDistinctCalls(trial: RelatedTrial): boolean {
    const [texts] = this.source === "call" && !this.has("money") ? this.columns : [];
    return texts !== undefined && new Set(textsOf(texts.valueIn(trial))).size === this.valueIn(trial);
  }
}

/** Whether the value is a hash, which the history stores instead of a text that may be personal or secret. */
export function isHashed(value: Value): boolean {
  return typeof value === "string" && /^#[0-9a-f]{8}$/.test(value);
}

/** Subtracts two values. A text counts as 0, and rounding removes floating-point noise. */
export function minus(one: Value, other: Value): number {
  return Number(((typeof one === "number" ? one : 0) - (typeof other === "number" ? other : 0)).toPrecision(12));
}

export function textsOf(value: Value): readonly string[] {
  return value === undefined ? [] : String(value).split(", ");
}
