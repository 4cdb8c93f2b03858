/**
 * The baselines ("clean plays") of one route: its requests, sent one after another without a fault.
 * Trials are compared with these results.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { BatchEnd, ItemWork } from "../../../model/run/batch.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import {
  differencesBetween,
  type StateChange,
  type StateDifference,
  siteOfDifference,
  type Varying,
} from "../../../model/run/state-changes.ts";
import type { HandlerPoint, TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import { until } from "../../../service/until.ts";
import type { JourneyContext } from "../../journey-context.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { AGES_MS } from "../ending/ending.ts";
import { type FixedRequest, Play, type PlaySetting } from "../play.ts";
import { ResultFields } from "../responses/result-fields.ts";
import type { RestorableTarget } from "../service/restorable-target.ts";
import type { RestoreOptions } from "../service/stored-state.ts";
import { QUIET_MS } from "../service/waits.ts";
import type { Checkpoint } from "../state/checkpoint.ts";
import { PlayRules } from "../state/play-rules.ts";
import { sendBeforeJob } from "../steps/delayed-job.ts";
import { takeSteps } from "../steps/play-steps.ts";
import type { UnseenWrite } from "./blind-spots.ts";
import { CleanBreaches } from "./clean-breaches.ts";
import { learnDoubledCalls } from "./doubled-calls.ts";
import { isSlight, shardedCountersIn } from "./noise.ts";
import { SharedBaselines } from "./shared-baselines.ts";

/** The extra time that a control run gets to finish its work on a busy machine. */
const LATE_MS = 500;
const LOOK_EVERY_MS = 15;
/** A route's restarts count as slow once they reach both this number and this total time. */
const SLOW = { restarts: 2, ms: 8_000 };

type Changes = readonly StateChange[];

export type Start = Pick<TrialPlan, "story" | "start">;

interface CleanPlayOptions extends Pick<RestoreOptions, "skipsIds"> {
  /** Whether each request waits for the background jobs of the previous one. */
  readonly isPatient?: boolean;
  /** The first step of the job of the first request. That job waits until all requests have ended. */
  readonly delaysJobAt?: HandlerPoint;
  readonly agedMs?: number | undefined;
  /** A real wait after the requests, during which delayed jobs from the checkpoint become due. */
  readonly waitsMs?: number;
  /** Whether the purpose of the wait is to let Redis keys expire. */
  readonly outlastsKeys?: boolean;
}

interface Learning {
  readonly members?: readonly string[];
  readonly only?: (difference: StateDifference) => boolean;
}

export interface CleanPlay {
  /** The time from the restore to the end of all waits. */
  readonly tookMs: number;
  readonly play: Play;
  readonly trial: RouteTrial;
  readonly points: readonly ObservedStep[];
}

export class CleanPlays implements PlaySetting {
  readonly target: RestorableTarget;
  readonly main: FixedRequest;
  /** All requests that this route's trials can send, by name, including the request under test. */
  readonly requests = new Map<string, FixedRequest>();
  /**
   * The starting states by name, such as "after POST /refunds".
   * The key `undefined` has the state before the recorded request.
   */
  readonly checkpoints = new Map<string | undefined, Checkpoint>();
  readonly varyingFields: Set<string>;
  readonly results: ResultFields;
  readonly breaches = new CleanBreaches();
  service: JourneyContext;
  keptTimes: ReadonlySet<string> = new Set();
  advance: PlaySetting["advance"];
  replicas = 1;
  quietMs = QUIET_MS;
  restoring: RestoreOptions = {};
  isInstallerOrSignIn = false;
  /** Keeps polls out of a baseline until its last response. A job that met a request by chance would put their race into it. */
  delaysPolls = false;
  /** The writes of the request or its job that bypass the store proxies. */
  unseenWrites: readonly UnseenWrite[] = [];
  /**
   * True if the route has a background job, but we cannot tell which replica runs it, because the replicas connect
   * through the same database proxy.
   */
  hasUnknownWorker = false;
  hasQuota = false;
  lastControl: Play | undefined;
  latest: Play | undefined;
  /** Set once an experiment has shown that the request is a batch. */
  itemWork: ItemWork | undefined;
  /** The longest polling interval to wait for by default. Slower polls found no work during the recording. */
  readonly #jobPeriodMs: number;
  readonly #played = new Map<string, CleanPlay>();
  readonly #shared: SharedBaselines<CleanPlay>;
  readonly #onOtherReplica = new Set<CleanPlay>();
  readonly #cost = { restarts: 0, restartsMs: 0 };
  #hasTriedStart = false;

