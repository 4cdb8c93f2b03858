/** The keys of a journey's users who gave up. They are retried after the load, while the service is idle. */

import { grouped } from "../../core/grouped.ts";
import { isRetryInTime } from "../../model/run/retry-policy.ts";
import type { Contract } from "../../model/target/contract.ts";
import type { Micros } from "../../model/target/operation.ts";
import { retrySignalOf, saysInProgress } from "../../model/target/retry-signal.ts";
import { storesErrors } from "../../operations/judge/evidence/excuses/errors.ts";
import { needsRetry, retryAfterLoad, SAMPLE_MAX } from "../traffic/last-retries.ts";
import type { Transport } from "../traffic/transport.ts";
import type { Books } from "./books.ts";
import type { JourneyStep } from "./journey.ts";
import type { KeyEvidence } from "./key-evidence.ts";
import { type Answer, statusOf, type User } from "./user.ts";

/** Limits for the final retries. They skip older keys, which the service may have forgotten. */
const LAST_RETRIES = { count: 1_000, ageMicros: 180_000_000, withinMicros: 15_000_000 };

export interface KeyParts {
  readonly contract: Contract;
  readonly patienceMs?: number | undefined;
  readonly now: () => Micros;
  readonly stop: AbortController;
}

interface OpenKey {
  readonly user: User;
  readonly step: JourneyStep;
  readonly next: JourneyStep | undefined;
  readonly begunAt: Micros;
  last: Answer;
}

export class OpenKeys {
  readonly #open = new Set<OpenKey>();
  readonly #parts: KeyParts;
  readonly #books: Books;
  readonly #evidence: KeyEvidence;

  constructor(parts: KeyParts, books: Books, evidence: KeyEvidence) {
    this.#parts = parts;
    this.#books = books;
    this.#evidence = evidence;
  }

  add(one: OpenKey): void {
    this.#open.add(one);
    const [oldest] = this.#open;
    if (oldest && this.#open.size > LAST_RETRIES.count) this.#open.delete(oldest);
  }

  /** Retries each key once. Each success narrows the expected range of the sums. The others stay for a later call. */
  async retry(transport: Transport): Promise<void> {
    const { now, stop } = this.#parts;
    const endAt = now() + LAST_RETRIES.withinMicros;
    for (const one of this.#open)
      if (!stop.signal.aborted && now() < endAt && now() - one.begunAt < LAST_RETRIES.ageMicros)
        await this.#send(one, transport);
  }

  /** Retries some locked keys of each step until their lease must have ended, and notes those that stay locked. */
  async outwait(transport: Transport): Promise<void> {
    const { contract, patienceMs, now, stop } = this.#parts;
    const locked = [...this.#open].filter((one) => needsRetry(contract, one.last.outcome) && !this.#isOfRoute(one));
    const sample = [...grouped(locked, ({ step }) => step).values()].flatMap((own) => own.slice(-SAMPLE_MAX));
    const wait = async (one: OpenKey): Promise<void> => {
      const send = async () => {
        // After its retention, a key rightly takes effect again.
        if (!isRetryInTime(contract, one.begunAt, now())) return null;
        await this.#send(one, transport);
        return this.#isOfRoute(one) ? null : one.last.outcome;
      };
      const last = await retryAfterLoad({ contract, patienceMs, slowMs: null, now, signal: stop.signal, send });
      if (last !== null) this.#evidence.note("locked", one.step, one.user, last);
    };
    await Promise.all(sample.map(wait));
    // If the sample's leases have ended, so have the others.
    if (sample.some((one) => !this.#open.has(one))) await this.retry(transport);
  }

  /** Whether the last response is a result of the route, although its status could mean that the key is locked. */
  #isOfRoute({ step, last }: OpenKey): boolean {
    const { contract } = this.#parts;
    const [{ outcome, is }, status] = [last, statusOf(last)];
    if (outcome.kind !== "responded") return false;
    if (is === "recorded" || this.#evidence.isFirstRefusal(step, outcome)) return true;
    if (saysInProgress(outcome)) return false;
    if (status >= 500) return storesErrors(contract);
    // A service that refuses the repeat of a success may give that response for a finished key.
    return status === step.repeat?.status || retrySignalOf(contract, outcome) !== "retry";
  }

  async #send(one: OpenKey, transport: Transport): Promise<void> {
    const { user, step, next } = one;
    const counts = this.#books.of(step);
    counts.repeats += 1;
    one.last = await user.send(step, transport);
    if (one.last.is !== "recorded") return;
    this.#open.delete(one);
    this.#evidence.noteSuccess(step, user, one.last);
    counts.open -= 1;
    counts.done += 1;
    if (next) this.#books.of(next).unsent += 1;
  }
}
