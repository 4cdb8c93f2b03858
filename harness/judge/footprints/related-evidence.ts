/** What the clean trials of a group show about each measure: is it stable, and is it an effect, a log, or undecided? */

import { grouped } from "../../core/grouped.ts";
import type { RelatedGroup, RelatedMeasure, RelatedTrait, RelatedTrial } from "../../model/run/related.ts";
import { TOTAL_DIGITS } from "../../model/run/tolerances.ts";
import { isListed } from "../../model/run/writes.ts";
import { senseOfColumn, senseOfTable } from "./usual-names.ts";

export type Value = number | string | undefined;

export interface Known extends RelatedMeasure {
  readonly name: string;
  /** The owner has said that it is an effect, or it is no table. */
  readonly isCounted: boolean;
  has(trait: RelatedTrait): boolean;
}

export class GroupEvidence {
  readonly group: RelatedGroup;
  /** The measures that are equal in clean trials, and that the messages change. */
  readonly measures: readonly Known[];
  /** Counts that differ between equal clean trials. */
  readonly unstable: readonly string[];
  /** For each route, what its calls said. */
  readonly #texts: readonly Known[];
  readonly #all: readonly Known[];
  readonly #clean: ReadonlyMap<string, readonly RelatedTrial[]>;

  constructor(group: RelatedGroup) {
    this.group = group;
    const clean = group.trials.filter(({ kind }) => kind === "clean");
    this.#clean = grouped(clean, ({ sent }) => sent.join(" "));
    this.#all = Object.entries(group.measures).map(([name, measure]) => this.#known(name, measure));
    // With jobs, members that follow each other may race. That is a finding, and no reason to drop a measure.
    const pairs = [...this.#clean.values()].filter(([one]) => group.kind === "inOrder" || (one?.sent.length ?? 0) < 2);
    const isStable = (measure: Known): boolean =>
      pairs.every((same) => new Set(same.map((trial) => this.valueOf(measure, trial))).size === 1);
    const isChanged = (measure: Known): boolean =>
      new Set(group.trials.map((trial) => this.valueOf(measure, trial))).size > 1;
    const watched = this.#all.filter((one) => !(one.source === "table" && isListed(group.rules.ignore, siteOf(one))));
    const stable = watched.filter((one) => isStable(one) && isChanged(one));
    this.#texts = stable.filter(({ source, kind }) => source === "call" && kind === "value");
    this.measures = stable.filter((one) => !this.#texts.includes(one));
    this.unstable = watched.filter((one) => one.kind === "count" && !isStable(one)).map(({ name }) => name);
  }

  valueOf({ name, kind }: Known, { values }: RelatedTrial): Value {
    return values[name] ?? (kind === "value" ? undefined : 0);
  }

  /** What the messages of a trial have added. */
  gainOf(measure: Known, trial: RelatedTrial): number {
    const numberIn = (one: RelatedTrial | undefined): number => {
      const value = one && this.valueOf(measure, one);
      return typeof value === "number" ? value : 0;
    };
    return Number((numberIn(trial) - numberIn(this.clean([]))).toPrecision(TOTAL_DIGITS));
  }

  clean(sent: readonly string[]): RelatedTrial | undefined {
    return this.#clean.get(sent.join(" "))?.[0];
  }

  /** The declared order, if both of its trials agree on this measure. */
  declaredFor(measure: Known): RelatedTrial | undefined {
    const same = this.#clean.get(this.group.members.join(" ")) ?? [];
    return new Set(same.map((trial) => this.valueOf(measure, trial))).size === 1 ? same[0] : undefined;
  }

  /** For a `value`: the count of its rows. */
  rowsOf(measure: Known): Known | undefined {
    return measure.kind === "value" ? this.#all.find(({ name }) => name === measure.place) : undefined;
  }

  /** For a `count`: the values of its rows that can be compared. */
  columnsOf(rows: Known): readonly Known[] {
    return [...this.measures, ...this.#texts].filter((one) => this.rowsOf(one) === rows);
  }

  /** Columns can be compared only between trials with as many rows. */
  haveSameRows(measure: Known, one: RelatedTrial, other: RelatedTrial): boolean {
    const rows = this.rowsOf(measure);
    return rows === undefined || this.valueOf(rows, one) === this.valueOf(rows, other);
  }

  /** Does each call of the trial say something else, as a welcome mail and a receipt do? Money is never excused. */
  areOtherCalls(measure: Known, trial: RelatedTrial): boolean {
    const texts = this.#texts.find(({ place }) => place === measure.place);
    if (texts === undefined || measure.has("money")) return false;
    return new Set(String(this.valueOf(texts, trial)).split(", ")).size === this.valueOf(measure, trial);
  }

  /** Why a measure is no effect. Null: nothing shows that. */
  excuseOf(measure: Known): string | null {
    const rows = this.rowsOf(measure) ?? measure;
    if (measure.isCounted) return null;
    if (this.#isWrittenByAnyEvent(rows)) return "an event of an unknown type writes it too";
    if (this.#isBareInbox(rows) && this.#hasOtherEffect(rows)) return "it holds only the id and the type of each event";
    if (measure.has("envelope") && this.#hasOwnState()) return "it repeats the last event, and the state is compared";
    // Two tables that both look like a queue must not excuse each other. A row of the setup is no job.
    const isLateWork = (one: Known): boolean => {
      const own = this.rowsOf(one) ?? one;
      return one.place !== measure.place && (own.has("consumed") ? !this.measures.includes(own) : own.has("late"));
    };
    const isQueue = measure.has("consumed") && (this.group.kind === "same" || this.grows(measure));
    return isQueue && this.measures.some(isLateWork) ? "later work takes its rows, and that work is compared" : null;
  }

  /** What each member adds in the declared order. */
  stepsOf(measure: Known): readonly number[] {
    const gains = this.group.members.map((_, index, all) => {
      const trial = this.clean(all.slice(0, index + 1));
      return trial === undefined ? 0 : this.gainOf(measure, trial);
    });
    return gains.map((gain, index) => gain - (gains[index - 1] ?? 0));
  }

  /** It grows with the number of events, as a history or a version does. */
  grows(measure: Known): boolean {
    const steps = this.stepsOf(measure);
    const fits = (step: number): boolean => (measure.kind === "count" ? step >= 0 : step === 0 || step === 1);
    return steps.every(fits) && steps.filter((step) => step > 0).length > 1;
  }

  /** Could a log or an inbox look like this? */
  mayBeLog(measure: Known): boolean {
    const rows = this.rowsOf(measure) ?? measure;
    const sense = senseOfTable(measure.place);
    if (measure.isCounted) return false;
    if (measure.has("envelope") || this.isNamedAsLog(measure)) return true;
    if (measure.kind !== "count") return !measure.has("hours") && this.isBookkeeping(measure);
    if (rows.has("message-id") || rows.has("consumed") || (rows.has("late") && !rows.has("named"))) return true;
    return sense === "maybe-log" && this.#hasOtherEffect(rows);
  }

  isNamedAsLog({ place }: Known): boolean {
    return ["keys", "log", "housekeeping"].includes(senseOfTable(place));
  }

  isBookkeeping(measure: Known): boolean {
    const isNumber = this.group.trials.some((trial) => typeof this.valueOf(measure, trial) === "number");
    const isTime =
      measure.has("hours") || this.group.trials.some((trial) => Number(this.valueOf(measure, trial)) > 1e9);
    return isNumber && !isTime && senseOfColumn(measure.column ?? "") === "bookkeeping";
  }

  /** Its name, or that of one of its columns, says that it is about money or goods. */
  isQuantity({ place, column, kind }: Known): boolean {
    const columns = this.#all.filter((one) => one.place === place && (kind === "count" || one.column === column));
    return senseOfTable(place) === "effect" || columns.some((one) => senseOfColumn(one.column ?? "") === "quantity");
  }

  /** Does a later event change a value that is not a part of its envelope? */
  #hasOwnState(): boolean {
    const [first, last] = [this.clean(this.group.members.slice(0, 1)), this.clean(this.group.members)];
    if (first === undefined || last === undefined) return false;
    const isState = (one: Known): boolean =>
      one.kind === "value" && !one.has("envelope") && !this.isBookkeeping(one) && this.haveSameRows(one, first, last);
    return this.measures.some((one) => isState(one) && this.valueOf(one, first) !== this.valueOf(one, last));
  }

  #isBareInbox(rows: Known): boolean {
    return rows.has("message-id") && !rows.has("substance");
  }

  #hasOtherEffect({ place }: Known): boolean {
    return this.measures.some((one) => {
      const rows = this.rowsOf(one) ?? one;
      return one.place !== place && !this.#isBareInbox(rows) && !this.#isWrittenByAnyEvent(rows);
    });
  }

  /** A receiver that never looks at the type does everything for such an event. Then the trial shows nothing. */
  #isWrittenByAnyEvent(measure: Known): boolean {
    return this.group.trials.some((trial) => {
      if (trial.kind !== "unknown-type" || measure.isCounted || this.gainOf(measure, trial) === 0) return false;
      const plain = this.clean(trial.sent) ?? this.clean(this.group.members);
      const differs = (one: Known): boolean =>
        one.place !== measure.place && plain !== undefined && this.valueOf(one, plain) !== this.valueOf(one, trial);
      return this.#isBareInbox(measure) || this.measures.some((one) => differs(one) && !one.has("envelope"));
    });
  }

  #known(name: string, measure: RelatedMeasure): Known {
    const { count } = this.group.rules;
    const isCounted = measure.source !== "table" || isListed(count, siteOf(measure));
    return { ...measure, name, isCounted, has: (trait) => measure.traits.includes(trait) };
  }
}

function siteOf({ place, column }: RelatedMeasure): { readonly table: string; readonly column?: string } {
  return { table: place, ...(column !== undefined && { column }) };
}
