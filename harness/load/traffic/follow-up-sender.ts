/**
 * Sends the messages that follow a request, such as webhooks. Retries each until it is acknowledged, as Stripe does,
 * and counts them for the report.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, type HttpRequest, type Outcome } from "../../model/target/operation.ts";
import { type CallerSessions, refusesToken } from "../../operations/run/sending/caller-sessions.ts";
import { type FollowUp, type FollowUps, isAcknowledged, isRefusal } from "./follow-up.ts";

/** Stripe retries for days. These pauses only need to last longer than a short lease on an event. */
export const SAMPLE_PAUSES_MS = [100, 400, 1_500];
/** Together, these pauses last longer than a fault and the recovery from it. */
export const LOAD_PAUSES_MS = [200, 400, 800, 1_600, 3_000, 3_000, 3_000, 6_000, 6_000, 8_000, 8_000];

export interface Channel {
  send(followUp: FollowUp, request: HttpRequest, isResent: boolean): Promise<Outcome>;
  /** The pause before each retry. */
  readonly pausesMs: readonly number[];
  /** Stops the retries when it is aborted. */
  readonly signal: AbortSignal;
}

/**
 * The order of the webhook events and the browser's request for the return page. With `racing`, both run concurrently,
 * and each message is sent twice at once.
 */
export type Timing = "events-first" | "return-first" | "racing";

export class FollowUpSender {
  readonly counts = { sent: 0, twice: 0, resent: 0, unacknowledged: 0 };
  /** The last message that was never acknowledged, and the outcome of its last try. */
  lastRefusal: string | null = null;
  readonly #sessions: Pick<CallerSessions, "loginOf" | "renew" | "version">;
  readonly #accepted = new Set<string>();
  /** The outcome of each refused message's last try, by message name. */
  readonly #refused = new Map<string, string>();
  /**
   * The message name and status of each refusal during calibration. Any other refusal may be a failure, so its message
   * is sent again.
   */
  readonly #usualRefusals = new Set<string>();
  #isLearning = true;

  constructor(sessions: Pick<CallerSessions, "loginOf" | "renew" | "version">) {
    this.#sessions = sessions;
  }

  /**
   * The messages that the target refused in every sample, by name. They are not retried, and no effect is expected of
   * them.
   */
  get unwanted(): ReadonlyMap<string, string> {
    return new Map([...this.#refused].filter(([name]) => !this.#accepted.has(name)));
  }

  get accepted(): ReadonlySet<string> {
    return this.#accepted;
  }

  /** Ends the calibration and starts counting messages. */
  stopLearning(): void {
    this.#isLearning = false;
  }

  /** Returns false if a message was never acknowledged. */
  async sendAll({ ordered, returns }: FollowUps, timing: Timing, channel: Channel): Promise<boolean> {
    if (timing === "racing") {
      const results = await Promise.all([ordered, returns].map((list) => this.#sendList(list, 2, channel)));
      return !results.includes(false);
    }
    return this.#sendList(timing === "return-first" ? [...returns, ...ordered] : [...ordered, ...returns], 1, channel);
  }

  /** Sends the messages one after another, because the calibration has samples only for this order. */
  async #sendList(list: readonly FollowUp[], copies: number, channel: Channel): Promise<boolean> {
    for (const followUp of list) {
      const refusal = await this.#untilAcknowledged(followUp, copies, channel);
      if (refusal === null || this.#isUnwanted(followUp) || this.#isLearning) continue;
      this.counts.unacknowledged += 1;
      this.lastRefusal = `${followUp.name} got ${refusal}`;
      return false;
    }
    return true;
  }

  /** Returns a description of the last try's outcome, or null if the message was acknowledged. */
  async #untilAcknowledged(followUp: FollowUp, copies: number, channel: Channel): Promise<string | null> {
    const { name } = followUp;
    if (copies > 1) this.counts.twice += 1;
    for (let tries = 0; ; tries += 1) {
      const sent = Array.from({ length: tries === 0 ? copies : 1 }, () => this.#send(followUp, tries > 0, channel));
      const refusals = await Promise.all(sent);
      // A client stops if any copy succeeded. A webhook sender retries if any copy failed.
      const isDone = followUp.caller !== null && refusals.includes(null);
      const refusal = isDone ? null : (refusals.find((one) => one !== null) ?? null);
      const pauseMs = channel.pausesMs[tries];
      if (refusal === null || this.#isUnwanted(followUp)) return refusal;
      if (pauseMs !== undefined) await sleep(pauseMs);
      if (pauseMs !== undefined && !channel.signal.aborted) continue;
      if (this.#isLearning) this.#refused.set(name, refusal);
      return refusal;
    }
  }

  async #send(followUp: FollowUp, isResent: boolean, channel: Channel): Promise<string | null> {
    const { name, caller } = followUp;
    const { version } = this.#sessions;
    if (!this.#isLearning) this.counts[isResent ? "resent" : "sent"] += 1;
    const outcome = await channel.send(followUp, followUp.request(), isResent);
    const hasOldToken = caller !== null && refusesToken(outcome) && this.#sessions.loginOf(caller) !== undefined;
    if (hasOldToken && version === this.#sessions.version) await this.#sessions.renew(caller);
    if (isAcknowledged(followUp, outcome)) {
      if (this.#isLearning) this.#accepted.add(name);
      return null;
    }
    if (hasOldToken || !isRefusal(followUp, outcome)) return describe(outcome);
    if (this.#isLearning) {
      this.#usualRefusals.add(`${name} ${outcome.status}`);
      this.#refused.set(name, describe(outcome));
    }
    return this.#usualRefusals.has(`${name} ${outcome.status}`) ? null : describe(outcome);
  }

  #isUnwanted({ name }: FollowUp): boolean {
    return this.#refused.has(name) && !this.#accepted.has(name);
  }
}
