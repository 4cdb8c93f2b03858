/** Keeps a load within its allowed number of requests, and reports how a rate limit or `--max-objects` affected it. */
import { counted } from "../../core/counted.ts";
import { sameSteadyBody } from "../../model/run/response-values.ts";
import type { Outcome, Responded } from "../../model/target/operation.ts";
import type { Ticket } from "../../operations/run/remote/pace.ts";
import type { LoadPlan } from "../load-plan.ts";
import { type Allowance, isThrottled } from "./allowance.ts";

/** The part of the request budget that is reserved for the health check and the retries after the traffic. */
export const KEPT = { share: 1 / 8, least: 3, most: 30 };

/** The responses for one idempotency key so far: how many were throttled, and the first success. */
export interface KeyLog {
  throttled: number;
  success?: Responded;
}

interface Landing {
  readonly ticket: Ticket | undefined;
  /** True if this is the only request with its key. A 429 then means a rate limit, and not a concurrent duplicate. */
  readonly isAlone: boolean;
  readonly isSuccess: boolean;
  readonly volatile: readonly string[] | undefined;
}

export class RemoteTraffic {
  /** Each replay had the bytes of its first response, apart from volatile fields. Undefined: there was no replay. */
  areReplaysVerbatim: boolean | undefined;
  readonly allowance: Allowance;
  readonly #end = new AbortController();
  readonly #kept: number;
  readonly #signal: AbortSignal;
  #throttled = 0;
  #hasMetLimit = false;
  #hasRaced = false;

  constructor(allowance: Allowance, signal: AbortSignal) {
    this.allowance = allowance;
    this.#signal = signal;
    this.#kept = Math.min(KEPT.most, Math.max(KEPT.least, Math.floor(KEPT.share * allowance.left)));
  }

  /** Aborted when no further operation may start. */
  get over(): AbortSignal {
    return this.#end.signal;
  }

  /**
   * Whether a new operation may start. The request budget must have room for two requests: the original and its
   * duplicate.
   */
  mayStart(): boolean {
    if (this.allowance.left < this.#kept + 2 || this.allowance.isBlocked) this.#end.abort();
    return !this.over.aborted;
  }

  /** Admits a request of the traffic. Returns null if it must not be sent. */
  admit(): null | undefined {
    return this.allowance.take(this.#kept) ? undefined : null;
  }

  /**
   * Admits a request before or after the traffic, which obeys the rate limit. Resolves to null if it must not be sent.
   */
  turn(): Promise<Ticket | null> {
    return this.allowance.turn(this.#signal);
  }

  land(outcome: Outcome, log: KeyLog, { ticket, isAlone, isSuccess, volatile }: Landing): void {
    if (isSuccess && outcome.kind === "responded") {
      if (log.success && this.areReplaysVerbatim !== false)
        this.areReplaysVerbatim = sameSteadyBody(log.success.body, outcome.body, volatile);
      log.success ??= outcome;
    }
    this.allowance.land(outcome, ticket);
    if (ticket !== undefined || !isThrottled(outcome)) return;
    this.#throttled += 1;
    log.throttled += 1;
    this.#hasMetLimit ||= isAlone;
  }

  /** Call this when a request and its duplicate have ended. */
  noteRace({ throttled }: KeyLog): void {
    this.#hasRaced ||= throttled === 0 || (throttled === 1 && !this.#hasMetLimit);
  }

  /** Explains why no more requests can be sent after the traffic. Null if they can. */
  get whyStopped(): string | null {
    if (this.allowance.isBlocked)
      return "the service responds with 429 for over a minute, so the load has ended: wait until its limit is renewed";
    return this.allowance.left > 0 ? null : "no request was left to see the service recover: raise --max-objects";
  }

  gaps({ mix, thresholds, changeLimits }: LoadPlan): readonly string[] {
    const hasLimits = thresholds.length + changeLimits.length > 0;
    return [
      mix.duplicates > 0 &&
        !this.#hasRaced &&
        "no request and its duplicate were served together: lower --rate, or raise --mix duplicates= or --max-objects",
      this.#isCapped && hasLimits && "the thresholds saw only a part of the load: raise --max-objects",
    ].filter((one) => one !== false);
  }

  get notes(): readonly string[] {
    const throttled = `${counted(this.#throttled, "request")} of the traffic got 429 or other throttling`;
    return [
      this.#isCapped && "the traffic ended early, at its bound of objects: --max-objects allows more",
      this.#hasMetLimit && `the load went beyond the rate limit: ${throttled}. They count as shed, and are no harm`,
      !this.#hasMetLimit && this.allowance.remote.rate !== undefined && "the rate limit refused no new operation",
    ].filter((one) => one !== false);
  }

  get #isCapped(): boolean {
    return this.over.aborted && !this.allowance.isBlocked;
  }
}
