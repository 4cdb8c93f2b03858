/**
 * Keeps requests below a rate limit: the declared one, and the one that a 429 has shown. A burst waits until all its
 * requests fit, so that they still overlap.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { Rate } from "../../../model/target/remote.ts";

/** The timing of one request, in `performance.now` time. */
export interface Ticket {
  readonly sentAt: number;
  /** Infinity while the request is in flight. */
  endedAt: number;
  isRefused: boolean;
}

const SECOND_MS = 1_000;
const LOOK_EVERY_MS = 10;
/**
 * A request is assumed to reach the service by its response, or at the latest after this time. The rate window counts
 * from then.
 */
const ARRIVAL_MS = 400;
/** The smallest burst, because a race needs two requests. To lower the rate further, the time window grows instead. */
const BURST_MIN = 2;
const WINDOW_MS_MAX = 8_000;
/** A limit that allows no burst, as nginx by default, also needs a gap between requests. It applies up to this rate. */
const SPACED = { requests: 4, gapMs: 250 };
/** After a 429, the rate drops to this share of what the service has served. */
const SLOWER = 0.7;
/**
 * After this many requests without a 429, the rate grows by a tenth, so that a single 429 does not slow the whole run.
 */
const FASTER_AFTER = 40;
/**
 * Until the service has served `PROVED_RATE` requests in a second, at most `requests` from the last `ms` may be in
 * flight.
 */
const UNPROVED = { requests: 10, ms: 150 };
const PROVED_RATE = 60;

export class Pace {
  /** False once an experiment has shown that the limit refuses the second of two requests at once. */
  allowsBursts = true;
  readonly #declared: Rate | undefined;
  #learned: Rate | undefined;
  #isProved: boolean;
  #isSpaced = false;
  #tickets: Ticket[] = [];
  #queue: Promise<unknown> = Promise.resolve();
  #pausedUntil = 0;
  /** A request that got a 429. It lowers the rate after the pause, when the requests around it have ended. */
  #refused: Ticket | undefined;
  #slowedAt = 0;
  #sinceChange = 0;
  #alone: readonly Ticket[] = [];

  /** With `startsSlowly`, requests are first sent in small groups, so that an unknown rate limit refuses only a few. */
  constructor(declared?: Rate, startsSlowly = false) {
    this.#declared = declared;
    this.#isProved = !startsSlowly || declared !== undefined;
  }

  /** The largest burst that fits the rate limit, or Infinity if no limit is known. */
  get burstMax(): number {
    return Math.max(BURST_MIN, Math.min(...this.#rates().map(({ requests }) => requests)));
  }

  /**
   * Waits until `count` requests may be sent together. With `isAlone`, no other request is sent shortly before or with
   * them.
   */
  take(count: number, signal: AbortSignal, isAlone = false): Promise<readonly Ticket[]> {
    const turn = this.#queue.then(async () => {
      while (!this.#hasRoom(count, isAlone)) await sleep(LOOK_EVERY_MS, undefined, { signal });
      const sentAt = performance.now();
      const tickets = Array.from({ length: count }, () => ({ sentAt, endedAt: Infinity, isRefused: false }));
      this.#tickets.push(...tickets);
      this.#alone = isAlone ? tickets : [];
      this.#speedUp(count);
      return tickets;
    });
    // Only this caller gets an abort error. The next caller in the queue has its own signal.
    this.#queue = turn.catch(() => undefined);
    return turn;
  }

  pause(ms: number): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, performance.now() + ms);
  }

  /** Lowers the rate, but only once for all requests that were refused at the same rate. */
  slowDown(refused: Ticket): void {
    if (refused.sentAt >= this.#slowedAt) this.#refused ??= refused;
  }

  #rates(): readonly Rate[] {
    return [this.#declared ?? [], this.#learned ?? []].flat();
  }

  #hasRoom(count: number, isAlone: boolean): boolean {
    const now = performance.now();
    if (now < this.#pausedUntil || this.#alone.some((one) => arrivalOf(one) > now)) return false;
    if (this.#refused) this.#lowerRate(this.#refused);
    const keptFrom = now - Math.max(WINDOW_MS_MAX, this.#declared?.perMs ?? 0) - ARRIVAL_MS;
    if ((this.#tickets[0]?.sentAt ?? now) < keptFrom - SECOND_MS)
      this.#tickets = this.#tickets.filter(({ sentAt }) => sentAt > keptFrom);
    const usedIn = (ms: number): number => this.#tickets.filter((one) => arrivalOf(one) > now - ms).length;
    if (isAlone && usedIn(SECOND_MS) > 0) return false;
    const isSlow = this.#isSpaced && (this.#learned?.requests ?? Infinity) <= SPACED.requests;
    if ((isSlow || !this.allowsBursts) && usedIn(SPACED.gapMs) > 0) return false;
    const fits = ({ requests, perMs }: Rate): boolean => usedIn(perMs) <= Math.max(0, requests - count);
    return this.#rates().every(fits) && (count > 1 || !this.#isCrowded(now));
  }

  #isCrowded(now: number): boolean {
    if (this.#isProved) return false;
    const recent = this.#tickets.filter(({ sentAt, isRefused }) => !isRefused && sentAt > now - SECOND_MS);
    this.#isProved = recent.length >= PROVED_RATE;
    return (
      recent.filter(({ sentAt, endedAt }) => endedAt > now && sentAt > now - UNPROVED.ms).length >= UNPROVED.requests
    );
  }

  #lowerRate({ sentAt }: Ticket): void {
    const { requests = Infinity, perMs = SECOND_MS } = this.#learned ?? {};
    const served = this.#tickets.filter((one) => !one.isRefused && one.sentAt > sentAt - perMs && one.sentAt <= sentAt);
    // No longer window helps the second request of a burst.
    const isOfBurst = served.some((one) => one.sentAt === sentAt);
    const factor = this.#isSpaced && !isOfBurst ? 2 : 1;
    this.#isSpaced ||= served.length <= BURST_MIN;
    this.#learned =
      requests > BURST_MIN
        ? { requests: Math.max(BURST_MIN, Math.floor(SLOWER * Math.min(requests, served.length))), perMs }
        : { requests, perMs: Math.min(WINDOW_MS_MAX, factor * perMs) };
    this.#refused = undefined;
    this.#slowedAt = performance.now();
    this.#sinceChange = 0;
  }

  #speedUp(count: number): void {
    this.#sinceChange += count;
    if (this.#learned === undefined || this.#sinceChange < Math.min(FASTER_AFTER, 5 * this.#learned.requests)) return;
    const { requests, perMs } = this.#learned;
    this.#learned = { requests: requests + Math.max(1, Math.floor(requests / 10)), perMs };
    this.#sinceChange = 0;
  }
}

function arrivalOf({ sentAt, endedAt }: Ticket): number {
  return Math.min(endedAt, sentAt + ARRIVAL_MS);
}
