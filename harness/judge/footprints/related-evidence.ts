/** What the clean trials of a group and the target file show about each measure. No name of a table or a column counts here. */
import {
  measureName,
  type RelatedGroup,
  type RelatedMeasure,
  type RelatedTrait,
  type RelatedTrial,
  storyOf,
} from "../../model/run/related.ts";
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
  /** It holds the type of an event, and that is a plain word such as `canceled`. So it may be a state, too. */
  readonly isTypeOrState: boolean;
  has(trait: RelatedTrait): boolean;
}

export interface Site extends RelatedMeasure {
  readonly name: string;
}

/** What the rules get. They cannot read a name, so no name can hide a difference. */
export type Evidence = Omit<GroupEvidence, "siteOf" | "group">;

/** One for each story of a group. The main story comes first. */
export function evidenceOf(group: RelatedGroup): readonly GroupEvidence[] {
  const main = new GroupEvidence({ ...group, ...storyOf(group, undefined) });
  const stories = [...new Set(group.trials.flatMap(({ story }) => story ?? []))];
  return [main, ...stories.map((story) => new GroupEvidence({ ...group, ...storyOf(group, story) }, main))];
}

export class GroupEvidence {
  /** With the members and the trials of one story. */
  readonly group: RelatedGroup;
  readonly kind: RelatedGroup["kind"];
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
  readonly #byName: ReadonlyMap<string, Known>;
  readonly #standards: Standards;
  /** The tables with a row for each object, which later messages change. They are neither logs nor inboxes. */
  readonly #states: ReadonlySet<Known | undefined>;
  /** The names of the measures that an event of an unknown type writes. */
  readonly #ofAnyEvent: ReadonlySet<string>;

