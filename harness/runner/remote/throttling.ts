/**
 * What a 429 means. That of a rate limit says nothing about the key, so the request is sent again, and both are one
 * attempt. But some services respond with 429 to a duplicate in flight, and some store a 429 as the response of its
 * key. The judge must see those. Requests with new keys tell the three apart.
 */

import { burst } from "../../burst/burst.ts";
import { onceFor } from "../../core/once-for.ts";
import type { Spending } from "../../model/run/spending.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { AttemptBuilder, type BuiltAttempt } from "../sending/attempt-builder.ts";
import type { StageParts } from "../stage-parts.ts";
import { hasRival, type Meter, type Write } from "./meter.ts";

/** A key has a stored 429 if it is refused so often in a row while a new key right after it is served. */
const CONTROLS = 2;
/** Earlier refusals are usual for a rate limit, and get no control. */
const CONTROL_FROM_TRY = 3;

class Throttling {
  readonly #meter: Meter;
  #experiment: Promise<void> | undefined;
  /** The words of the 429 that a duplicate in flight gets. */
  #conflict: string | undefined;
  #storesRefusals = false;
  #controls = 0;
  readonly #waits = new Set<Promise<void>>();

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  get findings(): Pick<Spending, "conflictsWith429" | "stores429"> {
    return {
      ...(this.#conflict !== undefined && { conflictsWith429: true }),
      ...(this.#storesRefusals && { stores429: true }),
    };
  }

  /** Waits for the requests that are being sent again now. Resolves to whether there were any. */
  async settled(): Promise<boolean> {
    return (await Promise.allSettled(this.#waits)).length > 0;
  }

  /** Notes how a request ended. False: a rate limit may have refused it, so call `outlast`. */
  land(write: Write, outcome: Outcome, waitedMs = 0): boolean {
    this.#meter.land(write, outcome);
    if (!write.ticket.isRefused || this.#isAboutKey(write)) return true;
    this.#meter.pauseAfter(outcome, waitedMs);
    return false;
  }

  /** Calls `sendAgain` until the rate limit lets the request through. Throws `Spent` if it may not be sent again. */
  outlast(stage: StageParts, first: Write, sendAgain: () => Promise<Outcome>): Promise<void> {
    const wait = this.#outlast(stage, first, sendAgain).finally(() => this.#waits.delete(wait));
    this.#waits.add(wait);
    return wait;
  }

  async #outlast(stage: StageParts, first: Write, sendAgain: () => Promise<Outcome>): Promise<void> {
    if (this.#mayBeConflict(first)) {
      this.#experiment ??= this.#tryDuplicate(stage, first);
      await this.#experiment;
    }
    let last: Write | undefined = first;
    let [servedControls, refusedAt] = [0, performance.now()];
    for (let tries = 1; last !== undefined && !this.#isAboutKey(last); tries += 1) {
      this.#meter.noteThrottled(last.ticket, tries === 1);
      const hasControl = tries === CONTROL_FROM_TRY || servedControls > 0;
      const control = hasControl ? await this.#newRequests(stage, first, ["a"]) : [];
      const [again, ofControl] = await this.#meter.admit(
        [first.attempt, ...control.map(({ attempt }) => attempt)],
        stage.signal,
      );
      last = again;
      // The wait in the queue behind other requests is not that for the limit.
      if (tries === 1) refusedAt = performance.now();
      const isDone = again === undefined || this.land(again, await sendAgain(), performance.now() - refusedAt);
      if (ofControl) await this.#send(stage, control, [ofControl]);
      if (isDone) return;
      servedControls = ofControl?.ticket.isRefused === false ? servedControls + 1 : 0;
      if (ofControl?.ticket.isRefused) this.#meter.noteThrottled(ofControl.ticket, false);
      this.#storesRefusals ||= servedControls === CONTROLS;
    }
  }

  #isAboutKey(write: Write): boolean {
    if (this.#conflict === wordsOf(write.outcome) && hasRival(write, this.#meter.writes)) return true;
    const isEarlierRefusal = ({ attempt, ticket }: Write): boolean =>
      attempt.key === write.attempt.key && ticket.isRefused && ticket.endedAt < write.ticket.sentAt;
    return this.#storesRefusals && this.#meter.writes.some(isEarlierRefusal);
  }

  /** A service that has refused a duplicate of the same burst in another way needs no experiment. */
  #mayBeConflict(write: Write): boolean {
    const { writes } = this.#meter;
    const served = writes.filter(({ ticket }) => ticket.sentAt === write.ticket.sentAt && !ticket.isRefused);
    return (
      hasRival(write, writes) && !served.some(({ outcome }) => outcome?.kind === "responded" && outcome.status >= 400)
    );
  }

  /** A rate limit treats two requests with one key as it treats two with different keys. */
  async #tryDuplicate(stage: StageParts, like: Write): Promise<void> {
    const refusedOf = async (names: readonly string[]): Promise<readonly Write[]> => {
      const built = await this.#newRequests(stage, like, names);
      const writes = await this.#meter.admit(
        built.map(({ attempt }) => attempt),
        stage.signal,
        true,
      );
      await this.#send(stage, built, writes);
      const refused = writes.filter(({ ticket }) => ticket.isRefused);
      for (const { outcome } of refused) if (outcome) this.#meter.pauseAfter(outcome);
      return refused;
    };
    const duplicates = await refusedOf(["a", "a"]);
    const others = duplicates.length === 1 ? await refusedOf(["a", "b"]) : [];
    if (duplicates.length === 1 && others.length === 0) this.#conflict = wordsOf(duplicates[0]?.outcome);
    else for (const { ticket } of [...duplicates, ...others]) this.#meter.noteThrottled(ticket, false);
  }

  async #newRequests(stage: StageParts, { attempt: { endpoint, caller } }: Write, names: readonly string[]) {
    this.#controls += 1;
    const builder = new AttemptBuilder(stage, `rate-limit-${this.#controls}`);
    const plans = names.map((operation) => ({ operation, endpoint, caller, replica: 0 }));
    await builder.prepare(plans);
    return plans.map((plan) => builder.build(plan));
  }

  async #send(stage: StageParts, built: readonly BuiltAttempt[], writes: readonly Write[]): Promise<void> {
    const { running, timeoutMs, now, signal } = stage;
    await burst(
      built.map(({ request }) => ({ request, replica: 0, abortAfterMs: null })),
      { barrier: "last-body-byte", urls: running.urls, http2Urls: [], timeoutMs, now, signal },
      (index, { outcome }) => writes[index] && this.#meter.land(writes[index], outcome),
    );
  }
}

export const throttlingOf = onceFor((meter: Meter) => new Throttling(meter));

/** The body without what differs between two equal refusals, such as ids and times. */
function wordsOf(outcome: Outcome | undefined): string {
  const words = outcome?.kind === "responded" ? outcome.body.text.split(/[^\w-]+/) : [];
  return words.filter((word) => /^[A-Z]?[a-z_]+$|^[A-Z_]+$/.test(word)).join(" ");
}
