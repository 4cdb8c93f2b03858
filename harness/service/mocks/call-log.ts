/** Logs every call to an environment's mocks, with the operations that could have made the call. */

import { siteOf } from "../../model/run/outbound.ts";
import { redacted } from "../../model/target/secrets.ts";
import { NewsFeed } from "./news-feed.ts";
import { Owners } from "./owners.ts";
import type { Arrival, SeenCall } from "./seen-call.ts";
import { Ties } from "./ties.ts";

export interface CallObserver {
  added(call: SeenCall): void;
  ended(call: SeenCall): void;
  refused(host: string): void;
}

export class CallLog {
  observer: CallObserver | undefined;
  readonly owners = new Owners();
  readonly news = new NewsFeed();
  readonly calls: SeenCall[] = [];
  readonly refusedHosts = new Set<string>();
  readonly #guesses: Ties;
  readonly #isKept: boolean;
  readonly #isLate: (site: string) => boolean;
  readonly #secrets: readonly string[];
  /** Decides whether a call that names no operation may be attributed to the only running operation. */
  takesAlone: (call: Arrival) => boolean = () => false;
  /** Calls to background routes are ignored when waiting for the calls to stop. */
  isBackground: (site: string) => boolean = () => false;
  #open = 0;
  #lastAt = -Infinity;
  #lastLateAt = -Infinity;

  /** If `isKept` is false, calls are not stored. A benchmark uses this, because it does not check calls. */
  constructor(isKept: boolean, isLate: (site: string) => boolean, secrets: readonly string[] = []) {
    this.#secrets = secrets;
    this.#isKept = isKept;
    this.#isLate = isLate;
    this.#guesses = new Ties(this.owners, { isLate, isGuess: true });
  }

  /** The time since the last write call ended, or 0 while any call is in progress. */
  get quietMs(): number {
    return this.#open > 0 ? 0 : performance.now() - this.#lastAt;
  }

  add(given: Arrival): SeenCall {
    // Redact the route, because a webhook path can be a secret and routes appear in faults, steps, and reports.
    const arrival = { ...given, route: redacted(given.route, this.#secrets) };
    const at = performance.now();
    const call: SeenCall = {
      ...arrival,
      at,
      flights: this.owners.flightsAt(arrival.replica),
      lingering: this.owners.lingering(siteOf(arrival), at),
      followsInterruption: this.owners.hasInterrupted,
      alone: this.takesAlone(arrival) ? this.owners.alone : undefined,
      ...{ result: "failed", made: {}, guess: null, isFired: false, isAwaited: false },
    };
    this.#open += 1;
    this.observer?.added(call);
    if (!this.#isKept) return call;
    call.guess = this.#guesses.of(call);
    this.#place(call);
    this.calls.push(call);
    return call;
  }

  #place(call: SeenCall): void {
    const [owner, site] = [call.guess?.owner, siteOf(call)];
    if (owner !== undefined) {
      call.nth = (owner.arrivals.get(site) ?? 0) + 1;
      owner.arrivals.set(site, call.nth);
    }
    const isInFlight = call.flights.some((flight) => owner === undefined || flight.owner === owner);
    if (isInFlight || call.noun === null || this.isBackground(site)) return;
    const since = Math.max(this.#lastLateAt, owner?.landedAt ?? this.owners.landedAt);
    if (Number.isFinite(since)) call.delayMs = call.at - since;
    this.#lastLateAt = call.at;
  }

  /**
   * Whether a request waits for this call. Only such calls are steps of an interleaving, unlike those of background
   * jobs.
   */
  isOfRequest(call: SeenCall): boolean {
    return !this.#isLate(siteOf(call)) && call.flights.some(({ owner }) => owner === call.guess?.owner);
  }

  refuse(host: string): void {
    this.refusedHosts.add(host);
    this.observer?.refused(host);
  }

  end(call: SeenCall): void {
    this.observer?.ended(call);
    this.#open -= 1;
    const now = performance.now();
    if (call.noun !== null && !this.isBackground(siteOf(call))) this.#lastAt = now;
    call.isAwaited = call.flights.some(({ isOver }) => !isOver);
    if (call.guess === null) return;
    this.#guesses.learn(call, call.guess);
    call.guess.owner.lastCallAt = now;
    const isDecided = call.result === "executed" || (call.result === "declined" && !call.isUnstored);
    if (isDecided) call.guess.owner.decided.add(siteOf(call));
  }
}
