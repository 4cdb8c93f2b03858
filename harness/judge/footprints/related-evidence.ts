/** What the clean trials of a group and the target file show about each measure. No name of a table or a column counts here. */
import type { RelatedGroup, RelatedMeasure, RelatedTrait, RelatedTrial } from "../../model/run/related.ts";
import { VERSION_STEP_MAX } from "../../model/run/tolerances.ts";
import { isListed } from "../../model/run/writes.ts";
import { type Standards, standardsOf } from "./related-standards.ts";
import type { Role } from "./roles.ts";

export type Value = number | string | undefined;

/** A measure without its names. */
export interface Known extends Pick<RelatedMeasure, "source" | "kind"> {
  /** The owner has said that it is an effect, or it is no table. */
  readonly isCounted: boolean;
  /** `tables.count` names this very column. */
  readonly isCountedColumn: boolean;
  readonly isSometimes: boolean;
  /** Equal clean trials differ in it. */
  readonly isVarying: boolean;
  has(trait: RelatedTrait): boolean;
}

export interface Site extends RelatedMeasure {
  readonly name: string;
}

/** What the rules get. They cannot read a name, so no name can hide a difference. */
export type Evidence = Omit<GroupEvidence, "siteOf" | "group">;

export class GroupEvidence {
  readonly group: RelatedGroup;
  readonly members: readonly string[];
  readonly trials: readonly RelatedTrial[];
  readonly sameFacts: RelatedGroup["sameFacts"];
  /** The measures that the messages change, without ids and times. */
  readonly changed: readonly Known[];
  /** Those of them that the file does not ignore. */
  readonly measures: readonly Known[];
  /** For each route, what its calls said. */
  readonly #texts: readonly Known[];
  readonly #sites: ReadonlyMap<Known, Site>;
  readonly #standards: Standards;

  constructor(group: RelatedGroup) {
    [this.group, this.members, this.trials, this.sameFacts] = [group, group.members, group.trials, group.sameFacts];
    this.#standards = standardsOf(group);
    const sites = Object.entries(group.measures).map(([name, measure]) => ({ ...measure, name }));
    this.#sites = new Map(sites.map((site) => [this.#known(site), site]));
    const changed = [...this.#sites].flatMap(([one, { name }]) => {
      const isChanged = new Set(group.trials.map((trial) => this.valueOf(one, trial))).size > 1;
      return isChanged && !this.#standards.noise.has(name) ? one : [];
    });
    this.#texts = changed.filter(({ source, kind }) => source === "call" && kind === "value");
    this.changed = changed.filter((one) => !this.#texts.includes(one));
    this.measures = this.changed.filter((one) => !isIn(group.rules.ignore, this.siteOf(one)));
  }

  siteOf(measure: Known): Site {
    const site = this.#sites.get(measure);
    if (site === undefined) throw new Error("the measure belongs to another group");
    return site;
  }

  /** Only the roles `effect` and `unclear` are compared. */
  roleOf(measure: Known): { readonly role: Role; readonly seen: string } {
    if (!this.measures.includes(measure)) return { role: "ignored", seen: "ignored by the file" };
    const excuse = measure.isCounted ? null : this.#excuseOf(measure);
    if (excuse !== null) return { role: "log", seen: excuse };
    const seen = measure.isVarying ? "it differs between equal clean trials" : "it is equal in clean trials";
    return { role: this.mayBeLog(measure) ? "unclear" : "effect", seen };
  }

  valueOf(measure: Known, { values }: RelatedTrial): Value {
    return values[this.siteOf(measure).name] ?? (measure.kind === "value" ? undefined : 0);
  }

  /** What the messages of a trial have added. */
  gainOf(measure: Known, trial: RelatedTrial): number {
    const numberIn = (one: RelatedTrial | undefined): number => {
      const value = one && this.valueOf(measure, one);
      return typeof value === "number" ? value : 0;
    };
    return Number((numberIn(trial) - numberIn(this.clean([]))).toPrecision(12));
  }

  isLarger(measure: Known, trial: RelatedTrial, other: RelatedTrial): boolean {
    return Math.abs(this.gainOf(measure, trial)) > Math.abs(this.gainOf(measure, other));
  }

  clean(sent: readonly string[]): RelatedTrial | undefined {
    return this.#standards.clean.get(sent.join(" "));
  }

  /** The declared order, if its trials agree on this measure. Of two counts or sums, the larger one. */
  declaredFor(measure: Known): RelatedTrial | undefined {
    const same = this.trials.filter(({ kind, sent }) => kind === "clean" && sent.join() === this.members.join());
    const isAgreed = new Set(same.map((trial) => this.valueOf(measure, trial))).size === 1;
    const largest = same.find((one) => !same.some((other) => this.isLarger(measure, other, one)));
    return isAgreed || measure.kind !== "value" ? largest : undefined;
  }

