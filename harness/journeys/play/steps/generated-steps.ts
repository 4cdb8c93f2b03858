/** Executes the steps of a trial that `fuzz` has generated. Unlike in other trials, a request can stay paused across steps. */

import { expiredPauses, type GeneratedStep } from "../../../model/run/generated-plan.ts";
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { deferred } from "../../../service/deferred.ts";
import { until } from "../../../service/until.ts";
import type { Play } from "../play.ts";
import { QUIET_MS } from "../service/waits.ts";
import { failAt } from "./fail-at.ts";

/** A request that is inactive for this long beyond its usual duration counts as blocked by a paused request. */
const BLOCKED_AFTER_MS = 400;
/** The longest pause of a request, which must stay below the client's timeout. */
const PAUSE_MS_MAX = 4_000;
/** The time to reserve for the client's retry, so that the idempotency key has not expired by then. */
const RETRY_WITHIN_MS = 1_500;

/**
 * Returns false if a breakpoint was missed, or if the steps outlasted the idempotency key.
 * `watch` is called before each step, and returns a function to call after it.
 */
export async function takeGeneratedSteps(
  play: Play,
  steps: readonly GeneratedStep[],
  watch?: () => () => void,
): Promise<boolean> {
  const { target, learnt } = play.setting;
  await using paused = new PausedRequests(play);
  const [expired, from] = [expiredPauses(steps), performance.now()];
  if (expired.length > 0) {
    play.end.hasExpired = true;
    play.end.callsAfterPause = expired.flatMap(({ callsAhead = [] }) => callsAhead);
  }
  for (const [index, step] of steps.entries()) {
    if (index > 0) await target.waits.settle(learnt.quietMs);
    if (step.afterMs) {
      await paused.beside(play.ageTo(step.afterMs, false));
      // Reset the simulated time, because a later request may take a new lease that must be able to expire too.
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
  /** Whether the paused requests were resumed early, because they blocked a later step. */
  wereForced = false;
  readonly #play: Play;
  readonly #all: { readonly since: number; readonly resume: () => void; readonly ended: Promise<unknown> }[] = [];

  constructor(play: Play) {
    this.#play = play;
  }

  /** Sends a request, and pauses it at `at`. Returns false if the request ended without reaching that step. */
  async add(members: readonly string[], at: HandlerPoint): Promise<boolean> {
    const [reached, resumed, since] = [deferred(), deferred(), performance.now()];
    const onHit = async (): Promise<"go"> => {
      reached.resolve();
      await resumed.promise;
      return "go";
    };
    const disarm = this.#play.target.gate.arm({ at, isAfter: false, onHit });
    // Avoid the first replica: it gets all other requests, and may serve only one at a time.
    const ended = this.#play.send(members, this.#all.length + 1);
    const isReached = await Promise.race([reached.promise.then(() => true), ended.then(() => false)]).finally(disarm);
    this.#all.push({ since, resume: resumed.resolve, ended });
    return isReached;
  }

  /** Awaits `work`, and resumes the paused requests if they block it. */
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
    const { target, requests } = this.#play.setting;
    const from = performance.now();
    let hasEnded = false;
    void Promise.allSettled([work]).then(() => {
      hasEnded = true;
    });
    const isBlocked = async (): Promise<boolean> => {
      const silentMs = Math.min(target.gate.silentMs, performance.now() - from);
      if (silentMs > BLOCKED_AFTER_MS + requests.main.tookMs) return true;
      return silentMs > QUIET_MS && (await target.waits.isBlocked());
    };
    await until(() => hasEnded || isBlocked(), withinMs);
    return hasEnded;
  }
}
