/**
 * Counts the requests of a load or a bench with `--url` or `--rate-limit`, which use their own sender. The `Meter`
 * counts the initial requests and the pages of a list. Both counts share one bound.
 */

import { onceFor } from "../../core/once-for.ts";
import { retryAfterMs } from "../../model/run/retry-policy.ts";
import type { Spending } from "../../model/run/spending.ts";
import { meantStatus } from "../../model/target/inner-error.ts";
import type { Attempt, Outcome } from "../../model/target/operation.ts";
import type { Remote } from "../../model/target/remote.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import { idIn, idPointers, listedOf, mayHideObject, spendingAt } from "../../operations/run/remote/created.ts";
import { type Meter, meterOf } from "../../operations/run/remote/meter.ts";
import type { Ticket } from "../../operations/run/remote/pace.ts";
import { IDS_MAX } from "../report/spent-words.ts";
import { TrafficLimit } from "./traffic-limit.ts";

/**
 * Without `Retry-After`, the pause doubles until a request is served. The longest pause covers a one-minute rate limit.
 */
const PAUSE_MS = { least: 1_000, most: 65_000 };

export class Allowance {
  /**
   * True if the service's rate limit requires a longer pause than `PAUSE_MS.most`. No further operation starts then.
   */
  isBlocked = false;
  readonly limit: TrafficLimit;
  readonly #meter: Meter;
  readonly #ids = new Set<string>();
  #idOf: ((outcome: Outcome) => string) | undefined;
  #writes = 0;
  #throttled = 0;
  #isUncertain = false;
  #pause = { ms: 0, from: 0 };

  constructor(meter: Meter) {
    this.#meter = meter;
    this.limit = new TrafficLimit(meter);
  }

  get remote(): Remote {
    return this.#meter.remote;
  }

  /** Requests that may still be sent. */
  get left(): number {
    return this.#meter.writesLeft - this.#writes;
  }

  /**
   * Counts a request that ignores the rate limit. Returns false if it must not be sent, because only `kept` requests
   * are left.
   */
  take(kept = 0): boolean {
    if (this.left <= kept) return false;
    this.#writes += 1;
    return true;
  }

  /** Waits until the rate limit has room for a request. Returns null if the request must not be sent. */
  async turn(signal: AbortSignal): Promise<Ticket | null> {
    if (this.isBlocked || this.left <= 0) return null;
    // This wait rejects only if the signal aborts.
    const [ticket] = await this.#meter.pace.take(1, signal).catch(() => []);
    return ticket && !this.isBlocked && this.take() ? ticket : null;
  }

  /** Records an outcome. A 429 delays all requests that wait in `turn`. */
  land(outcome: Outcome, ticket?: Ticket): void {
    const isRefused = isThrottled(outcome) || this.#meter.limits.has(outcome);
    this.#isUncertain ||= !isRefused && mayHideObject(outcome);
    if (ticket) Object.assign(ticket, { endedAt: performance.now(), isRefused });
    if (isRefused) this.#slowDown(outcome, ticket);
    else {
      this.#pause.ms = 0;
      this.#noteId(outcome);
    }
  }

  /** Whether responses must be kept. If the listed rows have no marker, only the responses link them to operations. */
  get keepsResponses(): boolean {
    return listedOf(this.#meter).traffic !== undefined;
  }

  /** Keeps a finished request if the list needs it. `attempt` may be a JSON string. */
  keep(attempt: Attempt | string, outcome: Outcome, tookMicros: number): void {
    const endedAt = performance.now();
    listedOf(this.#meter).traffic?.push({
      attempt: typeof attempt === "string" ? JSON.parse(attempt) : attempt,
      outcome,
      ticket: { sentAt: endedAt - tookMicros / 1000, endedAt, isRefused: isThrottled(outcome) },
    });
  }

  spent(secrets: readonly string[]): Spending {
    const { writes, throttled, ...others } = spendingAt(this.#meter, this.#isUncertain);
    for (const { outcome } of this.#meter.writes) if (outcome) this.#noteId(outcome);
    const ids = [...new Set([...this.#ids, ...listedOf(this.#meter).ids])].filter(Boolean);
    return {
      writes: writes + this.#writes,
      ...others,
      throttled: throttled + this.#throttled,
      ...(this.remote.isDirect && { created: ids.map((id) => redacted(id, secrets)) }),
    };
  }

  #slowDown(outcome: Outcome, ticket: Ticket | undefined): void {
    this.#throttled += 1;
    if (ticket && ticket.sentAt > this.#pause.from)
      this.#pause = { ms: Math.max(PAUSE_MS.least, 2 * this.#pause.ms), from: performance.now() };
    const ms = Math.max(PAUSE_MS.least, this.#pause.ms, retryAfterMs(outcome, Infinity));
    if (ms > PAUSE_MS.most) this.isBlocked = true;
    else this.#meter.pace.pause(ms);
    if (ticket) this.#meter.pace.slowDown(ticket);
  }

  #noteId(outcome: Outcome): void {
    if (!this.remote.isDirect || this.#ids.size >= IDS_MAX) return;
    const id = this.#idReader(outcome)?.(outcome);
    if (id) this.#ids.add(id);
  }

  /** Finds the id field of a successful response by comparing an initial response with a later one. */
  #idReader(later: Outcome) {
    if (this.#idOf !== undefined || !isAccepted(later)) return this.#idOf;
    const first = this.#meter.writes.find(({ outcome }) => outcome !== later && isAccepted(outcome));
    if (first === undefined) return undefined;
    const { idAt = idPointers(first, { ...first, outcome: later })[0] } = listedOf(this.#meter);
    this.#idOf = (outcome) => (idAt === undefined ? "" : idIn({ ...first, outcome }, idAt));
    return this.#idOf;
  }
}

const allowances = onceFor((meter: Meter) => new Allowance(meter));

/** Returns the target's shared request counter, or undefined if neither `--url` nor `--rate-limit` is set. */
export function allowanceOf(target: Pick<Target, "remote">): Allowance | undefined {
  const meter = target.remote?.isDirect || target.remote?.rate ? meterOf(target) : undefined;
  return meter && allowances(meter);
}

export function isThrottled(outcome: Outcome): boolean {
  return outcome.kind === "responded" && meantStatus(outcome) === 429;
}

function isAccepted(outcome: Outcome | undefined): boolean {
  return outcome?.kind === "responded" && outcome.status < 400;
}
