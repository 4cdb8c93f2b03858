/**
 * Simulates the clients at the end of a trial.
 * Unsuccessful requests are retried, and an idempotent request is sent one last time.
 */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import {
  comesBackMsOf,
  type Ending,
  isDisturbed,
  isWrong,
  patienceMsOf,
  REAL_WAIT_MS,
  recoversFromFault,
} from "./ending.ts";
import { settledReview } from "./settling.ts";

export class Retries {
  readonly #ending: Ending;
  #hasSentRepeat = false;

  constructor(ending: Ending) {
    this.#ending = ending;
  }

  /** Whether the final retry got no definite response, such as "still in progress". */
  get isRepeatBlocked(): boolean {
    return this.#ending.play.end.repeat?.reading === "unknown";
  }

  /** Retries the unsuccessful requests immediately after the trial's planned steps. */
  async atOnce(): Promise<TrialReview> {
    const { play } = this.#ending;
    if (isDisturbed(play) && play.open.length > 0) {
      await play.target.waits.settle(play.setting.learnt.quietMs);
      if ((await play.look()).some((one) => one.kind === "delete" || one.kind === "update"))
        play.end.beforeRetry = play.end.changes;
      await this.#send(play.open);
    }
    return this.again(await settledReview(this.#ending));
  }

  /** Retries once more, unless the previous review `last` found the trial correct. */
  async again(last: TrialReview): Promise<TrialReview> {
    const { play } = this.#ending;
    if (last.needsRepeat && !this.#hasSentRepeat) return this.finalRepeat(last);
    // Each retry of a hanging request costs a timeout, so retry it only after all the time has been simulated.
    const wouldHang = play.isHanging && (play.end.agedMs ?? 0) < patienceMsOf(play);
    if (!needsRetry(last) || wouldHang) return last;
    const members = this.#retrying(last);
    await this.#send(members);
    return members.length === 0 ? last : settledReview(this.#ending);
  }

  /** Sends the final retry. Later calls do nothing until `allowRepeatAgain` is called. */
  async finalRepeat(last: TrialReview): Promise<TrialReview> {
    if (this.#hasSentRepeat) return last;
    const hasChanged = await this.#ending.repeat();
    this.#hasSentRepeat = this.#ending.play.end.repeat !== undefined;
    return hasChanged ? settledReview(this.#ending) : this.#ending.review();
  }

  allowRepeatAgain(): void {
    this.#hasSentRepeat = false;
  }

  #retrying({ hasSurplus }: TrialReview): readonly string[] {
    const { play, scheduled } = this.#ending;
    const { kind } = play.trial.plan;
    if (recoversFromFault(play)) return scheduled === undefined ? play.open : [...play.open, scheduled];
    const isRefusalMeant = kind === "variation" || kind === "repeat";
    return isRefusalMeant || hasSurplus ? [] : play.open;
  }

  /** A real client stops at a final refusal, so this keeps what stays then. A confirmation run waits for a reversal. */
  async #lookAfterRefusal(): Promise<void> {
    const { play } = this.#ending;
    const { end, setting, trial } = play;
    const isRefused = trial.plan.kind === "fault" && end.responses.at(-1)?.signal === "final";
    if (!isRefused || end.afterRefusal || end.decline || !setting.requests.main.onceBy) return;
    // The refused request may have queued its work.
    await setting.target.waits.drain(setting.learnt.quietMs, true);
    await setting.target.waits.settle(setting.learnt.quietMs, POLL_MS_MAX);
    if ((await play.look()).length > 0 && end.isSecondPlay) {
      await settledReview(this.#ending, Math.max(REAL_WAIT_MS.afterFault, comesBackMsOf(play)));
      if (setting.target.polls.size > 0) await play.ageTo(Math.max(end.agedMs ?? 0, patienceMsOf(play)));
      await settledReview(this.#ending);
    }
    end.afterRefusal = end.changes;
  }

  async #send(members: readonly string[]): Promise<void> {
    const { play } = this.#ending;
    if (members.length > 0) await this.#lookAfterRefusal();
    for (const member of new Set(members)) await play.send([member], play.outcomes.length);
  }
}

/** Whether clients should retry. A harmless rejection is retried too, because a lock may have caused it and be free later. */
export function needsRetry(review: TrialReview): boolean {
  return isWrong(review) || review.sites.includes("valid-request-refused");
}
