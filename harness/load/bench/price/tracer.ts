/**
 * Sends single requests to a replica behind a store proxy, and separates their statements from those of background
 * timers.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type StatementLog, type Transaction, touchesData } from "./statement-log.ts";

/**
 * How long the idle replica is observed to find its timers. A slower timer overlaps few requests, so it does not affect
 * the medians.
 */
const IDLE_MS = 600;
/** Tracing continues for this long, because many libraries store the response right after they have sent it. */
const AFTER_RESPONSE_MS = 15;
/** While a request still sends statements, tracing continues for up to this many further waits. */
const WAITS_MAX = 20;

/** The message for a target whose statements cannot be traced, because Idemproof did not start it. */
export const NOT_STARTED = "statements are read only in a service that Idemproof starts with `start.command`";

export interface Trace {
  readonly transactions: readonly Transaction[];
  /** When the response arrived, in milliseconds from `performance.now()`. */
  readonly respondedAt: number;
}

export class Tracer {
  readonly #log: StatementLog;
  readonly #idle: ReadonlySet<string | undefined>;

  /** Learns which statements the idle replica sends. Call this before the replica gets any request. */
  static async listen(log: StatementLog, signal: AbortSignal): Promise<Tracer> {
    const known = log.transactions.length;
    await sleep(IDLE_MS, undefined, { signal });
    return new Tracer(log, new Set(log.transactions.slice(known).flatMap((one) => beginningOf(one) ?? [])));
  }

  private constructor(log: StatementLog, idle: ReadonlySet<string>) {
    this.#log = log;
    this.#idle = idle;
  }

  /** Returns null if `send` resolves to false, which means that the response was not the expected one. */
  async trace(send: () => Promise<boolean>): Promise<Trace | null> {
    const { transactions } = this.#log;
    const known = transactions.length;
    if (!(await send())) return null;
    const respondedAt = performance.now();
    const idle = this.#idle;
    const own = () => transactions.slice(known).filter((one) => !idle.has(beginningOf(one)));
    for (let waits = 0; waits <= WAITS_MAX; waits += 1) {
      const from = performance.now();
      await sleep(AFTER_RESPONSE_MS);
      // A statement that has no result yet ends where it began.
      if (
        own()
          .flat()
          .every((one) => one.until > one.from && one.until < from)
      )
        break;
    }
    const begun = transactions.slice(known);
    return {
      // A getter, because only later statements show whether a newly begun transaction belongs to a timer.
      get transactions() {
        return begun.filter((one) => !idle.has(beginningOf(one)));
      },
      respondedAt,
    };
  }
}

/** The first data statement. It identifies a background job, which begins by polling for work. */
function beginningOf(transaction: Transaction): string | undefined {
  return transaction.find(touchesData)?.statement.text;
}
