/**
 * Classifies the measured tables, columns, and calls of one flow (story) as effects or logs. It uses only the trials'
 * behaviour, never names.
 */
import { routeAt } from "../../../../model/run/outbound.ts";
import { type RelatedGroup, type RelatedTrial, storyOf } from "../../../../model/run/related.ts";
import type { Role } from "../../footprints/roles.ts";
import { Measure, type Site } from "./related-measure.ts";
import { type Standards, standardsOf } from "./related-standards.ts";

/** The evidence without access to names, so that a name cannot hide a difference from the comparison. */
export type Evidence = Omit<GroupEvidence, "siteOf" | "group">;

/** Returns the evidence for each flow of a group, with the main flow first. */
export function evidenceOf(group: RelatedGroup): readonly [GroupEvidence, ...GroupEvidence[]] {
  const main = new GroupEvidence({ ...group, ...storyOf(group, undefined) });
  const stories = [...new Set(group.trials.flatMap(({ story }) => story ?? []))];
  return [main, ...stories.map((story) => new GroupEvidence({ ...group, ...storyOf(group, story) }, main))];
}

export class GroupEvidence {
  readonly group: RelatedGroup;
  readonly kind: RelatedGroup["kind"];
  readonly members: readonly string[];
  readonly trials: readonly RelatedTrial[];
  readonly sameFacts: RelatedGroup["sameFacts"];
  readonly winners: number;
  /** The service recognises and refuses a repeat or a race loser. */
  readonly refuses: boolean;
  readonly hasWaited: boolean;
  /** The measured values that the messages change, excluding the payloads of calls. */
  readonly changed: readonly Measure[];
  /** The `changed` measures that the target file does not ignore. */
  readonly measures: readonly Measure[];
  readonly #all = new Map<string, Measure>();
  readonly #sites = new Map<Measure, Site>();
  readonly #standards: Standards;
  /** The names of the measures that an event of an unknown type writes. Only the main flow sends such an event. */
  readonly #ofAnyEvent: readonly string[];