  /** `theirs` are the baselines of the same request in the environment that this one is a clone of. */
  constructor(
    service: JourneyContext,
    target: RestorableTarget,
    main: FixedRequest,
    checkpoint: Checkpoint,
    theirs?: CleanPlays,
  ) {
    this.service = service;
    this.target = target;
    this.main = main;
    this.#jobPeriodMs = Math.max(target.polls.jobPeriodMs, theirs ? theirs.#jobPeriodMs : 0);
    this.#shared = theirs ? theirs.#shared : new SharedBaselines();
    this.varyingFields = theirs?.varyingFields ?? new Set();
    this.results = theirs?.results ?? new ResultFields();
    this.requests.set(main.name, main);
    this.checkpoints.set(undefined, checkpoint);
  }

  /** Makes these baselines those of a cloned environment too. A control must agree there before any trial. */
  clonedTo(service: JourneyContext, target: RestorableTarget): CleanPlays {
    const clone = new CleanPlays(service, target, this.main, this.#checkpointOf(undefined), this);
    const { keptTimes, replicas, quietMs, restoring, isInstallerOrSignIn } = this;
    const { name } = this.main;
    Object.assign(clone, { keptTimes, replicas, quietMs, restoring, isInstallerOrSignIn });
    clone.requests.set(name, this.requestOf(name));
    // The judge expects these three in each record, in this order.
    for (const sequence of [[name], [], [name, name]]) {
      const clean = this.#played.get(idOf(sequence));
      if (clean) clone.#played.set(idOf(sequence), clean);
    }
    return clone;
  }

  get trials(): readonly RouteTrial[] {
    return [...this.#played.values()].map(({ trial }) => trial);
  }

  /** Whether the service forgets its objects in each play, so that a later checkpoint is not the whole later state. */
  get losesMemory(): boolean {
    return this.restoring.restarts === true || this.restoring.aliases === "objects";
  }

  get restartCount(): number {
    return this.#cost.restarts;
  }

  get hasSlowRestarts(): boolean {
    const { restarts, restartsMs } = this.#cost;
    return restarts >= SLOW.restarts && restartsMs > SLOW.ms;
  }

  /** Whether the route is an installer or a sign-in that needs slow restarts, which it is not worth. */
  get isCostly(): boolean {
    return this.isInstallerOrSignIn && this.hasSlowRestarts;
  }

  /** The tables and columns that are ignored in every comparison for this route. */
  get varying(): Varying {
    const { noise } = this.target;
    return { ...noise.ofRoute(this.main.route), ...noise.varying };
  }

  /** For each other route: the extra tables and columns to ignore when a trial also sends a request to that route. */
  get varyingWith(): Readonly<Record<string, Varying>> {
    const { noise } = this.target;
    const ofRoute = (route: string): Varying => ({ ...noise.ofRoute(route), ...noise.ofRoute(this.main.route, route) });
    return Object.fromEntries(this.#otherRoutesIn([...this.requests.keys()]).map((route) => [route, ofRoute(route)]));
  }

  /** Compares the changes of two runs of the requests `members`, and ignores nondeterministic values. */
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

  cleanMsOf(member: string): number {
    const { tookMs = 0, isHanging = false } = this.lastControl ?? {};
    return Math.max(this.requestOf(member).tookMs, isHanging ? 0 : tookMs);
  }

  writes(place: string): boolean {
    return this.trials.some(({ end }) => !end.agedMs && end.changes.some((one) => one.place === place));
  }

  /** Restarts a process, once per route, to learn what it writes at startup. Returns false if nothing new was learned. */
  async learnStartWrites(): Promise<boolean> {
    if (this.#hasTriedStart) return false;
    this.#hasTriedStart = true;
    const play = await this.begin(sequenceTrial("clean", []));
    // If this route is a timed job, run the job before the restart, so that it has no work left.
    // The job may also run at startup, and its writes would then be mistaken for writes that every startup makes.
    if (this.main.job)
      await play.send([this.main.name], 0).then(() => this.target.waits.settle(this.quietMs, POLL_MS_MAX));
    const base = this.main.job ? await this.target.state.checkpoint() : play.base;
    await this.target.restarts.spare(true);
    return this.target.restarts.startWrites.learn(base, await this.target.state.checkpoint());
  }

  async begin(plan: TrialPlan, options: RestoreOptions = {}): Promise<Play> {
    const checkpoint = this.#checkpointOf(plan.story);
    const restoring = { ...this.restoring, ...options };
    // A restart only clears in-memory state, which does not matter when no request is sent.
    if (plan.steps.length === 0) restoring.restarts = false;
    const from = performance.now();
    const base = await this.target.state.restore(checkpoint, restoring);
    if (restoring.restarts) {
      this.#cost.restarts += 1;
      this.#cost.restartsMs += performance.now() - from;
    }
    this.target.lastPlayed = this.main.name;
    const play = new Play(this, plan, base, await this.#rulesFor(plan, base));
    this.latest = play;
    if (plan.batch && this.itemWork)
      Object.assign(play.end, { batch: { ...this.itemWork, trial: plan.batch } } satisfies Partial<BatchEnd>);
    return play;
  }

  #checkpointOf(story: string | undefined): Checkpoint {
    const checkpoint = this.checkpoints.get(story);
    if (checkpoint === undefined) throw new Error(`${this.main.name} has no checkpoint ${story}`);
    return checkpoint;
  }

  /** The `rules` that one of these requests is known to break by itself. */
  rulesBrokenBy(members: readonly string[]): readonly string[] {
    return members.flatMap((name) => this.target.noise.brokenRules.get(this.requests.get(name)?.route ?? "") ?? []);
  }

  /** Whether the plan only checks the `rules` after the recorded request. */
  isPlainRuleCheck({ isOfRules, story, steps }: TrialPlan): boolean {
    return isOfRules === true && story === undefined && String(steps.flatMap(membersIn)) === this.main.name;
  }

  async #rulesFor(plan: TrialPlan, base: Checkpoint): Promise<PlayRules | undefined> {
    // Without its webhook, the work of a request has not ended.
    const rules = plan.bound?.kind === "lostWebhook" ? undefined : await PlayRules.from(this.service, base);
    if (rules === undefined) return undefined;
    this.breaches.noteOrigin(plan);
    for (const rule of rules.brokenAtStart) this.breaches.unchecked.add(rule);
    if (!this.isPlainRuleCheck(plan)) rules.excuse(this.rulesBrokenBy(plan.steps.flatMap(membersIn)));
    return rules;
  }

  /** Notes the `rules` that a clean play had broken at its latest look. */
  #noteBreaches(play: Play): void {
    if (play.rules === undefined) return;
    const { sent, story } = play.record();
    // The trial of the plain repeat sends this sequence anyway.
    if (this.main.onceBy && story === undefined && String(sent) === String([this.main.name, this.main.name])) return;
    this.breaches.note({ sequence: sent, story, rules: play.rules.broken.map(({ rule }) => rule) });
  }

  /**
   * Restores the checkpoint and runs `work`.
   * After a 429 it retries once with a restart, which resets an in-memory rate limit.
   */
  async send(plan: TrialPlan, work: (play: Play) => Promise<unknown>, options: RestoreOptions = {}): Promise<Play> {
    const play = await this.begin(plan, options);
    await work(play);
    if (options.restarts && play.hasMetRateLimit && this.target.state.isEdited) this.hasQuota = true;
    return play.hasMetRateLimit && !options.restarts ? this.send(plan, work, { ...options, restarts: true }) : play;
  }

  /** Returns the baseline for a sequence of requests. The sequence runs once, and the result is cached. */
  async of(sequence: readonly string[], start: Start = {}, options: CleanPlayOptions = {}): Promise<CleanPlay> {
    const { story } = start;
    this.breaches.noteOrigin(start);
    const id = idOf(sequence, story, options);
    const known = this.#played.get(id);
    if (known !== undefined) return known;
    // Baselines with options follow a trial that looks wrong. So no failure rests on those of another environment alone.
    if (Object.keys(options).length > 0) return this.#play(sequence, story, options);
    const premises = {
      id: JSON.stringify([id, this.restoring, this.delaysPolls]),
      checkpoint: this.#checkpointOf(story),
      requests: sequence.map((member) => this.requestOf(member)),
    };
    const theirs = this.#shared.find(premises);
    if (theirs === undefined) return this.#shared.add(premises, await this.#play(sequence, story, options));
    this.#played.set(id, theirs);
    this.#noteBreaches(theirs.play);
    return theirs;
  }

  async #play(sequence: readonly string[], story: string | undefined, options: CleanPlayOptions): Promise<CleanPlay> {
    const plan = sequenceTrial("clean", sequence, story === undefined ? {} : { story });
    const { delaysJobAt, isPatient } = options;
    const isDelayed = delaysJobAt !== undefined || (this.delaysPolls && !isPatient && new Set(sequence).size > 1);
    const work = (one: Play) =>
      isDelayed ? sendBeforeJob(one, sequence, { at: delaysJobAt }) : takeSteps(one, isPatient ? POLL_MS_MAX : 0);
    const play = await this.send(plan, work, options);
    await this.lookBeforeJobs(play);
    if (options.waitsMs) await sleep(options.waitsMs, undefined, { signal: this.service.signal });
    await this.target.waits.settle(this.quietMs, options.isPatient ? POLL_MS_MAX : this.#jobPeriodMs);
    if (options.outlastsKeys) play.end.hasOutlastedKeys = true;
    const { agedMs } = options;
    for (const ms of agedMs === undefined ? [] : new Set([Math.min(AGES_MS.lease, agedMs), agedMs])) {
      await play.ageTo(ms);
      await this.target.waits.settle(this.quietMs, POLL_MS_MAX);
    }
    await play.look();
    return this.keep(play, this.target.gate.observed, idOf(sequence, story, options));
  }

  /** Drops baselines that have turned out to be wrong. */
  forget(isWrong: (trial: RouteTrial) => boolean): void {
    for (const [id, { trial }] of this.#played) if (isWrong(trial)) this.#played.delete(id);
    this.#shared.forget(isWrong);
  }

  keep(play: Play, points: readonly ObservedStep[], id = idOf([this.main.name])): CleanPlay {
    if (play.end.beforeJobs && this.isEqual(play.end.beforeJobs, play.end.changes)) delete play.end.beforeJobs;
    const clean = { play, trial: play.record(), points: [...points], tookMs: Date.now() - play.base.atMs };
    this.#played.set(id, clean);
    this.#noteBreaches(play);
    return clean;
  }

  /** Waits for background jobs, and saves the current state as a starting point with the name `story`. */
  async keepAs(story: string): Promise<Checkpoint> {
    await this.target.waits.drain(this.quietMs);
    await this.target.waits.settle(this.quietMs, POLL_MS_MAX);
    const checkpoint = await this.target.state.checkpoint();
    this.checkpoints.set(story, checkpoint);
    return checkpoint;
  }

  async lookBeforeJobs(play: Play): Promise<void> {
    // Drain the queues first. Queued jobs may not show as rows, so pending jobs would look the same as lost jobs.
    const isDone = await this.target.waits.drain(this.quietMs);
    const changes = await play.look();
    if (isDone && this.target.gate.job.worker === undefined) play.end.beforeJobs = changes;
  }

  /** Sends the request under test again without a fault, and returns whether the result still matches its baseline. */
  async control(options: RestoreOptions = {}, replica = 0): Promise<boolean> {
    const { changes, beforeJobs = changes } = (await this.of([this.main.name])).trial.end;
    const play = await this.send(
      sequenceTrial("clean", [this.main.name]),
      (one) => one.send([this.main.name], replica),
      options,
    );
    this.lastControl = play;
    await this.target.waits.drain(this.quietMs);
    let isEqual = false;
    const isOver = async (): Promise<boolean> => {
      const isSettled = this.target.waits.isSettled(this.quietMs + LATE_MS, POLL_MS_MAX);
      const actual = await play.look();
      isEqual = [changes, beforeJobs].some((expected) => this.isEqual(actual, expected));
      return isEqual || isSettled;
    };
    if (play.open.length > 0) return false;
    await until(isOver, 3 * (this.quietMs + POLL_MS_MAX), LOOK_EVERY_MS);
    if (isEqual) return true;
    const { noise } = this.target;
    const differences = () => this.differences(play.end.changes, changes);
    this.learnCounters(play.end.changes, changes);
    await learnDoubledCalls(this, play.end.changes, changes, true);
    // A varying value may have matched by chance in the first two runs, as a connection id or the current minute can.
    if (differences().every(isSlight)) this.learnNoise(play.end.changes, changes);
    // Ignore no further differences for another replica, which may differ only because its cache is cold.
    if (replica > 0) return differences().length === 0;
    const isLastResort = this.target.isLastResort && options.restarts === true;
    const mayVary = (one: StateDifference) =>
      isLastResort || "laterBy" in one || noise.variesInAnyRoute(siteOfDifference(one));
    this.learnVarying(play.end.changes, changes, { only: mayVary });
    noise.noteTimers(differences());
    noise.leaveOut(differences(), changes, isLastResort);
    return differences().length === 0;
  }

  /**
   * Runs the requests on the second replica to learn which inserted values depend on the process, such as its port.
   * The result is not kept as a baseline.
   */
  async learnFromOtherReplica(members: readonly string[], start: Start): Promise<void> {
    const clean = await this.of(members, start);
    if (this.replicas === 1 || members.length === 0 || this.#onOtherReplica.has(clean)) return;
    this.#onOtherReplica.add(clean);
    const play = await this.send(clean.play.trial.plan, async (one) => {
      if (this.delaysPolls) return sendBeforeJob(one, members, { replica: 1 });
      for (const member of members) await one.send([member], 1).then(() => this.target.waits.settle(this.quietMs));
    });
    await this.lookBeforeJobs(play);
    await this.target.waits.settle(this.quietMs, this.#jobPeriodMs);
    if (play.open.length === clean.play.open.length)
      this.learnVarying(await play.look(), clean.trial.end.changes, { members, only: isSlight });
  }

  /** Compares two runs of the request under test, and from now on ignores the columns and expiring keys in which they differ. */
  learnNoise(one: Changes, other: Changes): void {
    this.learnVarying(one, other);
    this.target.noise.leaveOutExpiring(this.main.route, this.differences(one, other), other);
  }

  /** Compares two runs of the request under test only to find sharded counters. */
  learnCounters(one: Changes, other: Changes): void {
    this.learnVarying(one, other, { only: () => false });
  }

  /** Watches the idle service after a control run. Changes to tables that no request writes are attributed to timers. */
  async observeTimers(ms: number): Promise<void> {
    const { target } = this;
    const before = await target.state.checkpoint();
    await sleep(ms, undefined, { signal: this.service.signal });
    const changes = target.state
      .changes(before, await target.state.checkpoint())
      .filter((one) => target.noise.mayBeOfTimer(one));
    target.noise.noteTimers(differencesBetween(changes, [], {}));
  }

  /** Marks the columns that differ between two identical runs as nondeterministic. A readable status column is never marked. */
  learnVarying(one: Changes, other: Changes, { members = [], only = () => true }: Learning = {}): void {
    const others = this.#otherRoutesIn(members);
    const learned = (others.length > 0 ? others : [undefined]).map((to) =>
      this.target.noise.ofRoute(this.main.route, to),
    );
    for (const place of shardedCountersIn(one, other)) for (const varying of learned) varying[place] ??= "row";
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

function idOf(sequence: readonly string[], story?: string, options: CleanPlayOptions = {}): string {
  return JSON.stringify([sequence, story, options]);
}

function wayOfVarying(difference: StateDifference): Varying[string] | undefined {
  if (difference.side !== "other" || difference.actual === null || difference.expected === null) return undefined;
  const { change, column, actual, expected, laterBy } = difference;
  if (laterBy !== undefined) return "time";
  if (/status|state/i.test(column) && !actual.startsWith("[")) return undefined;
  if (![actual, expected].includes(change.was?.[column] ?? "")) return "value";
  // An amount that only one run has changed is a real difference, so only hashed text may be ignored here.
  return actual.startsWith("[") ? "write" : undefined;
}

/** How many writing calls the service made to its dependencies in a baseline run. */
export function callCountOf({ points }: CleanPlay): number {
  return points.filter(({ at }) => at.kind === "call").length;
}
