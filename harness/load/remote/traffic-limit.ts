/**
 * Recognises a rate limit that refuses the traffic of a load or a bench with another status than 429 or 503. The traffic
 * is its own experiment: the same fresh request has worked at the slow rate before it, and must work again after it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isShed } from "../../model/run/shed-load.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { kindOf, maySignalLimit, namesLimit } from "../../runner/remote/limit-refusals.ts";
import type { Meter } from "../../runner/remote/meter.ts";

/** A limit may refuse a retry first. Its response waits this long for a fresh request that gets the same. */
const FRESH_WITHIN_MS = 1_200;

export class TrafficLimit {
  readonly #meter: Meter;
  /** By the kind of refusal, so that only its first responses wait. */
  readonly #waits = new Map<string, Promise<void>>();

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  /** Marks the outcome if a rate limit has sent it. `isFresh`: no other request has used its key. */
  async marked(outcome: Outcome, isFresh: boolean): Promise<Outcome> {
    if (outcome.kind !== "responded" || isShed(outcome) || !maySignalLimit(outcome)) return outcome;
    const { limits, remote } = this.#meter;
    // The requests of a target file may differ, so one of them may really be invalid.
    if ((isFresh && remote.isDirect) || namesLimit(outcome)) limits.add(outcome);
    if (!limits.has(outcome)) {
      const wait = this.#waits.get(kindOf(outcome)) ?? sleep(FRESH_WITHIN_MS);
      this.#waits.set(kindOf(outcome), wait);
      await wait;
    }
    return limits.has(outcome) ? { ...outcome, isThrottled: true } : outcome;
  }
}
