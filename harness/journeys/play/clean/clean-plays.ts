/** The clean plays of one route: its requests in turn, without a fault. They show what is right, and that a restore still works. */

import { setTimeout as sleep } from "node:timers/promises";
import { until } from "../../../environment/until.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import {
  differencesBetween,
  type StateChange,
  type StateDifference,
  siteOfDifference,
  type Varying,
} from "../../../model/run/state-changes.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import type { TrialTools } from "../../../runner/trials/trial.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { AGES_MS } from "../ending/ending.ts";
import { type FixedRequest, Play, type PlaySetting } from "../play.ts";
import { POLL_MS_MAX, QUIET_MS, type RestorableTarget, type RestoreOptions } from "../service/restorable-target.ts";
import type { Checkpoint } from "../state/checkpoint.ts";
import { takeSteps } from "../steps/play-steps.ts";
import { isSlight } from "./noise.ts";

/** On a busy machine, the work of a control may come this much later than usual. */
const LATE_MS = 500;
const LOOK_EVERY_MS = 15;
/** So many restarts for the plays of one route are slow if they take this long together. */
const SLOW = { restarts: 2, ms: 8_000 };

type Changes = readonly StateChange[];

export type Start = Pick<TrialPlan, "story" | "start">;

interface CleanPlayOptions extends Pick<RestoreOptions, "skipsIds"> {
  /** Each request waits for the jobs of the one before it. */
  readonly isPatient?: boolean;
  readonly agedMs?: number | undefined;
  /** It waits this long in real time, in which delayed jobs of the checkpoint become due. */
  readonly waitsMs?: number;
  /** It waits so that keys expire. */
  readonly outlastsKeys?: boolean;
}

interface Learning {
  readonly members?: readonly string[];
  readonly only?: (difference: StateDifference) => boolean;
}

export interface CleanPlay {
  readonly play: Play;
  readonly trial: RouteTrial;
  readonly points: readonly ObservedStep[];
}

export class CleanPlays implements PlaySetting {
  readonly target: RestorableTarget;
  readonly main: FixedRequest;
  /** By name, with the main one. */
  readonly requests = new Map<string, FixedRequest>();
  /** By story: the name of another state to begin at, such as "after POST /refunds". Undefined is the recorded one. */
  readonly checkpoints = new Map<string | undefined, Checkpoint>();
  readonly varyingFields = new Set<string>();
  tools: TrialTools;
  keptTimes: ReadonlySet<string> = new Set();
  replicas = 1;
  quietMs = QUIET_MS;
  restoring: RestoreOptions = {};
  isInstallerOrSignIn = false;
  lastControl: Play | undefined;
  /** Slower polls had no work in the recording, so only a patient play waits for them. */
  readonly #jobPeriodMs: number;
  readonly #played = new Map<string, CleanPlay>();
  readonly #onOtherReplica = new Set<CleanPlay>();
  readonly #cost = { restarts: 0, restartsMs: 0 };
  #hasTriedStart = false;

  constructor(tools: TrialTools, target: RestorableTarget, main: FixedRequest, checkpoint: Checkpoint) {
    this.tools = tools;
    this.target = target;
    this.main = main;
    this.#jobPeriodMs = Math.min(target.polls.jobPeriodMs, POLL_MS_MAX);
    this.requests.set(main.name, main);
    this.checkpoints.set(undefined, checkpoint);
  }

