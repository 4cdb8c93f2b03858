/**
 * What a 429 means, or another refusal that an experiment has shown to be throttling.
 * That of a rate limit says nothing about the key, so the request is sent again, and both are one
 * attempt. But some services respond with 429 to a duplicate in flight, and some store a 429 as the response of its
 * key. The judge must see those. Requests with new keys tell the three apart.
 */

import { onceFor } from "../../../core/once-for.ts";
import { retryAfterMs } from "../../../model/run/retry-policy.ts";
import type { Spending } from "../../../model/run/spending.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import type { StageParts } from "../stage-parts.ts";
import { Controls } from "./controls.ts";
import { LimitExperiment } from "./limit-experiment.ts";
import { kindOf, statusOf } from "./limit-refusals.ts";
import { hasRival, type Meter, type Write } from "./meter.ts";

/**
 * The service is assumed to store a 429 as a key's response if that key is refused this many times in a row, while a
 * new key succeeds right after each refusal.
 */
const CONTROLS = 2;
/** Control requests begin at this try, because earlier refusals are normal for a rate limit. */
const CONTROL_FROM_TRY = 3;
/** The rest before the test of bursts. A token bucket with one request a second gains two tokens in it. */
const REFILL_MS = 3_000;

export const NO_BURSTS =
  "duplicates cannot overlap, because the rate limit admits one request at a time: allow a burst, as with `burst=10 nodelay` in nginx, or test the service without its limit";

class Throttling {
  readonly #meter: Meter;
  #experiment: Promise<void> | undefined;
  /** Identifies (see `kindOf`) the 429 response that the service sends to concurrent duplicates, if it does so. */
  #conflict: string | undefined;
  #storesRefusals = false;
  #burstTest: Promise<void> | undefined;
  readonly #controls: Controls;
  readonly #limit: LimitExperiment;
  readonly #waits = new Set<Promise<void>>();

  constructor(meter: Meter) {
    this.#meter = meter;
    this.#controls = new Controls(meter);
    this.#limit = new LimitExperiment(meter, this.#controls);
  }

