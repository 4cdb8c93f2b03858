/** Begins each play of one route from its checkpoint, and counts the restarts that this costs. */

import type { BatchEnd } from "../../model/run/batch.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { POLL_MS_MAX } from "./background/polls.ts";
import type { BaselineBreaches } from "./baselines/baseline-breaches.ts";
import { Play, type PlaySetting } from "./play.ts";
import type { RestoreOptions } from "./service/stored-state.ts";
import type { Checkpoint } from "./state/checkpoint.ts";

/** A route's restarts count as slow once they reach both this number and this total time. */
const SLOW = { restarts: 2, ms: 8_000 };

export interface StartSetting extends PlaySetting {
  /**
   * The starting states by name, such as "after POST /refunds".
   * The key `undefined` has the state before the recorded request.
   */
  readonly checkpoints: Map<string | undefined, Checkpoint>;
  readonly breaches: BaselineBreaches;
}

export class Plays {
  restoring: RestoreOptions = {};
  isInstallerOrSignIn = false;
  latest: Play | undefined;
  restartCount = 0;
  #restartsMs = 0;
  readonly #setting: StartSetting;

  constructor(setting: StartSetting) {
    this.#setting = setting;
  }

  /** Whether each play discards the service's in-memory objects. A later checkpoint then lacks part of the state. */
  get losesMemory(): boolean {
    return this.restoring.restarts === true || this.restoring.aliases === "objects";
  }

  get hasSlowRestarts(): boolean {
    return this.restartCount >= SLOW.restarts && this.#restartsMs > SLOW.ms;
  }

  /** Whether the route is an installer or a sign-in that needs slow restarts. Such a route is not worth that time. */
  get isCostly(): boolean {
    return this.isInstallerOrSignIn && this.hasSlowRestarts;
  }

  async begin(plan: TrialPlan, options: RestoreOptions = {}): Promise<Play> {
    const { target, name, breaches, learnt, baselines } = this.#setting;
    const checkpoint = this.checkpointOf(plan.story);
    const restoring = { ...this.restoring, ...options };
    // A restart only clears in-memory state, which does not matter when no request is sent.
    if (plan.steps.length === 0) restoring.restarts = false;
    await target.scheduled.begin(baselines.trials.length === 0);
    const from = performance.now();
    const base = await target.state.restore(checkpoint, restoring);
    if (restoring.restarts) {
      this.restartCount += 1;
      this.#restartsMs += performance.now() - from;
    }
    target.lastPlayed = name;
    const play = new Play(this.#setting, plan, base, await breaches.rulesFor(plan, base));
    this.latest = play;
    if (plan.batch && learnt.itemWork)
      Object.assign(play.end, { batch: { ...learnt.itemWork, trial: plan.batch } } satisfies Partial<BatchEnd>);
    return play;
  }

  /**
   * Restores the checkpoint and runs `work`.
   * After a 429 it retries once with a restart, which resets an in-memory rate limit.
   */
  async send(plan: TrialPlan, work: (play: Play) => Promise<unknown>, options: RestoreOptions = {}): Promise<Play> {
    const { target, learnt } = this.#setting;
    const play = await this.begin(plan, options);
    await work(play);
    if (options.restarts && play.hasMetRateLimit && target.state.isEdited) learnt.hasQuota = true;
    return play.hasMetRateLimit && !options.restarts ? this.send(plan, work, { ...options, restarts: true }) : play;
  }

  checkpointOf(initialState: string | undefined): Checkpoint {
    const checkpoint = this.#setting.checkpoints.get(initialState);
    if (checkpoint === undefined) throw new Error(`${this.#setting.name} has no checkpoint ${initialState}`);
    return checkpoint;
  }

  /** Waits for background jobs, and saves the current state as a starting point with the name `story`. */
  async keepAs(initialState: string): Promise<Checkpoint> {
    const { target, learnt, checkpoints } = this.#setting;
    await target.waits.drain(learnt.quietMs);
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    const checkpoint = await target.state.checkpoint();
    checkpoints.set(initialState, checkpoint);
    return checkpoint;
  }

  async lookBeforeJobs(play: Play): Promise<void> {
    const { target, learnt } = this.#setting;
    // Drain the queues first. Queued jobs may not show as rows, so pending jobs would look the same as lost jobs.
    const isDone = await target.waits.drain(learnt.quietMs);
    const changes = await play.look();
    if (isDone && target.gate.job.worker === undefined) play.end.beforeJobs = changes;
  }
}
