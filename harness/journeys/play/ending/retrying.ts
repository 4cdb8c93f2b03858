/** The clients of a play. Those without a success retry, and a request that promises "once" comes one last time. */
import type { TrialReview } from "../../../model/run/route-facts.ts";
import { type Ending, isDisturbed, isWrong, patienceMsOf } from "./ending.ts";
import { settledReview } from "./settling.ts";

export class Retries {
  readonly #ending: Ending;
  #hasSentRepeat = false;

  constructor(ending: Ending) {
    this.#ending = ending;
  }

  /** The final repeat was told to come again. */
  get isRepeatBlocked(): boolean {
    return this.#ending.play.end.repeat?.reading === "unknown";
  }

  /** Right after the steps of the trial. */
  async atOnce(): Promise<TrialReview> {
    const { play } = this.#ending;
    if (isDisturbed(play) && play.open.length > 0) {
      await play.setting.target.settle(play.setting.quietMs);
      if ((await play.look()).some((one) => one.kind === "delete" || one.kind === "update"))
        play.end.beforeRetry = play.end.changes;
      await this.#send(play.open);
    }
    return this.again(await settledReview(this.#ending));
  }

  /** Sends nothing if `last` is right. */
  async again(last: TrialReview): Promise<TrialReview> {
    const { play } = this.#ending;
    if (last.needsRepeat && !this.#hasSentRepeat) return this.finalRepeat(last);
    // Each retry of a request that hangs costs a timeout, so only the oldest state gets one.
    const wouldHang = play.isHanging && (play.end.agedMs ?? 0) < patienceMsOf(play);
    if (!needsRetry(last) || wouldHang) return last;
    const members = this.#retrying(last);
    await this.#send(members);
    return members.length === 0 ? last : settledReview(this.#ending);
  }

  /** Sends it only once, unless `allowRepeatAgain` was called. */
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
    if (kind === "fault") return scheduled === undefined ? play.open : [...play.open, scheduled];
    const isRefusalMeant = kind === "variation" || kind === "repeat";
    return isRefusalMeant || hasSurplus ? [] : play.open;
  }

  async #send(members: readonly string[]): Promise<void> {
    const { play } = this.#ending;
    for (const member of new Set(members)) await play.send([member], play.outcomes.length);
  }
}

/** A refusal that has left nothing is only a note, but a lock may have caused it that a later retry finds free. */
export function needsRetry(review: TrialReview): boolean {
  return isWrong(review) || review.sites.includes("valid-request-refused");
}
