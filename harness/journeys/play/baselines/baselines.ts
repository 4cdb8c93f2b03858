/**
 * The baselines of one route: its requests, sent one after another without a fault. Messages call them "clean plays".
 * Trials are compared with these results.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import type { HandlerPoint, TrialPlan } from "../../../model/run/trial-plan.ts";
import { type ObservedStep, sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { AGES_MS } from "../ending/ending.ts";
import type { Play } from "../play.ts";
import type { Plays, StartSetting } from "../plays.ts";
import type { RestoreOptions } from "../service/stored-state.ts";
import { sendBeforeJob } from "../steps/delayed-job.ts";
import { takeSteps } from "../steps/play-steps.ts";
import type { Comparison } from "./comparison.ts";
import { isSlight } from "./noise.ts";
import { SharedBaselines } from "./shared-baselines.ts";

export type Start = Pick<TrialPlan, "story" | "start">;

interface BaselineOptions extends Pick<RestoreOptions, "skipsIds"> {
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

export interface Baseline {
  /** The time from the restore to the end of all waits. */
  readonly tookMs: number;
  readonly play: Play;
  readonly trial: RouteTrial;
  readonly points: readonly ObservedStep[];
}

export interface BaselineSetting extends StartSetting {
  readonly plays: Plays;
  readonly comparison: Comparison;
}

export class Baselines {
  /** Pauses polls in a baseline until its last response. Otherwise a job could race with a request by chance. */
  delaysPolls = false;
  /** The longest polling interval to wait for by default. Slower polls found no work during the recording. */
  #jobPeriodMs: number;
  readonly #played = new Map<string, Baseline>();
  #shared = new SharedBaselines<Baseline>();
  readonly #onOtherReplica = new Set<Baseline>();
  readonly #setting: BaselineSetting;

  constructor(setting: BaselineSetting) {
    this.#setting = setting;
    this.#jobPeriodMs = setting.target.polls.jobPeriodMs;
  }

  /** Copies the baselines of the same request from the environment that this one was cloned from. */
  takeOver(theirs: Baselines): void {
    const { name } = this.#setting;
    this.#jobPeriodMs = Math.max(this.#jobPeriodMs, theirs.#jobPeriodMs);
    this.#shared = theirs.#shared;
    // The judge expects these three in each record, in this order.
    for (const sequence of [[name], [], [name, name]]) {
      const clean = theirs.#played.get(idOf(sequence));
      if (clean) this.#played.set(idOf(sequence), clean);
    }
  }

  get trials(): readonly RouteTrial[] {
    return [...this.#played.values()].map(({ trial }) => trial);
  }

  /** Whether a baseline run of this route writes to the table. */
  writes(place: string): boolean {
    return this.trials.some(({ end }) => !end.agedMs && end.changes.some((one) => one.place === place));
  }

  /** Returns the baseline for a sequence of requests. The sequence runs once, and the result is cached. */
  async of(sequence: readonly string[], start: Start = {}, options: BaselineOptions = {}): Promise<Baseline> {
    const { breaches, plays, requests } = this.#setting;
    const { story } = start;
    breaches.noteOrigin(start);
    const id = idOf(sequence, story, options);
    const known = this.#played.get(id);
    if (known !== undefined) return known;
    // Options are used after a trial looks wrong. Run those baselines here, so a failure never rests only on copies.
    if (Object.keys(options).length > 0) return this.#play(sequence, story, options);
    const premises = {
      id: JSON.stringify([id, plays.restoring, this.delaysPolls]),
      checkpoint: plays.checkpointOf(story),
      requests: sequence.map((member) => requests.named(member)),
    };
    const theirs = this.#shared.find(premises);
    if (theirs === undefined) return this.#shared.add(premises, await this.#play(sequence, story, options));
    this.#played.set(id, theirs);
    breaches.note(theirs.play);
    return theirs;
  }

  async #play(
    sequence: readonly string[],
    initialState: string | undefined,
    options: BaselineOptions,
  ): Promise<Baseline> {
    const { plays, service, target, learnt } = this.#setting;
    const plan = sequenceTrial("clean", sequence, initialState === undefined ? {} : { story: initialState });
    const { delaysJobAt, isPatient } = options;
    const isDelayed = delaysJobAt !== undefined || (this.delaysPolls && !isPatient && new Set(sequence).size > 1);
    const work = (one: Play) => {
      // A confirmation run waits in real time, so the baseline that it is compared with must do so too.
      target.gate.keepsRealTime = isPatient === true;
      return isDelayed
        ? sendBeforeJob(one, sequence, { at: delaysJobAt })
        : takeSteps(one, isPatient ? POLL_MS_MAX : 0);
    };
    const play = await plays.send(plan, work, options);
    await plays.lookBeforeJobs(play);
    await target.scheduled.finish();
    if (options.waitsMs) await sleep(options.waitsMs, undefined, { signal: service.signal });
    await target.waits.settle(learnt.quietMs, options.isPatient ? POLL_MS_MAX : this.#jobPeriodMs);
    if (options.outlastsKeys) play.end.hasOutlastedKeys = true;
    const { agedMs } = options;
    for (const ms of agedMs === undefined ? [] : new Set([Math.min(AGES_MS.lease, agedMs), agedMs])) {
      await play.ageTo(ms);
      await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    }
    await play.look();
    return this.keep(play, target.gate.observed, idOf(sequence, initialState, options));
  }

  /** Drops baselines that have turned out to be wrong. */
  forget(isWrong: (trial: RouteTrial) => boolean): void {
    for (const [id, { trial }] of this.#played) if (isWrong(trial)) this.#played.delete(id);
    this.#shared.forget(isWrong);
  }

  keep(play: Play, points: readonly ObservedStep[], id = idOf([this.#setting.name])): Baseline {
    const { comparison, breaches } = this.#setting;
    if (play.end.beforeJobs && comparison.isEqual(play.end.beforeJobs, play.end.changes)) delete play.end.beforeJobs;
    const clean = { play, trial: play.record(), points: [...points], tookMs: Date.now() - play.base.atMs };
    this.#played.set(id, clean);
    breaches.note(play);
    return clean;
  }

  /**
   * Runs the requests on the second replica to learn which inserted values depend on the process, such as its port.
   * The result is not kept as a baseline.
   */
  async learnFromOtherReplica(members: readonly string[], start: Start): Promise<void> {
    const { learnt, plays, target, comparison } = this.#setting;
    const clean = await this.of(members, start);
    if (learnt.replicas === 1 || members.length === 0 || this.#onOtherReplica.has(clean)) return;
    this.#onOtherReplica.add(clean);
    const play = await plays.send(clean.play.trial.plan, async (one) => {
      if (this.delaysPolls) return sendBeforeJob(one, members, { replica: 1 });
      for (const member of members) await one.send([member], 1).then(() => target.waits.settle(learnt.quietMs));
    });
    await plays.lookBeforeJobs(play);
    await target.waits.settle(learnt.quietMs, this.#jobPeriodMs);
    if (play.open.length === clean.play.open.length)
      comparison.learnVarying(await play.look(), clean.trial.end.changes, { members, only: isSlight });
  }
}

function idOf(sequence: readonly string[], initialState?: string, options: BaselineOptions = {}): string {
  return JSON.stringify([sequence, initialState, options]);
}

/** How many writing calls the service made to its dependencies in a baseline run. */
export function callCountOf({ points }: Baseline): number {
  return points.filter(({ at }) => at.kind === "call").length;
}
