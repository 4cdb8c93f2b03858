/**
 * Records the traces of journey trials. One trial runs at a time, so all steps until the next trial belong to it,
 * including those of jobs. Only a second play (the confirmation run) can fail, so steps of other plays are dropped to
 * bound the memory. `--against` also keeps those of one baseline of each route.
 */

import { grouped } from "../../core/grouped.ts";
import type { Event } from "../../model/run/event.ts";
import { type PlainStep, plainStepsOf } from "../../model/run/plain-steps.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { Trace, TracedStep } from "../../model/run/trace.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import type { Micros } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { usedDatabases } from "../databases/used-databases.ts";
import type { RunContext } from "../run-context.ts";
import { type Heard, HeardSteps } from "./heard.ts";
import { hasFound, namedSteps, STEPS_MAX, type TracedScenario } from "./kept-steps.ts";
import { listen, storesOf } from "./listen.ts";
import { PlayLines } from "./play-lines.ts";
import { withHandler, withSearchedLines } from "./searched-lines.ts";
import { withSoughtRow } from "./sought-rows.ts";
import { sqliteSteps } from "./sqlite-steps.ts";
import { withTimedLines } from "./timed-lines.ts";

/** Migration statements, which a service sends when it restarts after a kill. */
const MIGRATION = /^(create|alter|drop|do) /;
/**
 * How many equal polls a trace keeps. A poll may find the same rows repeatedly, and two show a job that was taken
 * twice.
 */
const EQUAL_POLLS_MAX = 3;
/** Used instead of a play's marker for the time before the first request. */
const IDLE_TIME = "idle";

interface HeardPlay {
  /** The play's sequence number in its environment. */
  readonly number: number;
  readonly heard: HeardSteps;
  readonly scenario: TracedScenario;
  readonly flights: Map<string, { readonly replica: number; readonly from: Micros; until: Micros }>;
}

export class TrialTraces implements Disposable {
  readonly #service: RunContext;
  readonly #stops: readonly (() => void)[];
  /** The descriptions of the trials that have been played. */
  readonly #played: Set<string>;
  /** The recorded plays, by marker. */
  readonly #plays = new Map<string, HeardPlay>();
  /** The traced baselines, by the name of their request. */
  readonly #baselines = new Map<string, HeardPlay>();
  readonly #polls = new Set<string>();
  readonly #idleNotes: Disposable | undefined;
  #isIdle = true;
  #marker = "";

  /** `confirmed` lists the trials that already ran in an earlier run, so their first execution here is traced. */
  constructor(service: RunContext, confirmed: readonly TrialPlan[] = []) {
    this.#service = service;
    this.#played = new Set(confirmed.map(({ words }) => words));
    const sink = new HeardSteps();
    sink.isWanted = () => this.#isIdle || this.#plays.has(this.#marker);
    sink.add = (heard) => {
      sink.bodies.clear();
      this.#add(heard);
    };
    this.#stops = [listen(service, sink), service.journal.listen((event) => this.#note(event))];
    // Only the line hook can see SQLite's polls.
    this.#idleNotes = this.#hasSqlite ? PlayLines.of(service)?.during(IDLE_TIME) : undefined;
  }

