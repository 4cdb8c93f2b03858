/**
 * The meter paces, counts, and limits all requests to a service that Idemproof did not start. A broken service may
 * create an object for any writing request, whatever it responds. So the limit on objects is applied to writing
 * requests.
 */

import { Failure } from "../../../core/fail.ts";
import { onceFor } from "../../../core/once-for.ts";
import { sendOnce } from "../../../http/burst/send-once.ts";
import { retryAfterMs } from "../../../model/run/retry-policy.ts";
import type { SkipKind } from "../../../model/run/skip-kind.ts";
import type { Spending } from "../../../model/run/spending.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import type { Remote } from "../../../model/target/remote.ts";
import type { Target } from "../../../model/target/target.ts";
import { isLikelyLimit, isServed, kindOf, LimitRefusals, maySignalLimit, statusOf } from "./limit-refusals.ts";
import { Pace, type Ticket } from "./pace.ts";

export interface Bound {
  readonly writes: number;
  readonly reads: number;
}

export interface Write {
  readonly attempt: Attempt;
  readonly ticket: Ticket;
  /** Absent while the request is in flight. */
  outcome?: Outcome;
}

interface Read {
  readonly ticket: Ticket;
  readonly outcome: Outcome;
}

/** Thrown when no further request may be sent. */
export class Spent extends Failure {
  readonly kind: SkipKind;

  constructor(message: string, kind: SkipKind = "other") {
    super("usage", message);
    this.kind = kind;
  }
}

/**
 * Limits for the pause after a 429 without `Retry-After`. Within them, the pause equals the time that the request has
 * waited so far.
 */
const PAUSE_MS = { least: 1_000, most: 16_000 };
/** The longest total wait after a 429. It lets a per-minute rate limit reset twice. */
const PATIENCE_MS = 130_000;

/** A refused read is sent again after each of these pauses. */
const READ_PAUSES_MS = [1_000, 2_000];

export class Meter {
  readonly remote: Remote;
  readonly pace: Pace;
  readonly writes: Write[] = [];
  readonly limits = new LimitRefusals();
  bound: Bound;
  /** Some request has succeeded, so the credentials are right. */
  hasServed = false;
  /** A list that fails now and then looks throttled too, so what reads show does not excuse a write. */
  readonly #readLimits = new LimitRefusals();
  /** The kinds of refusals that a read still got after its pauses. */
  readonly #lasting = new Set<string>();
  readonly #servedPaths = new Set<string>();
  #admitted = 0;
  #reads = 0;
  readonly #throttled = new Set<Ticket>();
  #exhausted: Spent | undefined;

  constructor(remote: Remote) {
    this.remote = remote;
    this.pace = new Pace(remote.rate, remote.isDirect);
    this.bound = { writes: remote.objectsMax ?? Infinity, reads: Infinity };
  }

  get writesLeft(): number {
    return this.bound.writes - this.#admitted;
  }