  /** For a `value`: the count of its rows. */
  rowsOf(measure: Known): Known | undefined {
    const { place } = this.siteOf(measure);
    return measure.kind === "value" ? [...this.#sites].find(([, { name }]) => name === place)?.[0] : undefined;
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
    const texts = this.#texts.find((one) => this.rowsOf(one) === measure);
    if (texts === undefined || measure.has("money")) return false;
    return new Set(String(this.valueOf(texts, trial)).split(", ")).size === this.valueOf(measure, trial);
  }

  /** Did the trial make any call to the dependency of this route? */
  hasCallBeside(route: Known, trial: RelatedTrial): boolean {
    const dependencyOf = (one: Known): string => this.siteOf(one).place.replace(/.* at /, "");
    return this.measures.some(
      (one) => one.source === "call" && dependencyOf(one) === dependencyOf(route) && this.gainOf(one, trial) > 0,
    );
  }

  /** What each member adds in the declared order. */
  stepsOf(measure: Known): readonly number[] {
    const gains = this.members.map((_, index, all) => {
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

  /** It is a number that only takes small steps upwards. */
  mayBeVersion(measure: Known): boolean {
    const isNumber = this.trials.some((trial) => typeof this.valueOf(measure, trial) === "number");
    const isSmall = this.stepsOf(measure).every((step) => step >= 0 && step <= VERSION_STEP_MAX);
    return measure.kind !== "count" && isNumber && isSmall;
  }

  /** It moves money, or its rows hold a number that is no count of events. */
  hasAmount(measure: Known): boolean {
    const isAmount = (one: Known): boolean =>
      !one.has("envelope") && this.stepsOf(one).some((step) => Math.abs(step) > VERSION_STEP_MAX);
    return measure.has("money") || (measure.kind === "count" ? this.columnsOf(measure) : [measure]).some(isAmount);
  }

  /** Could a log or an inbox look like this? */
  mayBeLog(measure: Known): boolean {
    if (measure.isCounted) return false;
    if (measure.kind !== "count") return measure.has("envelope");
    return measure.has("message-id") || measure.has("consumed") || (measure.has("late") && !measure.has("named"));
  }

  /** Does another table, call, or query show what the members do? */
  hasOtherEffect(measure: Known): boolean {
    return this.#elsewhere(measure).some((one) => {
      const rows = this.rowsOf(one) ?? one;
      return !isBareInbox(rows) && !this.#isWrittenByAnyEvent(rows);
    });
  }

  /** Why a measure is no effect. Null: nothing shows that. */
  #excuseOf(measure: Known): string | null {
    const rows = this.rowsOf(measure) ?? measure;
    if (this.#isWrittenByAnyEvent(rows)) return "an event of an unknown type writes it too";
    if (isBareInbox(rows) && this.hasOtherEffect(rows)) return "it holds only the id and the type of each event";
    if (measure.has("envelope") && this.#hasOwnState()) return "it repeats the last event, and the state is compared";
    // Two tables that both look like a queue must not excuse each other. A row of the setup is no job.
    const isLateWork = (one: Known): boolean => {
      const own = this.rowsOf(one) ?? one;
      return own.has("consumed") ? !this.measures.includes(own) : own.has("late");
    };
    const isQueue = measure.has("consumed") && (this.group.kind === "same" || this.grows(measure));
    const isTaken = isQueue && this.#elsewhere(measure).some(isLateWork);
    return isTaken ? "later work takes its rows, and that work is compared" : null;
  }

  /** Does a later event change a value that is not a part of its envelope? */
  #hasOwnState(): boolean {
    const [first, last] = [this.clean(this.members.slice(0, 1)), this.clean(this.members)];
    if (first === undefined || last === undefined) return false;
    const isState = (one: Known): boolean =>
      one.kind === "value" && !one.has("envelope") && !this.mayBeVersion(one) && this.haveSameRows(one, first, last);
    return this.measures.some((one) => isState(one) && this.valueOf(one, first) !== this.valueOf(one, last));
  }

  /** A receiver that never looks at the type does everything for such an event. Then the trial shows nothing. */
  #isWrittenByAnyEvent(measure: Known): boolean {
    return this.trials.some((trial) => {
      if (trial.kind !== "unknown-type" || measure.isCounted || this.gainOf(measure, trial) === 0) return false;
      const plain = this.clean(trial.sent) ?? this.clean(this.members);
      const differs = (one: Known): boolean =>
        plain !== undefined && !one.isVarying && this.valueOf(one, plain) !== this.valueOf(one, trial);
      return isBareInbox(measure) || this.#elsewhere(measure).some((one) => differs(one) && !one.has("envelope"));
    });
  }

  #elsewhere(measure: Known): readonly Known[] {
    return this.measures.filter((one) => this.siteOf(one).place !== this.siteOf(measure).place);
  }

  #known(site: Site): Known {
    const { source, kind, traits, name, place } = site;
    const { count, sometimes = [] } = this.group.rules;
    const isColumnIn = (names: readonly string[]): boolean =>
      names.some((one) => isIn([one], site) && !isListed([one], { table: place }));
    return {
      source,
      kind,
      isCounted: source !== "table" || isIn(count, site),
      isCountedColumn: isColumnIn(count),
      // A row that is only sometimes there must still have the right values.
      isSometimes: kind === "value" ? isColumnIn(sometimes) : isIn(sometimes, site),
      isVarying: this.#standards.varying.has(name),
      has: (trait) => traits.includes(trait),
    };
  }
}

/** A history holds only the hash of a text that may be personal or secret. */
export function isHashed(value: Value): boolean {
  return typeof value === "string" && /^#[0-9a-f]{8}$/.test(value);
}

function isBareInbox(rows: Known): boolean {
  return rows.has("message-id") && !rows.has("substance");
}

function isIn(names: readonly string[], { source, place, column }: Site): boolean {
  return source === "table" && isListed(names, { table: place, ...(column !== undefined && { column }) });
}
