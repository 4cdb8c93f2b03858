/** Takes the steps of a trial that `fuzz` has composed. Unlike in other trials, a request can stay paused across steps. */
import { deferred } from "../../../environment/deferred.ts";
import { until } from "../../../environment/until.ts";
import { expiredPauses, type GeneratedStep } from "../../../model/run/generated-plan.ts";
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import type { Play } from "../play.ts";
import { QUIET_MS } from "../service/restorable-target.ts";
import { failAt } from "./play-steps.ts";

/** A request that is silent for this much longer than it usually takes waits for a paused one. */
const BLOCKED_AFTER_MS = 400;
/** The client of a paused request must not give up. */
const PAUSE_MS_MAX = 4_000;
/** The key must still be valid when the client retries. */
const RETRY_WITHIN_MS = 1_500;

/**
 * False: a point was not reached, or the steps have outlasted the key. `watch` is called right before each step, and
 * returns what to call right after it.
 */
export async function takeGeneratedSteps(
  play: Play,
  steps: readonly GeneratedStep[],
  watch?: () => () => void,
): Promise<boolean> {
  const { target, quietMs } = play.setting;
  await using paused = new PausedRequests(play);
  const [expired, from] = [expiredPauses(steps), performance.now()];
  if (expired.length > 0) {
    play.end.hasExpired = true;
    play.end.callsAfterPause = expired.flatMap(({ callsAhead = [] }) => callsAhead);
  }
  for (const [index, step] of steps.entries()) {
    if (index > 0) await target.settle(quietMs);
    if (step.afterMs) {
      await paused.beside(play.ageTo(step.afterMs, false));
      // The next ageing counts from here, because a request may take a new lease before it.
      delete play.end.agedMs;
    }
    const onEnd = watch?.();
    if (!(await paused.beside(take(play, step, paused)))) return false;
    onEnd?.();
    // The later steps were planned for a request that is still paused.
    if (paused.wereForced && index < steps.length - 1) return false;
  }
  const keyAgeMs = steps.reduce((sum, { afterMs = 0 }) => sum + afterMs, performance.now() - from);
  return keyAgeMs + RETRY_WITHIN_MS < play.retentionMs;
}

async function take(play: Play, step: GeneratedStep, paused: PausedRequests): Promise<boolean> {
  if (step.do === "fail") return (await failAt(play, step)) && !paused.wereForced;
  if (step.pausesAt) return (await paused.add(step.members, step.pausesAt)) && !paused.wereForced;
  await play.send(step.members, 0);
  return true;
}

class PausedRequests implements AsyncDisposable {
  /** They had to go on, because a step waited for them. */
  wereForced = false;
  readonly #play: Play;
  readonly #all: { readonly since: number; readonly resume: () => void; readonly ended: Promise<unknown> }[] = [];

  constructor(play: Play) {
    this.#play = play;
  }

  /** False: the request has ended without that point. */
  async add(members: readonly string[], at: HandlerPoint): Promise<boolean> {
    const [reached, resumed, since] = [deferred(), deferred(), performance.now()];
    const onHit = async (): Promise<"go"> => {
      reached.resolve();
      await resumed.promise;
      return "go";
    };
    const disarm = this.#play.setting.target.gate.arm({ at, isAfter: false, onHit });
    // All other requests go to the first replica, which may serve only one at a time.
    const ended = this.#play.send(members, this.#all.length + 1);
    const isReached = await Promise.race([reached.promise.then(() => true), ended.then(() => false)]).finally(disarm);
    this.#all.push({ since, resume: resumed.resolve, ended });
    return isReached;
  }

  /** Lets the paused requests go on if the work cannot end without them. */
  async beside<Value>(work: Promise<Value>): Promise<Value> {
    const [first] = this.#all;
    if (first === undefined) return work;
    if (!(await this.#endsAlone(work, first.since + PAUSE_MS_MAX - performance.now()))) {
      this.wereForced = true;
      for (const { resume } of this.#all) resume();
    }
    return work;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      for (const { resume, ended } of this.#all) {
        resume();
        await this.#endsAlone(ended, PAUSE_MS_MAX);
      }
    } finally {
      for (const { resume } of this.#all) resume();
    }
    await Promise.all(this.#all.map(({ ended }) => ended));
  }

  async #endsAlone(work: Promise<unknown>, withinMs: number): Promise<boolean> {
    const { target, main } = this.#play.setting;
    const from = performance.now();
    let hasEnded = false;
    void Promise.allSettled([work]).then(() => {
      hasEnded = true;
    });
    const isBlocked = async (): Promise<boolean> => {
      const silentMs = Math.min(target.gate.silentMs, performance.now() - from);
      return silentMs > BLOCKED_AFTER_MS + main.tookMs || (silentMs > QUIET_MS && (await target.isBlocked()));
    };
    await until(() => hasEnded || isBlocked(), withinMs);
    return hasEnded;
  }
}