  constructor(group: RelatedGroup, main?: GroupEvidence) {
    ({ kind: this.kind, members: this.members, trials: this.trials, sameFacts: this.sameFacts } = group);
    this.group = group;
    this.hasWaited = group.hasWaited ?? false;
    this.winners = group.winners ?? Infinity;
    this.refuses = group.refusesRepeats ?? group.kind === "race";
    this.#standards = standardsOf(group);
    for (const [name, facts] of Object.entries(group.measures)) {
      const measure = new Measure({ ...facts, name }, group, this.#standards, this.#all);
      if (main) measure.ofMainStory = main.#all.get(name);
      this.#all.set(name, measure);
      this.#sites.set(measure, { ...facts, name });
    }
    this.changed = [...this.#all.values()].filter(
      (one) => one.isChanged && !(one.source === "call" && one.kind === "value"),
    );
    this.measures = this.changed.filter((one) => !one.isIgnored);
    const written = this.measures.filter((one) => this.#isWrittenByUnknownType(one));
    this.#ofAnyEvent = [...(main ? main.#ofAnyEvent : []), ...written.map((one) => this.siteOf(one).name)];
  }

  siteOf(measure: Measure): Site {
    const site = this.#sites.get(measure);
    if (site === undefined) throw new Error("the measure belongs to another group");
    return site;
  }

  /**
   * Classifies a measure as an effect, a log, and so on, with the reason in `seen`. Only `effect` and `unclear` are
   * compared with the baseline.
   */
  roleOf(measure: Measure): { readonly role: Role; readonly seen: string } {
    if (!this.measures.includes(measure)) return { role: "ignored", seen: "ignored by the file" };
    const excuse = measure.isCounted ? null : this.#excuseOf(measure);
    if (excuse !== null) return { role: "log", seen: excuse };
    const seen = measure.isVarying ? "it differs between equal clean trials" : "it is equal in clean trials";
    return { role: this.mayBeLog(measure) ? "unclear" : "effect", seen };
  }

  clean(sent: readonly string[]): RelatedTrial | undefined {
    return this.#standards.clean.get(sent.join(" "));
  }

  alone(members: readonly string[]): readonly RelatedTrial[] {
    return members.flatMap((member) => this.clean([member]) ?? []);
  }

  /**
   * The baseline in the declared order, if all its runs agree on this value. For a count or a sum, the run with the
   * largest.
   */
  declaredFor(measure: Measure): RelatedTrial | undefined {
    const same = this.trials.filter(({ kind, sent }) => kind === "clean" && sent.join() === this.members.join());
    const largest = same.find((one) => !same.some((other) => measure.isLarger(other, one)));
    return measure.kind !== "value" || same.every((one) => largest && measure.isEqual(one, largest))
      ? largest
      : undefined;
  }

  /** Whether the trial has any of the effects that the message `member` has in the baseline. */
  hasTrace(member: string, trial: RelatedTrial): boolean {
    const earlier = this.kind !== "inOrder" ? [] : this.members.slice(0, this.members.indexOf(member));
    const [before, after] = [this.clean(earlier), this.clean([...earlier, member])];
    const traces = this.measures.filter(
      (one) => before && after && !one.isEqual(before, after) && one.isEqual(after, trial),
    );
    return traces.some((one) => this.roleOf(one).role === "effect" && !this.mayBeLog(one.rows ?? one));
  }

  /** Whether the trial made any call to the dependency that `route` belongs to. */
  hasCallBeside(route: Measure, trial: RelatedTrial): boolean {
    const dependencyOf = (one: Measure): string => routeAt(this.siteOf(one).place).dependency;
    const calls = this.measures.filter((one) => one.source === "call" && one.isWrittenIn(trial));
    return calls.some((one) => dependencyOf(one) === dependencyOf(route));
  }

  /** The calls next to the trial's fault, with no commit in between. */
  callsBeside({ fault }: RelatedTrial): readonly Measure[] {
    return this.measures.filter((one) => one.source === "call" && this.siteOf(one).place === fault?.besideCall);
  }

  /** The absolute values of the numbers that the setup wrote, excluding ids. */
  get numbersOfSetup(): readonly number[] {
    const values = Object.entries(this.clean([])?.values ?? {});
    return values.flatMap(([name, value]) => (this.#standards.noise.has(name) ? [] : Math.abs(Number(value))));
  }

  /** Whether the measure behaves like a log, or like an inbox table of received messages. */
  mayBeLog(measure: Measure): boolean {
    if (measure.isCounted || measure.holdsState) return false;
    if (measure.kind !== "count") return measure.has("envelope");
    return measure.has("message-id") || measure.has("consumed") || (measure.has("late") && !measure.has("named"));
  }

  /** Whether another table, call, or query shows an effect of the group's messages. */
  hasOtherEffect(measure: Measure): boolean {
    const others = this.#elsewhere(measure).map((one) => one.rows ?? one);
    return others.some((rows) => !this.#isBareInbox(rows) && !this.#isWrittenByAnyEvent(rows));
  }

  /** Whether a scheduled run adds the same amount even if nothing is due. */
  isWrittenByAnyRun(measure: Measure): boolean {
    const idle = this.trials.find(({ kind }) => kind === "idle");
    const step = measure.steps.at(-1) ?? 0;
    const isTally = measure.kind === "count" || (measure.kind === "step" && !measure.hasAmount);
    return idle !== undefined && isTally && step !== 0 && measure.valueIn(idle) === step;
  }

  /** Why a measure is not an effect, or null if there is no such evidence. */
  #excuseOf(measure: Measure): string | null {
    const rows = measure.rows ?? measure;
    if (this.#isWrittenByAnyEvent(rows)) return "an event of an unknown type writes it too";
    if (this.isWrittenByAnyRun(rows)) return "a run with nothing due writes it too";
    if (this.#isBareInbox(rows) && this.hasOtherEffect(rows)) return "it holds only the id and the type of each event";
    if (measure.has("envelope") && this.measures.some((one) => one.isStateFrom(1)))
      return "it repeats the last event, and the state is compared";
    // Two tables that both look like a queue must not excuse each other. A row from the setup is not a job.
    const isLateWork = (one: Measure): boolean =>
      one.has("consumed") ? !this.measures.includes(one) : one.has("late");
    const isQueue = measure.has("consumed") && (this.kind !== "inOrder" || measure.grows);
    const isTaken = isQueue && this.#elsewhere(measure).some((one) => isLateWork(one.rows ?? one));
    return isTaken ? "later work takes its rows, and that work is compared" : null;
  }

  #isBareInbox(rows: Measure): boolean {
    return rows.has("message-id") && !rows.has("substance") && !rows.holdsState;
  }

  #isWrittenByAnyEvent(measure: Measure): boolean {
    return this.#ofAnyEvent.includes(this.siteOf(measure).name) && !measure.holdsState;
  }

  /**
   * Whether an event of an unknown type writes here. That proves nothing if the receiver ignores the type and does all
   * its work anyway.
   */
  #isWrittenByUnknownType(measure: Measure): boolean {
    const writers = this.trials.filter((trial) => trial.kind === "unknown-type" && measure.sizeIn(trial) > 0);
    const all = this.clean(this.members);
    // A single row for several events is the object's own data, because a log would have one row per event.
    if (measure.isCounted || (measure.kind === "count" && writers.length > 1 && all && measure.sizeIn(all) === 1))
      return false;
    const others = this.#elsewhere(measure).filter((one) => !one.isVarying && !one.has("envelope"));
    return writers.some((trial) => {
      const plain = this.clean(trial.sent) ?? all ?? trial;
      return this.#isBareInbox(measure) || others.some((one) => !one.isEqual(plain, trial));
    });
  }

  #elsewhere(measure: Measure): readonly Measure[] {
    return this.measures.filter((one) => this.siteOf(one).place !== this.siteOf(measure).place);
  }
}
