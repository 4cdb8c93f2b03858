/**
 * A control run sends the recorded request without a fault between trials,
 * to check that restoring the checkpoint still works.
 */

import { type StateDifference, siteOfDifference } from "../../../model/run/state-changes.ts";
import { RATE_LIMITED } from "../../../model/run/trial-situation.ts";
import { until } from "../../../service/until.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import type { Play } from "../play.ts";
import type { RestoreOptions } from "../service/stored-state.ts";
import type { BaselineSetting, Baselines } from "./baselines.ts";
import { learnDoubledCalls } from "./doubled-calls.ts";
import { expiredTokenIn } from "./expired-token.ts";
import { isSlight } from "./noise.ts";

/** The extra time that a control run gets to finish its work on a busy machine. */
export const LATE_MS = 500;
export const LOOK_EVERY_MS = 15;

type Controlled = BaselineSetting & { readonly baselines: Baselines };

/** Thrown when the request no longer behaves as recorded, even without a fault and after a restart. */
export class ControlLost extends Error {}

export class ControlRuns {
  latest: Play | undefined;
  readonly #setting: Controlled;

  constructor(setting: Controlled) {
    this.#setting = setting;
  }

  /** How long the request takes without a fault, at the present load of the machine. */
  baselineMsOf(member: string): number {
    const { tookMs = 0, isHanging = false } = this.latest ?? {};
    return Math.max(this.#setting.requests.named(member).tookMs, isHanging ? 0 : tookMs);
  }

  /** Sends the request under test again without a fault, and returns whether the result still matches its baseline. */
  async passes(options: RestoreOptions = {}, replica = 0): Promise<boolean> {
    const { baselines, name, plays, target, learnt, comparison } = this.#setting;
    const { changes, beforeJobs = changes } = (await baselines.of([name])).trial.end;
    const play = await plays.send(sequenceTrial("clean", [name]), (one) => one.send([name], replica), options);
    this.latest = play;
    await target.waits.drain(learnt.quietMs);
    let isEqual = false;
    const isOver = async (): Promise<boolean> => {
      const isSettled = target.waits.isSettled(learnt.quietMs + LATE_MS, POLL_MS_MAX);
      const actual = await play.look();
      isEqual = [changes, beforeJobs].some((expected) => comparison.isEqual(actual, expected));
      return isEqual || isSettled;
    };
    if (play.open.length > 0) return false;
    await until(isOver, 3 * (learnt.quietMs + POLL_MS_MAX), LOOK_EVERY_MS);
    if (isEqual) return true;
    const differences = () => comparison.differences(play.end.changes, changes);
    comparison.learnCounters(play.end.changes, changes);
    await learnDoubledCalls(this.#setting, play.end.changes, changes, true);
    // A varying value may have matched by chance in the first two runs, as a connection id or the current minute can.
    if (differences().every(isSlight)) comparison.learnNoise(play.end.changes, changes);
    // Ignore no further differences for another replica, which may differ only because its cache is cold.
    if (replica > 0) return differences().length === 0;
    const isLastResort = target.isLastResort && options.restarts === true;
    const mayVary = (one: StateDifference) =>
      isLastResort || "laterBy" in one || target.noise.variesInAnyRoute(siteOfDifference(one));
    comparison.learnVarying(play.end.changes, changes, { only: mayVary });
    target.noise.noteTimers(differences());
    target.noise.leaveOut(differences(), changes, isLastResort);
    return differences().length === 0;
  }

  /** Checks that the request still behaves as recorded. If not, tries `recover`, a fresh customer, a restart, and then throws `ControlLost`. */
  async demand(recover?: () => Promise<boolean>): Promise<void> {
    const { target, requests, plays } = this.#setting;
    if ((await this.passes()) || (await recover?.())) return;
    const expired = expiredTokenIn(requests.main.request);
    if (expired !== undefined) throw new ControlLost(expired);
    // Try aliases only for customers. With aliases for objects the route would lose its late repeats, so restart then.
    const mayBeCached =
      !plays.restoring.aliases && target.aliases.levelsFor(requests.main.request).includes("customers");
    if (mayBeCached && (await this.passes({ aliases: "customers" }))) {
      plays.restoring = { ...plays.restoring, aliases: "customers" };
      return target.aliases.noteHelp("customers");
    }
    target.restarts.areUseless ||= !(await this.passes({ restarts: true }));
    if (target.restarts.areUseless && this.latest?.hasMetRateLimit) throw new ControlLost(RATE_LIMITED);
    if (target.restarts.areUseless)
      throw new ControlLost("a baseline no longer equals the recording, also after a restart");
    target.hasMemory = true;
  }
}
