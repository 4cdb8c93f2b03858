/**
 * Detects a rate limit that uses a status other than 429 or 503 during a load or a bench. No extra probe is needed: the
 * same request with a new key worked before the traffic, and must work again after it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isShed } from "../../model/run/shed-load.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { kindOf, maySignalLimit, namesLimit } from "../../operations/run/remote/limit-refusals.ts";
import type { Meter } from "../../operations/run/remote/meter.ts";

/**
 * How long a refused retry waits to be classified. If a request with a new key gets the same refusal in this time, both
 * count as throttled.
 */
const FRESH_WITHIN_MS = 1_200;

export class TrafficLimit {
  readonly #meter: Meter;
  /** One shared timer per kind of refusal, so that only the first responses of each kind wait. */
  readonly #waits = new Map<string, Promise<void>>();

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  /**
   * Sets `isThrottled` on a response that comes from a rate limit. `isFresh` is true if no earlier request used the
   * same key.
   */
  async marked(outcome: Outcome, isFresh: boolean): Promise<Outcome> {
    if (outcome.kind !== "responded" || isShed(outcome) || !maySignalLimit(outcome)) return outcome;
    const { limits, remote } = this.#meter;
    // A refused new request proves a rate limit only with `--url`. The requests of a target file vary, so one may
    // really be invalid.
    if ((isFresh && remote.isDirect) || namesLimit(outcome)) limits.add(outcome);
    if (!limits.has(outcome)) {
      const wait = this.#waits.get(kindOf(outcome)) ?? sleep(FRESH_WITHIN_MS);
      this.#waits.set(kindOf(outcome), wait);
      await wait;
    }
    return limits.has(outcome) ? { ...outcome, isThrottled: true } : outcome;
  }
}