  /**
   * Call this method before the first request. Returns the polling statements: those that the idle service sent, plus
   * `known`.
   */
  endIdleTime(known: readonly string[] = []): readonly string[] {
    for (const text of known) this.#polls.add(text);
    this.#idleNotes?.[Symbol.dispose]();
    for (const heard of sqliteSteps(PlayLines.of(this.#service)?.sentIn(IDLE_TIME) ?? [], [])) this.#add(heard);
    this.#isIdle = false;
    for (const proxy of this.#service.running.storeProxies) proxy.stopLearning();
    return [...this.#polls];
  }

  /** Returns the group with a plan and a trace added to each confirmation run ("second play") of a trial. */
  addedTo(group: RouteGroup): RouteGroup {
    const { state, secrets, running } = this.#service;
    const trials = group.trials.map((trial): ConfirmedTrial => {
      const [given, play] = [state.trialPlans.get(trial.reference), this.#plays.get(trial.reference)];
      if (!trial.end.isSecondPlay || given === undefined) return trial;
      const text = JSON.stringify(given, (field, value) => (field === "name" ? redacted(value, secrets) : value));
      const trace = play && this.#traceOf(play, trial.end);
      const { unseen } = trace ?? storesOf(this.#service);
      const hasOneDatabase = usedDatabases(running).length + Number(this.#hasSqlite) === 1 && !unseen;
      return {
        ...trial,
        plan: JSON.parse(text) as TrialPlan,
        hasOneDatabase,
        ...(trace && { trace: withHandler(trace, group.facts.route, this.#service.target) }),
      };
    });
    const plainSteps = this.#plainStepsOf(group.name);
    return { ...group, trials, ...(plainSteps && { facts: { ...group.facts, plainSteps } }) };
  }

  [Symbol.dispose](): void {
    for (const stop of this.#stops) stop();
  }

  get #hasSqlite(): boolean {
    return storesOf(this.#service).unseen?.includes("SQLite") ?? false;
  }

  #plainStepsOf(request: string): readonly PlainStep[] | undefined {
    const play = this.#baselines.get(request);
    if (play === undefined) return undefined;
    const { steps, isCut, hasStatements } = this.#traceOf(play, { changes: [], responses: [] });
    const [flight] = play.flights.values();
    const isLate = ({ at, worker, replica }: TracedStep): boolean =>
      flight === undefined ||
      worker !== undefined ||
      at > flight.until ||
      flight.replica !== (replica ?? flight.replica);
    return isCut || !hasStatements ? undefined : plainStepsOf(steps, isLate);
  }

  #add(heard: Heard): void {
    const { step } = heard;
    if (this.#isIdle && step.type === "statement" && usesData(step)) this.#polls.add(step.text);
    const play = this.#plays.get(this.#marker);
    const { trialPlans, isUntraced } = this.#service.state;
    if (play?.number === trialPlans.size && !isUntraced) play.heard.add(heard);
  }

  #note(event: Event): void {
    if (event.type === "completed") {
      const flight = this.#plays.get(this.#marker)?.flights.get(event.attemptId);
      if (flight) flight.until = event.at;
    }
    // Ignore the requests of other environments, which write to the same journal.
    if (event.type !== "invoked" || !this.#service.state.trialPlans.has(event.attempt.reference)) return;
    const { attempt, at } = event;
    if (attempt.reference !== this.#marker) this.#begin(attempt.reference, at);
    const play = this.#plays.get(this.#marker);
    play?.scenario.senders.set(attempt.id, attempt);
    play?.flights.set(attempt.id, { replica: attempt.replica, from: at, until: Infinity });
  }

  #begin(marker: string, from: Micros): void {
    const { trialPlans } = this.#service.state;
    const plan = trialPlans.get(marker);
    this.#marker = marker;
    if (plan === undefined || (plan.kind === "clean" && plan.tracedRequest === undefined)) return;
    const scenario = { id: marker, from, senders: new Map() };
    const play = { number: trialPlans.size, heard: new HeardSteps(), scenario, flights: new Map() };
    if (plan.tracedRequest !== undefined || this.#played.has(plan.words)) this.#plays.set(marker, play);
    if (plan.tracedRequest === undefined) this.#played.add(plan.words);
    else this.#baselines.set(plan.tracedRequest, play);
  }

  #traceOf({ heard, scenario, flights }: HeardPlay, { heldUntil = 0, changes }: ConfirmedTrial["end"]): Trace {
    const isInFlight = ({ at, replica, worker }: TracedStep): boolean =>
      worker === undefined &&
      [...flights.values()].some(
        (one) => one.replica === (replica ?? one.replica) && one.from <= at && at <= one.until,
      );
    const isPoll = (step: TracedStep): boolean => step.type === "statement" && this.#polls.has(step.text);
    const sent = PlayLines.of(this.#service)?.sentIn(scenario.id) ?? [];
    const ofSqlite = this.#hasSqlite ? sqliteSteps(sent, heard.all) : [];
    const whole = new HeardSteps();
    for (const one of [...withTimedLines(heard.all, sent), ...ofSqlite]) whole.add(withSoughtRow(one, changes));
    const all = namedSteps(whole, [scenario]).filter((step) => !MIGRATION.test(textOf(step)));
    const counts = new Map<string, number>();
    const isTelling = (unit: readonly [TracedStep, ...TracedStep[]]): boolean => {
      if (unit.some((step) => step.type !== "statement" || step.hasFailed)) return true;
      if (isInFlight(unit[0]) && !unit.some(isPoll)) return true;
      const name = unit.map(textOf).join();
      if (!unit.some((step) => usesData(step) && (!isPoll(step) || hasFound(step)))) return false;
      counts.set(name, (counts.get(name) ?? 0) + 1);
      const hasWritten = unit.some((step) => step.type === "statement" && step.writes.length > 0 && hasFound(step));
      return hasWritten || (counts.get(name) ?? 0) <= EQUAL_POLLS_MAX;
    };
    const units = [...grouped(all, (step) => (step.type === "call" ? step : step.transaction)).values()];
    const kept = new Set(units.filter(isTelling).flat());
    // While the first request is held, any step of the shared process must come from the second request.
    const [[, first] = [], [rival = "", second] = []] = flights;
    const isOfRival = (step: TracedStep): boolean =>
      isInFlight(step) &&
      second !== undefined &&
      second.replica === first?.replica &&
      second.from <= step.at &&
      step.at < Math.min(heldUntil, second.until);
    const ofRival = new Set(units.filter((unit) => isOfRival(unit[0]) && !unit.some(isPoll)).flat());
    const steps = all
      .filter((step) => kept.has(step))
      .map((step) => (ofRival.has(step) ? { ...step, names: [rival] } : step))
      .map((step) => (isPoll(step) ? { ...step, isBackground: true as const } : step));
    const isCut = heard.isCut || whole.isCut || steps.length > STEPS_MAX;
    const stores = storesOf(this.#service, ofSqlite.length > 0);
    const isOfSqlite = ofSqlite.length > 0 && Object.keys(this.#service.running.databases).length === 0;
    return {
      steps: withSearchedLines(steps.slice(0, STEPS_MAX), this.#service.target),
      isCut,
      isAlone: true,
      ...stores,
      ...(isOfSqlite && { isOfSqlite }),
      logs: [],
    };
  }
}

function usesData(step: TracedStep): boolean {
  return step.type === "statement" && step.reads.length + step.writes.length > 0;
}

function textOf(step: TracedStep): string {
  return step.type === "statement" ? step.text : "";
}