  constructor(group: RelatedGroup, main?: GroupEvidence) {
    this.kind = group.kind;
    [this.group, this.members, this.trials, this.sameFacts] = [group, group.members, group.trials, group.sameFacts];
    this.#standards = standardsOf(group);
    const sites = Object.entries(group.measures).map(([name, measure]) => ({ ...measure, name }));
    this.#sites = new Map(sites.map((site) => [this.#known(site), site]));
    this.#byName = new Map([...this.#sites].map(([one, { name }]) => [name, one]));
    const changed = [...this.#sites].flatMap(([one, { name }]) => {
      const isChanged = new Set(group.trials.map((trial) => this.valueOf(one, trial))).size > 1;
      return isChanged && !this.#standards.noise.has(name) ? one : [];
    });
    this.#texts = changed.filter(({ source, kind }) => source === "call" && kind === "value");
    this.changed = changed.filter((one) => !this.#texts.includes(one));
    this.measures = this.changed.filter((one) => !isIn(group.rules.ignore, this.siteOf(one)));
    this.#states = new Set(this.measures.filter((one) => this.#isState(one, 0)).map((one) => this.rowsOf(one)));
    const written = this.measures.filter((one) => this.#isWrittenByUnknownType(one));
    this.#ofAnyEvent = new Set([...(main ? main.#ofAnyEvent : []), ...written.map((one) => this.siteOf(one).name)]);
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

  areEqual(measure: Known, one: RelatedTrial, other: RelatedTrial): boolean {
    return this.valueOf(measure, one) === this.valueOf(measure, other);
  }

  /** Have the messages of the trial changed what the setup left? */
  hasChanged(measure: Known, trial: RelatedTrial): boolean {
    return !this.areEqual(measure, trial, this.clean([]) ?? { ...trial, values: {} });
  }

  /** No message changes it in the declared order. */
  isNeverDue(measure: Known): boolean {
    return new Set(this.valuesInOrder(measure)).size === 1;
  }

  /** Does the trial have some effect that this member has in the declared order? */
  hasTrace(member: string | undefined, trial: RelatedTrial): boolean {
    const earlier = this.kind === "same" ? [] : this.members.slice(0, this.members.indexOf(member ?? ""));
    const [before, after] = [this.clean(earlier), this.clean([...earlier, member ?? ""])];
    const isTrace = (one: Known): boolean =>
      !!before && !!after && !this.areEqual(one, before, after) && this.areEqual(one, after, trial);
    return this.measures.some(
      (one) => isTrace(one) && this.roleOf(one).role === "effect" && !this.mayBeLog(this.rowsOf(one) ?? one),
    );
  }

  alone(members: readonly string[]): readonly RelatedTrial[] {
    return members.flatMap((member) => this.clean([member]) ?? []);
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
    return measure.kind === "value" ? this.#byName.get(this.siteOf(measure).place) : undefined;
  }

  /** For a `count`: the values of its rows that can be compared. */
  columnsOf(rows: Known): readonly Known[] {
    return [...this.measures, ...this.#texts].filter((one) => this.rowsOf(one) === rows && !one.has("by-row"));
  }

  /** The columns in which the surplus rows of a trial say something that no earlier row says. */
  newsIn(rows: Known, trial: RelatedTrial, due: RelatedTrial): readonly Known[] {
    return (this.isLarger(rows, trial, due) ? this.columnsOf(rows) : []).filter((one) => {
      const [found, known] = [this.valueOf(one, trial), this.valueOf(one, due)];
      if (typeof found !== "number") return textsOf(found).some((text) => !textsOf(known).includes(text));
      const step = Number((found - Number(known ?? 0)).toPrecision(12));
      return !this.stepsOf(one).slice(0, due.sent.length).includes(step);
    });
  }

  /** Columns can be compared only between trials with as many rows. The single numbers matter where the sum is right. */
  haveSameRows(measure: Known, one: RelatedTrial, other: RelatedTrial): boolean {
    const [sum] = measure.has("by-row") ? this.numbersOf(measure) : [];
    return [this.rowsOf(measure), sum].every((whole) => whole === undefined || this.areEqual(whole, one, other));
  }

  /** Does each call of the trial say something else, as a welcome mail and a receipt do? Money is never excused. */
  areOtherCalls(measure: Known, trial: RelatedTrial): boolean {
    const texts = this.#texts.find((one) => this.rowsOf(one) === measure);
    if (texts === undefined || measure.has("money")) return false;
    return new Set(textsOf(this.valueOf(texts, trial))).size === this.valueOf(measure, trial);
  }

  /** Did the trial make any call to the dependency of this route? */
  hasCallBeside(route: Known, trial: RelatedTrial): boolean {
    const dependencyOf = (one: Known): string => this.siteOf(one).place.replace(/.* at /, "");
    return this.measures.some(
      (one) => one.source === "call" && dependencyOf(one) === dependencyOf(route) && this.gainOf(one, trial) > 0,
    );
  }

  /** After the setup, and after each member of the declared order. */
  valuesInOrder(measure: Known): readonly Value[] {
    return this.#standards.beginnings.map((trial) => this.valueOf(measure, trial));
  }

  /** What each member adds in the declared order. */
  stepsOf(measure: Known): readonly number[] {
    const gains = this.#standards.beginnings.map((trial) => this.gainOf(measure, trial));
    return gains.slice(1).map((gain, index) => Number((gain - (gains[index] ?? 0)).toPrecision(12)));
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
    return measure.has("money") || this.numbersOf(measure).some(isAmount);
  }

  /** Does a write that is never due move an amount? A new row must repeat one, because its id or a status code is a number too. */
  movesAmount(measure: Known, trial: RelatedTrial): boolean {
    const known = Object.values(this.clean(this.members)?.values ?? {}).map((value) => Math.abs(Number(value)));
    const sizes = this.numbersOf(measure).map((one) => Math.abs(this.gainOf(one, trial)));
    return (
      measure.has("money") ||
      sizes.some((size) => size > VERSION_STEP_MAX && (measure.kind !== "count" || known.includes(size)))
    );
  }

  /** The columns of a count, the sum of single numbers, or the measure itself. */
  numbersOf(measure: Known): readonly Known[] {
    if (measure.kind === "count") return this.columnsOf(measure);
    return [(measure.has("by-row") && this.#byName.get(measureName(this.siteOf(measure)))) || measure];
  }

  /** Could a log or an inbox look like this? */
  mayBeLog(measure: Known): boolean {
    if (measure.isCounted) return false;
    if (measure.kind !== "count") return measure.has("envelope");
    if (this.#states.has(measure)) return false;
    return measure.has("message-id") || measure.has("consumed") || (measure.has("late") && !measure.has("named"));
  }

  /** Does another table, call, or query show what the members do? */
  hasOtherEffect(measure: Known): boolean {
    return this.#elsewhere(measure).some((one) => {
      const rows = this.rowsOf(one) ?? one;
      return !this.#isBareInbox(rows) && !this.#isWrittenByAnyEvent(rows);
    });
  }

  /** Why a measure is no effect. Null: nothing shows that. */
  #excuseOf(measure: Known): string | null {
    const rows = this.rowsOf(measure) ?? measure;
    if (this.#isWrittenByAnyEvent(rows)) return "an event of an unknown type writes it too";
    if (this.#isBareInbox(rows) && this.hasOtherEffect(rows)) return "it holds only the id and the type of each event";
    if (measure.has("envelope") && this.measures.some((one) => this.#isState(one, 1)))
      return "it repeats the last event, and the state is compared";
    // Two tables that both look like a queue must not excuse each other. A row of the setup is no job.
    const isLateWork = (one: Known): boolean => {
      const own = this.rowsOf(one) ?? one;
      return own.has("consumed") ? !this.measures.includes(own) : own.has("late");
    };
    const isQueue = measure.has("consumed") && (this.group.kind === "same" || this.grows(measure));
    const isTaken = isQueue && this.#elsewhere(measure).some(isLateWork);
    return isTaken ? "later work takes its rows, and that work is compared" : null;
  }

  /** Does a member from this position on change the value in a row that exists? An envelope or a version is no state. */
  #isState(column: Known, from: number): boolean {
    if (column.kind !== "value" || column.has("envelope") || this.mayBeVersion(column)) return false;
    return this.#standards.beginnings.slice(from).some((after, at, all) => {
      const before = all[at - 1];
      return before !== undefined && this.haveSameRows(column, before, after) && !this.areEqual(column, before, after);
    });
  }

  #isBareInbox(rows: Known): boolean {
    return rows.has("message-id") && !rows.has("substance") && !this.#states.has(rows);
  }

  #isWrittenByAnyEvent(measure: Known): boolean {
    return this.#ofAnyEvent.has(this.siteOf(measure).name) && !this.#states.has(measure);
  }

  /** A receiver that never looks at the type does everything for such an event. Then the trial shows nothing. */
  #isWrittenByUnknownType(measure: Known): boolean {
    const writers = this.trials.filter((trial) => trial.kind === "unknown-type" && this.gainOf(measure, trial) !== 0);
    const all = this.clean(this.members);
    // A log has a row for each event. One row for several events belongs to their object.
    const isPerObject = measure.kind === "count" && writers.length > 1 && all && this.gainOf(measure, all) === 1;
    if (measure.isCounted || isPerObject) return false;
    return writers.some((trial) => {
      const plain = this.clean(trial.sent) ?? all;
      const differs = (one: Known): boolean =>
        plain !== undefined && !one.isVarying && !this.areEqual(one, plain, trial);
      return this.#isBareInbox(measure) || this.#elsewhere(measure).some((one) => differs(one) && !one.has("envelope"));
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
    const found = this.trials.flatMap(({ kind, values }) => (kind === "unknown-type" ? [] : (values[name] ?? [])));
    const isTypeOrState = traits.includes("envelope") && found.every((one) => /^(?!now$)[a-z_]+$/i.test(String(one)));
    return {
      source,
      kind,
      isCounted: source !== "table" || isIn(count, site),
      isCountedColumn: isColumnIn(count),
      // A row that is only sometimes there must still have the right values.
      isSometimes: kind === "value" ? isColumnIn(sometimes) : isIn(sometimes, site),
      isVarying: this.#standards.varying.has(name),
      isTypeOrState,
      has: (trait) => traits.includes(trait) && !(trait === "envelope" && isTypeOrState),
    };
  }
}

/** A history holds only the hash of a text that may be personal or secret. */
export function isHashed(value: Value): boolean {
  return typeof value === "string" && /^#[0-9a-f]{8}$/.test(value);
}

function textsOf(value: Value): readonly string[] {
  return value === undefined ? [] : String(value).split(", ");
}

function isIn(names: readonly string[], { source, place, column }: Site): boolean {
  return source === "table" && isListed(names, { table: place, ...(column !== undefined && { column }) });
}
