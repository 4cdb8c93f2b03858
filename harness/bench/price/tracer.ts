/** Sends single requests to a replica behind a store proxy, and tells their statements from those of its timers. */
import { setTimeout as sleep } from "node:timers/promises";
import { type StatementLog, type Transaction, touchesData } from "./statement-log.ts";

/** For how long the idle replica is heard. A slower timer meets few requests, and the medians leave it out. */
const IDLE_MS = 600;
/** Many libraries store the response just after they have sent it. */
const AFTER_RESPONSE_MS = 15;

/** Why a target has no replica behind a store proxy. */
export const NOT_STARTED = "statements are read only in a service that Idemproof starts with `start.command`";

export interface Trace {
  readonly transactions: readonly Transaction[];
  /** By `performance.now()`. */
  readonly respondedAt: number;
}

export class Tracer {
  readonly #log: StatementLog;
  readonly #idle: ReadonlySet<string | undefined>;

  /** Call it before the replica gets a request. */
  static async listen(log: StatementLog, signal: AbortSignal): Promise<Tracer> {
    const known = log.transactions.length;
    await sleep(IDLE_MS, undefined, { signal });
    return new Tracer(log, new Set(log.transactions.slice(known).flatMap((one) => beginningOf(one) ?? [])));
  }

  private constructor(log: StatementLog, idle: ReadonlySet<string>) {
    this.#log = log;
    this.#idle = idle;
  }

  /** Null: `send` has resolved to false, because the request did not get the expected response. */
  async trace(send: () => Promise<boolean>): Promise<Trace | null> {
    const { transactions } = this.#log;
    const known = transactions.length;
    if (!(await send())) return null;
    const respondedAt = performance.now();
    await sleep(AFTER_RESPONSE_MS);
    const [begun, idle] = [transactions.slice(known), this.#idle];
    return {
      // A transaction that has only begun shows later whose it is.
      get transactions() {
        return begun.filter((one) => !idle.has(beginningOf(one)));
      },
      respondedAt,
    };
  }
}

/** A job begins with the statement by which its timer looks for work. */
function beginningOf(transaction: Transaction): string | undefined {
  return transaction.find(touchesData)?.statement.text;
}
