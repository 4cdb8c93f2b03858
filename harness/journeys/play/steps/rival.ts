/** Runs a competing request or job while another request or job is paused, and decides when that pause may end. */

import { setTimeout as sleep } from "node:timers/promises";
import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { until } from "../../../service/until.ts";
import type { ObservedStep } from "../../plans/route-plans.ts";
import { ANY_TABLE, POLL_MS_MAX } from "../background/polls.ts";
import type { Play } from "../play.ts";
import { QUIET_MS } from "../service/waits.ts";
import { ArmedBreakpoint } from "./armed-breakpoint.ts";
import { RivalJob } from "./rival-job.ts";
import { RivalProgress } from "./rival-progress.ts";
import { HOLD_MS, type Stall } from "./rival-waits.ts";
import { OTHER_REPLICA } from "./step-choices.ts";

/** The job of a competing request counts as finished after it has been idle for this long. */
const OTHER_JOB_MS = 80;

/**
 * The work that competes with a paused handler.
 * It is the request `member` if that is given, and otherwise the service's next poll for jobs.
 */
export class Rival {
  ended: Promise<unknown> | undefined;
  hasWaited = false;
  hasFailed = false;
  readonly #play: Play;
  readonly #member: string | undefined;
  readonly #isFirst: boolean;

  /** `member` names the request to send. `isFirst` is false if another competing request may still be running. */
  constructor(play: Play, member: string | undefined, isFirst = true) {
    this.#isFirst = isFirst;
    this.#play = play;
    this.#member = member;
  }

  /**
   * Sends the competing request, and pauses it before the step `at` until `resumes` resolves. The pause has a time
   * limit, because the competing request may hold a lock that the first request needs.
   */
  async runUpTo(at: HandlerPoint, resumes: Promise<void>): Promise<void> {
    const onHit = async (): Promise<"go"> => {
      this.hasWaited = true;
      await Promise.race([resumes, sleep(HOLD_MS.most, undefined, { ref: false })]);
      return "go";
    };
    const { disarm } = new ArmedBreakpoint(this.#play, { at, isAfter: false, onHit });
    await this.run(OTHER_REPLICA).finally(disarm);
  }

  /** Sends the competing request, and fails its statement or call `at`. */
  async failAt(at: HandlerPoint, replica: number): Promise<void> {
    const onHit = async (): Promise<"fail"> => {
      this.hasFailed = true;
      this.#play.end.hasLateFault = true;
      return "fail";
    };
    const { disarm } = new ArmedBreakpoint(this.#play, { at, isAfter: false, onHit });
    await this.run(replica).finally(disarm);
  }

  /**
   * Resolves when the competitor has finished, is waiting for a lock, has stalled, or has passed the statement `goal`.
   */
  async run(replica: number, goal?: HandlerPoint): Promise<void> {
    const [play, member] = [this.#play, this.#member];
    const { target, learnt, requests, controlRuns, service } = play.setting;
    let isDone = member === undefined;
    const sentAt = performance.now();
    let stall: Stall | undefined;
    const { length } = target.gate.observed;
    // The job "polls" ends at once, because it only lets the polls through. Its work is done when they have run.
    const isPoll = member === undefined || requests.named(member).job?.kind === "polls";
    // If the paused work is a job and the competing request has committed, wait until the workers have polled.
    // That request may have enqueued a second job, which must get the chance to race with the paused job.
    const needsPolls = (): boolean =>
      isPoll || (play.end.isInJob === true && target.gate.observed.slice(length).some((one) => one.isDurable));
    if (member === undefined) target.polls.wrote([ANY_TABLE]);
    else {
      this.ended = play.send([member], replica).finally(() => {
        isDone = true;
        if (stall) stall.tookMs = performance.now() - sentAt;
      });
      // Avoid an unhandled rejection. The caller awaits `ended` later, and gets the error there.
      this.ended.catch(() => undefined);
    }
    const tookMs = member === undefined ? 0 : controlRuns.baselineMsOf(member);
    const progress = new RivalProgress(play, replica, HOLD_MS.least + 2 * tookMs, this.#isFirst ? member : undefined);
    let job: RivalJob | undefined;
    const hasJobStopped = (): boolean => {
      const { size } = new Set(target.gate.observed.slice(length).map(({ at }) => at.statement?.name));
      job ??= new RivalJob(performance.now(), needsPolls() ? target.polls.jobPeriodMs : 0);
      return job.hasStopped(performance.now(), size, learnt.quietMs);
    };
    const isAtGoal = ({ at }: ObservedStep): boolean => at.statement?.name === goal?.statement?.name;
    const hasArrived = (): boolean =>
      this.hasWaited || (goal !== undefined && target.gate.observed.slice(length).some(isAtGoal));
    const hasStopped = (): boolean =>
      progress.hasStopped() && (progress.isInLoop || performance.now() - sentAt >= play.rivalPatienceMs);
    const isOver = async (): Promise<boolean> => {
      if (hasArrived()) return true;
      const stillMs = learnt.quietMs - QUIET_MS + (member !== undefined && needsPolls() ? OTHER_JOB_MS : 0);
      if (isDone && target.waits.isSettled(stillMs, needsPolls() ? POLL_MS_MAX : 0)) return true;
      play.wasBlocked = target.gate.silentMs > QUIET_MS / 2 && (await target.waits.isBlocked());
      return play.wasBlocked || (isDone ? hasJobStopped() : hasStopped());
    };
    const isInTime = await until(isOver, Math.max(HOLD_MS.atWork + 4 * tookMs, play.rivalPatienceMs));
    if (!isInTime && isDone && !(await until(isOver, HOLD_MS.atWork + learnt.quietMs))) play.end.hasSlowRival = true;
    if (member !== undefined && !(isDone || hasArrived() || play.wasBlocked || progress.isInLoop)) {
      const place = `${requests.named(member).route} ${progress.place}`;
      stall = { place, heldMs: performance.now() - sentAt, tookMs: Infinity };
      play.stalls.push(stall);
    }
    play.rivalCommits = target.gate.observed.slice(length).flatMap(({ commits = [] }) => commits);
    play.hasRivalEnded = isDone;
    if (!play.end.isInJob) play.end.heldUntil = service.now();
  }
}