  get trials(): readonly RouteTrial[] {
    return [...this.#played.values()].map(({ trial }) => trial);
  }

  get restartCount(): number {
    return this.#cost.restarts;
  }

  get hasSlowRestarts(): boolean {
    const { restarts, restartsMs } = this.#cost;
    return restarts >= SLOW.restarts && restartsMs > SLOW.ms;
  }

  /** An installer or a sign-in is not worth slow restarts. */
  get isCostly(): boolean {
    return this.isInstallerOrSignIn && this.hasSlowRestarts;
  }

  /** What is not compared in any play of the main request. */
  get varying(): Varying {
    const { noise } = this.target;
    return { ...noise.ofRoute(this.main.route), ...noise.varying };
  }

  /** By route: what else is not compared in a play that has a request of that route. */
  get varyingWith(): Readonly<Record<string, Varying>> {
    const { noise } = this.target;
    const ofRoute = (route: string): Varying => ({ ...noise.ofRoute(route), ...noise.ofRoute(this.main.route, route) });
    return Object.fromEntries(this.#otherRoutesIn([...this.requests.keys()]).map((route) => [route, ofRoute(route)]));
  }

  /** For two plays of these members. */
  differences(actual: Changes, expected: Changes, members: readonly string[] = []): readonly StateDifference[] {
    const others = this.#otherRoutesIn(members).map((route) => this.varyingWith[route]);
    return differencesBetween(actual, expected, Object.assign(this.varying, ...others));
  }

  isEqual(one: Changes, other: Changes): boolean {
    return this.differences(one, other).length === 0;
  }

  requestOf(member: string): FixedRequest {
    const request = this.requests.get(member);
    if (request === undefined) throw new Error(`${this.main.name} has no member ${member}`);
    return request;
  }

  writes(place: string): boolean {
    return this.trials.some(({ end }) => !end.agedMs && end.changes.some((one) => one.place === place));
  }

  /** Restarts a process on the checkpoint, once for each route. False: nothing new was learned. */
  async learnStartWrites(): Promise<boolean> {
    if (this.#hasTriedStart) return false;
    this.#hasTriedStart = true;
    const { base } = await this.begin(sequenceTrial("clean", []));
    await this.target.restartSpare(true);
    return this.target.startWrites.learn(base, await this.target.checkpoint());
  }

  async begin(plan: TrialPlan, options: RestoreOptions = {}): Promise<Play> {
    const checkpoint = this.checkpoints.get(plan.story);
    if (checkpoint === undefined) throw new Error(`${this.main.name} has no checkpoint ${plan.story}`);
    const restoring = { ...this.restoring, ...options };
    // The memory of the service matters only to a request.
    if (plan.steps.length === 0) restoring.restarts = false;
    const from = performance.now();
    const base = await this.target.restore(checkpoint, restoring);
    if (restoring.restarts) {
      this.#cost.restarts += 1;
      this.#cost.restartsMs += performance.now() - from;
    }
    this.target.lastPlayed = this.main.name;
    return new Play(this, plan, base);
  }

  /** A rate limit in memory has counted the earlier plays, so a play that meets one runs again after a restart. */
  async send(plan: TrialPlan, work: (play: Play) => Promise<unknown>, options: RestoreOptions = {}): Promise<Play> {
    const play = await this.begin(plan, options);
    await work(play);
    return play.hasMetRateLimit && !options.restarts ? this.send(plan, work, { ...options, restarts: true }) : play;
  }

  /** Plays it only the first time. */
  async of(sequence: readonly string[], { story }: Start = {}, options: CleanPlayOptions = {}): Promise<CleanPlay> {
    const id = JSON.stringify([sequence, story, options]);
    const known = this.#played.get(id);
    if (known !== undefined) return known;
    const plan = sequenceTrial("clean", sequence, story === undefined ? {} : { story });
    const play = await this.send(plan, (one) => takeSteps(one, options.isPatient ? POLL_MS_MAX : 0), options);
    await this.lookBeforeJobs(play);
    if (options.waitsMs) await sleep(options.waitsMs, undefined, { signal: this.tools.stage.signal });
    await this.target.settle(this.quietMs, options.isPatient ? POLL_MS_MAX : this.#jobPeriodMs);
    if (options.outlastsKeys) play.end.hasOutlastedKeys = true;
    const { agedMs } = options;
    for (const ms of agedMs === undefined ? [] : new Set([Math.min(AGES_MS.lease, agedMs), agedMs])) {
      await play.ageTo(ms);
      await this.target.settle(this.quietMs, POLL_MS_MAX);
    }
    await play.look();
    return this.keep(play, this.target.gate.observed, id);
  }

  keep(play: Play, points: readonly ObservedStep[], id = JSON.stringify([[this.main.name], undefined, {}])): CleanPlay {
    if (play.end.beforeJobs && this.isEqual(play.end.beforeJobs, play.end.changes)) delete play.end.beforeJobs;
    const clean = { play, trial: play.record(), points: [...points] };
    this.#played.set(id, clean);
    return clean;
  }

  /** The end of the last play and its jobs becomes the checkpoint of a story. */
  async keepAs(story: string): Promise<Checkpoint> {
    await this.target.drain(this.quietMs);
    await this.target.settle(this.quietMs, POLL_MS_MAX);
    const checkpoint = await this.target.checkpoint();
    this.checkpoints.set(story, checkpoint);
    return checkpoint;
  }

  async lookBeforeJobs(play: Play): Promise<void> {
    // A queue may have no rows, and a state before its jobs would then equal one that has lost them.
    const isDone = await this.target.drain(this.quietMs);
    const changes = await play.look();
    if (isDone && this.target.gate.job.worker === undefined) play.end.beforeJobs = changes;
  }

  /** Does the main request still do what it did at first? */
  async control(options: RestoreOptions = {}, replica = 0): Promise<boolean> {
    const { changes, beforeJobs = changes } = (await this.of([this.main.name])).trial.end;
    const play = await this.send(
      sequenceTrial("clean", [this.main.name]),
      (one) => one.send([this.main.name], replica),
      options,
    );
    this.lastControl = play;
    await this.target.drain(this.quietMs);
    let isEqual = false;
    const isOver = async (): Promise<boolean> => {
      const isSettled = this.target.isSettled(this.quietMs + LATE_MS, POLL_MS_MAX);
      const actual = await play.look();
      isEqual = [changes, beforeJobs].some((expected) => this.isEqual(actual, expected));
      return isEqual || isSettled;
    };
    if (play.open.length > 0) return false;
    await until(isOver, 3 * (this.quietMs + POLL_MS_MAX), LOOK_EVERY_MS);
    if (isEqual) return true;
    const { noise } = this.target;
    const differences = () => this.differences(play.end.changes, changes);
    // The first two plays may have agreed by chance, on one connection, or within one minute.
    if (differences().every(isSlight)) this.learnNoise(play.end.changes, changes);
    // Another replica may only have a cold cache.
    if (replica > 0) return differences().length === 0;
    const isLastResort = this.target.isLastResort && options.restarts === true;
    const mayVary = (one: StateDifference) =>
      isLastResort || "laterBy" in one || noise.variesInAnyRoute(siteOfDifference(one));
    this.learnVarying(play.end.changes, changes, { only: mayVary });
    noise.noteTimers(differences());
    noise.leaveOut(differences(), changes, isLastResort);
    return differences().length === 0;
  }

  /** Learns the values in new rows that depend on the process, such as its port. That play explains no trial. */
  async learnFromOtherReplica(members: readonly string[], start: Start): Promise<void> {
    const clean = await this.of(members, start);
    if (this.replicas === 1 || members.length === 0 || this.#onOtherReplica.has(clean)) return;
    this.#onOtherReplica.add(clean);
    const play = await this.send(clean.play.trial.plan, async (one) => {
      for (const member of members) await one.send([member], 1).then(() => this.target.settle(this.quietMs));
    });
    await this.lookBeforeJobs(play);
    await this.target.settle(this.quietMs, this.#jobPeriodMs);
    if (play.open.length === clean.play.open.length)
      this.learnVarying(await play.look(), clean.trial.end.changes, { members, only: isSlight });
  }

  /** For two plays of the main request alone. It masks the columns and the expiring keys on which they disagree. */
  learnNoise(one: Changes, other: Changes): void {
    this.learnVarying(one, other);
    this.target.noise.leaveOutExpiring(this.main.route, this.differences(one, other), other);
  }

  /** Call it after a control. What changes from then on, at places that no request writes, is the work of timers. */
  async observeTimers(ms: number): Promise<void> {
    const { target } = this;
    const before = await target.checkpoint();
    await sleep(ms, undefined, { signal: this.tools.stage.signal });
    const changes = target.changes(before, await target.checkpoint()).filter((one) => target.noise.mayBeOfTimer(one));
    target.noise.noteTimers(differencesBetween(changes, [], {}));
  }

  /** What two equal plays of these members write differently is not compared. A state is never random. */
  learnVarying(one: Changes, other: Changes, { members = [], only = () => true }: Learning = {}): void {
    const others = this.#otherRoutesIn(members);
    const learned = (others.length > 0 ? others : [undefined]).map((to) =>
      this.target.noise.ofRoute(this.main.route, to),
    );
    for (const difference of this.differences(one, other, members).filter(only)) {
      const way = wayOfVarying(difference);
      if (way !== undefined) for (const varying of learned) varying[siteOfDifference(difference)] = way;
    }
  }

  #otherRoutesIn(members: readonly string[]): readonly string[] {
    const routes = new Set(members.map((member) => this.requestOf(member).route));
    return [...routes].filter((route) => route !== this.main.route);
  }
}

function wayOfVarying(difference: StateDifference): Varying[string] | undefined {
  if (difference.side !== "other" || difference.actual === null || difference.expected === null) return undefined;
  const { change, column, actual, expected, laterBy } = difference;
  if (laterBy !== undefined) return "time";
  if (/status|state/i.test(column) && !actual.startsWith("[")) return undefined;
  if (![actual, expected].includes(change.was?.[column] ?? "")) return "value";
  // An amount that only one play has moved is a difference in its work.
  return actual.startsWith("[") ? "write" : undefined;
}

/** How many writing calls the service made to its dependencies in a clean play. */
export function callCountOf({ points }: CleanPlay): number {
  return points.filter(({ at }) => at.kind === "call").length;
}