  get findings(): Pick<Spending, "conflictsWith429" | "stores429"> {
    return {
      ...(this.#conflict !== undefined && { conflictsWith429: true }),
      ...(this.#storesRefusals && { stores429: true }),
    };
  }

  /** Waits for the throttled requests that are being retried. Resolves to true if there were any. */
  async settled(): Promise<boolean> {
    return (await Promise.allSettled(this.#waits)).length > 0;
  }

  /** Records how a request ended. Returns false if a rate limit may have refused it; then call `outlast`. */
  land(stage: StageParts, write: Write, outcome: Outcome): boolean {
    return this.#land(write, outcome) && (write.ticket.isRefused || !this.#limit.begin(stage, write));
  }

  #land(write: Write, outcome: Outcome, waitedMs = 0): boolean {
    this.#meter.land(write, outcome);
    if (!write.ticket.isRefused || this.#isAboutKey(write)) return true;
    this.#meter.pauseAfter(outcome, waitedMs);
    return false;
  }

  /**
   * Call it after a burst whose requests did not overlap. If the limit refused one of them, tests once whether it also
   * refuses one of two new keys after a rest.
   */
  async testBursts(stage: StageParts, attempts: readonly Attempt[]): Promise<void> {
    const refused = this.#meter.writes.find(
      (one) => one.ticket.isRefused && attempts.some(({ id }) => id === one.attempt.id) && !this.#isAboutKey(one),
    );
    if (refused) this.#burstTest ??= this.#tryPair(stage, refused);
    await this.#burstTest;
  }

  async #tryPair(stage: StageParts, like: Write): Promise<void> {
    const { pace } = this.#meter;
    const pair = await this.#controls.build(stage, like, ["a", "b"]);
    pace.pause(Math.max(REFILL_MS, like.outcome ? pair.length * retryAfterMs(like.outcome) : 0));
    const refused = (await this.#controls.send(stage, pair, true)).filter(({ ticket }) => ticket.isRefused);
    for (const { ticket } of refused) this.#meter.noteThrottled(ticket, false);
    pace.allowsBursts = refused.length !== 1;
  }

  /** For the history. If the cap leaves no request to get past a limit, its 503 must not count as a server error. */
  marked(outcome: Outcome): Outcome {
    const isOfLimit = this.#meter.limits.has(outcome) || this.#limit.isUndecided(outcome);
    return outcome.kind === "responded" && isOfLimit && statusOf(outcome) !== 429
      ? { ...outcome, isThrottled: true }
      : outcome;
  }

  /** Calls `sendAgain` until the rate limit lets the request through. Throws `Spent` if it may not be sent again. */
  outlast(stage: StageParts, first: Write, sendAgain: () => Promise<Outcome>): Promise<void> {
    const wait = this.#outlast(stage, first, sendAgain).finally(() => this.#waits.delete(wait));
    this.#waits.add(wait);
    return wait;
  }

  async #outlast(stage: StageParts, first: Write, sendAgain: () => Promise<Outcome>): Promise<void> {
    await this.#limit.ended(first);
    if (!first.ticket.isRefused) return;
    if (statusOf(first.outcome) === 429 && this.#mayBeConflict(first)) {
      this.#experiment ??= this.#tryDuplicate(stage, first);
      await this.#experiment;
    }
    let last: Write | undefined = first;
    let [servedControls, refusedAt] = [0, performance.now()];
    for (let tries = 1; last !== undefined && !this.#isAboutKey(last); tries += 1) {
      this.#meter.noteThrottled(last.ticket, tries === 1);
      const hasControl = tries === CONTROL_FROM_TRY || servedControls > 0;
      const control = hasControl ? await this.#controls.build(stage, first, ["a"]) : [];
      const [again, ofControl] = await this.#meter.admit(
        [first.attempt, ...control.map(({ attempt }) => attempt)],
        stage.signal,
      );
      last = again;
      // Start the clock here, because time spent queuing behind other requests is not a wait for the rate limit.
      if (tries === 1) refusedAt = performance.now();
      const isDone = again === undefined || this.#land(again, await sendAgain(), performance.now() - refusedAt);
      if (ofControl) await this.#controls.sendAdmitted(stage, control, [ofControl]);
      if (isDone) return;
      servedControls = ofControl?.ticket.isRefused === false ? servedControls + 1 : 0;
      if (ofControl?.ticket.isRefused) this.#meter.noteThrottled(ofControl.ticket, false);
      this.#storesRefusals ||= servedControls === CONTROLS;
    }
  }

  #isAboutKey(write: Write): boolean {
    if (this.#conflict === kindOf(write.outcome) && hasRival(write, this.#meter.writes)) return true;
    const isEarlierRefusal = ({ attempt, ticket }: Write): boolean =>
      attempt.key === write.attempt.key && ticket.isRefused && ticket.endedAt < write.ticket.sentAt;
    return this.#storesRefusals && this.#meter.writes.some(isEarlierRefusal);
  }

  /**
   * Whether the 429 may be a conflict response. It is not if a duplicate in the same burst got another error status.
   */
  #mayBeConflict(write: Write): boolean {
    const { writes } = this.#meter;
    const served = writes.filter(({ ticket }) => ticket.sentAt === write.ticket.sentAt && !ticket.isRefused);
    return (
      hasRival(write, writes) && !served.some(({ outcome }) => outcome?.kind === "responded" && outcome.status >= 400)
    );
  }

  /** Sends a pair with one key, and then a pair with two keys. A rate limit would treat both pairs the same. */
  async #tryDuplicate(stage: StageParts, like: Write): Promise<void> {
    const refusedOf = async (names: readonly string[]): Promise<readonly Write[]> => {
      const writes = await this.#controls.send(stage, await this.#controls.build(stage, like, names), true);
      const refused = writes.filter(({ ticket }) => ticket.isRefused);
      for (const { outcome } of refused) if (outcome) this.#meter.pauseAfter(outcome);
      return refused;
    };
    const duplicates = await refusedOf(["a", "a"]);
    const others = duplicates.length === 1 ? await refusedOf(["a", "b"]) : [];
    if (duplicates.length === 1 && others.length === 0) this.#conflict = kindOf(duplicates[0]?.outcome);
    else for (const { ticket } of [...duplicates, ...others]) this.#meter.noteThrottled(ticket, false);
  }
}

export const throttlingOf = onceFor((meter: Meter) => new Throttling(meter));
