/**
 * Brings a trial to its end: clients retry, jobs run, and leases run out. It ends as soon as it equals a clean
 * sequence, so only a trial that looks wrong costs a wait.
 */

import { until } from "../../../environment/until.ts";
import type { TrialKind } from "../../../model/run/related.ts";
import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { Play } from "../play.ts";
import { POLL_MS_MAX } from "../restorable-target.ts";

/** A usual lease runs out first. A claim may last for ten minutes, and a job may wait for hours. */
export const AGES_MS = { lease: 65_000, claim: 600_000, job: 4 * 3_600_000 };
/** A second play also waits in real time, for timers in the memory of the service, and for slower polls. */
const REAL_WAIT_MS = { afterFault: 2_500, afterRace: 400 };
export const PATIENT_POLL_MS_MAX = 15_000;
const LOOK_EVERY_MS = 15;

export interface Ending {
  review(): TrialReview;
  /** An earlier trial has ended like this after all waits. */
  isKnown(review: TrialReview): boolean;
  /** A scheduler sends this member again after a fault, even if it has a success. */
  readonly scheduled: string | undefined;
  /** Sends the final repeat, if one is due. True: it has changed something. */
  repeat(): Promise<boolean>;
}

export function isWrong({ level }: TrialReview): boolean {
  return level === "failure" || level === "question";
}

export async function playToTheEnd(play: Play, ending: Ending): Promise<TrialReview> {
  const end = new PlayEnd(play, ending);
  const review = await end.age(await end.wait(await end.retry()));
  return review.level === "failure" ? review : end.repeat(review);
}

class PlayEnd {
  readonly #play: Play;
  readonly #ending: Ending;
  readonly #kind: TrialKind;
  readonly #patienceMs: number;
  readonly #comesBackMs: number;
  #isRepeated = false;

  constructor(play: Play, ending: Ending) {
    const { patienceMs = AGES_MS.claim, work } = play.setting.tools.stage.target.file;
    this.#play = play;
    this.#ending = ending;
    this.#kind = play.trial.plan.kind;
    this.#patienceMs = patienceMs;
    this.#comesBackMs = work?.comesBackMs ?? 0;
  }

  /** The clients without a success try again at once. */
  async retry(): Promise<TrialReview> {
    const play = this.#play;
    if (this.#isDisturbed && play.open.length > 0) {
      await play.setting.target.settle(play.setting.quietMs);
      if ((await play.look()).some((one) => one.kind === "delete" || one.kind === "update"))
        play.end.beforeRetry = play.end.changes;
      await this.#send(play.open);
    }
    return this.#again(await this.#look());
  }

  /** Only a second play waits in real time. */
  async wait(review: TrialReview): Promise<TrialReview> {
    if (review.isFinal || !this.#play.end.isSecondPlay || !isWrong(review)) return review;
    const realMs = REAL_WAIT_MS[this.#isDisturbed ? "afterFault" : "afterRace"];
    return this.#again(await this.#look(Math.max(realMs, this.#comesBackMs)));
  }

  /** Makes the stored times older, so that leases run out and delayed jobs become due. */
  async age(last: TrialReview): Promise<TrialReview> {
    const [play, kind] = [this.#play, this.#kind];
    const { target, tools } = play.setting;
    const { isSecondPlay } = play.end;
    // Without a fault, age could only hide a duplicate that expires.
    if (last.isFinal || (kind !== "fault" && (last.hasSurplus || !isWrong(last) || kind === "variation"))) return last;
    // Only a poll or a retry can notice an age. No proxy hears the polls of SQLite, so they get real time.
    const unheardMs = isSecondPlay && kind === "fault" && tools.stage.running.controls.sqlite ? POLL_MS_MAX : 0;
    const isAwaited = play.open.length > 0 || this.#ending.scheduled !== undefined || this.#isBlocked;
    if (!(target.polls.size > 0 || unheardMs > 0 || isAwaited || (await target.jobs.areOpen()))) return last;
    const endOf = ({ sites }: TrialReview): string => `${sites} ${play.end.responses.at(-1)?.status}`;
    const unfinished = isWrong(last) || play.open.length > 0 ? endOf(last) : undefined;
    let review = last;
    for (const ms of [
      Math.min(AGES_MS.lease, this.#patienceMs),
      play.open.length > 0 ? this.#patienceMs : AGES_MS.job,
    ]) {
      if (review.level === "right" || (!isSecondPlay && this.#ending.isKnown(review))) break;
      if (ms <= (play.end.agedMs ?? 0)) continue;
      play.hasAgedSuccess ||= ms > AGES_MS.lease && play.open.length === 0;
      await play.ageTo(ms);
      // A claim that has kept the repeat waiting is free now.
      this.#isRepeated &&= !this.#isBlocked;
      review = await this.#look(unheardMs);
      if (this.#isBlocked && !isWrong(review)) review = await this.repeat(review);
      if (needsRetry(review)) review = await this.#again(review);
      if (!isWrong(review)) break;
    }
    play.isChangedByAge = unfinished !== undefined && unfinished !== endOf(review);
    return review;
  }

  async repeat(review: TrialReview): Promise<TrialReview> {
    if (this.#isRepeated) return review;
    const hasChanged = await this.#ending.repeat();
    this.#isRepeated = this.#play.end.repeat !== undefined;
    return hasChanged ? this.#look() : this.#ending.review();
  }

  get #isDisturbed(): boolean {
    return ["fault", "order", "early"].includes(this.#kind);
  }

  /** The final repeat was told to come again. */
  get #isBlocked(): boolean {
    return this.#play.end.repeat?.reading === "unknown";
  }

  async #again(last: TrialReview): Promise<TrialReview> {
    const [play, kind] = [this.#play, this.#kind];
    if (last.needsRepeat && !this.#isRepeated) return this.repeat(last);
    // Each retry of a request that hangs costs a timeout, so only the oldest state gets one.
    if (!needsRetry(last) || (play.isHanging && (play.end.agedMs ?? 0) < this.#patienceMs)) return last;
    const retries = kind === "fault" || (kind !== "variation" && kind !== "repeat" && !last.hasSurplus);
    const members = [...(retries ? play.open : []), ...(kind === "fault" ? [this.#ending.scheduled ?? []].flat() : [])];
    await this.#send(members);
    return members.length === 0 ? last : this.#look();
  }

  async #send(members: readonly string[]): Promise<void> {
    for (const member of new Set(members)) await this.#play.send([member], this.#play.outcomes.length);
  }

  /** Ends when the trial is right, or when each poll has looked at its writes and `leastMs` have passed. */
  async #look(leastMs = 0): Promise<TrialReview> {
    const play = this.#play;
    const { target, quietMs } = play.setting;
    const pollMs = play.end.isSecondPlay ? Math.max(PATIENT_POLL_MS_MAX, this.#comesBackMs) : POLL_MS_MAX;
    const from = performance.now();
    await target.jobs.untilDone(play.end.isInJob || this.#kind === "fault");
    await target.settle(quietMs);
    const isOver = async (): Promise<boolean> => {
      if (!target.isSettled(quietMs)) return false;
      const isSettled = performance.now() - from >= leastMs && target.isSettled(quietMs, pollMs);
      await play.look();
      return isSettled || this.#ending.review().level === "right";
    };
    if (!(await until(isOver, leastMs + 3 * (quietMs + pollMs), LOOK_EVERY_MS))) await play.look();
    return this.#ending.review();
  }
}

/** A refusal that has left nothing is only a note, but a lock may have caused it that a later retry finds free. */
function needsRetry(review: TrialReview): boolean {
  return isWrong(review) || review.sites.includes("valid-request-refused");
}