  get counts(): Spending {
    const statuses = [...new Set([...this.limits.statuses, ...this.#readLimits.statuses])];
    return {
      writes: this.writes.length,
      reads: this.#reads,
      throttled: this.#throttled.size,
      ...(statuses.length > 0 && { throttlesWith: statuses }),
    };
  }

  /** Waits until these attempts may be sent together, or throws `Spent`. Call `land` when each attempt has ended. */
  async admit(attempts: readonly Attempt[], signal: AbortSignal, isAlone = false): Promise<readonly Write[]> {
    if (this.#exhausted) throw this.#exhausted;
    if (attempts.length > this.writesLeft) throw this.#beyondBound();
    this.#admitted += attempts.length;
    const tickets = await this.pace.take(attempts.length, signal, isAlone);
    if (this.#exhausted) throw this.#exhausted;
    const writes = attempts.flatMap((attempt, at) => (tickets[at] ? { attempt, ticket: tickets[at] } : []));
    this.writes.push(...writes);
    return writes;
  }

  land(write: Write, outcome: Outcome): void {
    write.outcome = outcome;
    this.#end(write.ticket, outcome);
  }

  /** An experiment has shown that this refusal is throttling. That holds for the earlier ones too. */
  learnLimit(refusal: Outcome): void {
    this.limits.add(refusal);
    for (const { ticket } of this.writes.filter(({ outcome }) => kindOf(outcome) === kindOf(refusal))) {
      ticket.isRefused = true;
      this.noteThrottled(ticket, true);
    }
  }

  /** Pauses all requests for as long as this 429 asks. `waitedMs` is the time since the request's first 429. */
  pauseAfter(outcome: Outcome, waitedMs = 0): void {
    const isTold = outcome.kind === "responded" && outcome.headers["retry-after"] !== undefined;
    const ownMs = Math.min(PAUSE_MS.most, Math.max(PAUSE_MS.least, isTold ? waitedMs / 4 : waitedMs));
    const ms = Math.max(ownMs, retryAfterMs(outcome, Infinity));
    if (waitedMs + ms <= PATIENCE_MS) this.pace.pause(ms);
    else
      this.#exhausted ??= new Spent(
        `the service responds with ${statusOf(outcome)} for ${Math.round((waitedMs + ms) / 1000)} s or longer: wait until its limit is renewed, and name it, such as --rate-limit 1000/h`,
      );
  }

  /** Counts a request that the rate limit refused. Only the first refusal of a request lowers the sending rate. */
  noteThrottled(ticket: Ticket, isFirst: boolean): void {
    this.#throttled.add(ticket);
    if (isFirst) this.pace.slowDown(ticket);
  }

  /** As `sendOnce`, for a request that is no attempt. It sends the request again after throttling. */
  readonly read: typeof sendOnce = async (url, request, options) => {
    const suspects: Read[] = [];
    for (let refusedAt: number | undefined; ; ) {
      if (this.#exhausted) throw this.#exhausted;
      if (this.#reads >= this.bound.reads)
        throw new Spent(
          `the run has read its bound of ${this.bound.reads} pages: narrow the list with a filter in --effects`,
        );
      this.#reads += 1;
      const [ticket] = await this.pace.take(1, options.signal);
      const outcome = await sendOnce(url, request, options);
      if (ticket === undefined) return outcome;
      this.#end(ticket, outcome);
      ticket.isRefused ||= this.#readLimits.has(outcome);
      if (!ticket.isRefused) {
        if (request.method === "GET" && this.#readsAgain(request.path, { ticket, outcome }, suspects)) continue;
        return outcome;
      }
      this.noteThrottled(ticket, refusedAt === undefined);
      refusedAt ??= performance.now();
      this.pauseAfter(outcome, performance.now() - refusedAt);
    }
  };

  /** A read is its own experiment: it was throttled if it works after a pause. `earlier` collects its refusals. */
  #readsAgain(path: string, read: Read, earlier: Read[]): boolean {
    const { outcome } = read;
    if (isServed(outcome)) {
      this.#servedPaths.add(path);
      for (const one of earlier) {
        one.ticket.isRefused = true;
        this.#readLimits.add(one.outcome);
        this.noteThrottled(one.ticket, true);
      }
    }
    const isSuspect = this.#servedPaths.has(path) ? maySignalLimit(outcome) : isLikelyLimit(outcome);
    if (!isSuspect || this.#lasting.has(kindOf(outcome))) return false;
    const pauseMs = READ_PAUSES_MS[earlier.push(read) - 1];
    if (pauseMs === undefined) this.#lasting.add(kindOf(outcome));
    else this.pace.pause(Math.max(pauseMs, retryAfterMs(outcome)));
    return pauseMs !== undefined;
  }

  #end(ticket: Ticket, outcome: Outcome): void {
    ticket.endedAt = performance.now();
    ticket.isRefused = this.limits.has(outcome);
    this.hasServed ||= isServed(outcome);
  }

  #beyondBound(): Spent {
    const { writes } = this.bound;
    return this.remote.objectsMax === undefined
      ? new Spent(`the run has reached its bound of ${writes} requests that write: allow more with --max-objects`)
      : new Spent(`a further request could exceed --max-objects ${writes}: raise it`, "no-objects");
  }
}

const meters = onceFor((remote: Remote) => new Meter(remote));

/**
 * All environments of a run use the same remote service, so they share one meter. Undefined if Idemproof starts the
 * service.
 */
export function meterOf({ remote }: Pick<Target, "remote">): Meter | undefined {
  return remote && meters(remote);
}

/** Whether the write overlapped with another request that had the same key and did not get a 429. */
export function hasRival({ attempt, ticket }: Write, writes: readonly Write[]): boolean {
  const overlaps = (other: Ticket): boolean => other.sentAt <= ticket.endedAt && ticket.sentAt < other.endedAt;
  const sameKey = writes.filter((one) => attempt.key !== null && one.attempt.key === attempt.key);
  return sameKey.some((one) => one.ticket !== ticket && !one.ticket.isRefused && overlaps(one.ticket));
}
