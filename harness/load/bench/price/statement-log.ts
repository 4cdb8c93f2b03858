/** Records each statement that passes a store proxy, with its times. The proxy delays no statement during this time. */
import {
  type HeldSession,
  rowsIn,
  type SentStatement,
  type StatementTap,
  type StepResult,
} from "../../../service/store-proxy/held-session.ts";
import type { StoreProxy } from "../../../service/store-proxy/store-proxy.ts";

export interface TimedStatement extends Pick<SentStatement, "statement" | "identity"> {
  /** The name that the target file gives to the store that ran this statement. */
  readonly database: string;
  /** False if the statement was pipelined: sent before the response to the previous one. */
  readonly isRoundTrip: boolean;
  /** When the statement was sent and when its result arrived, in milliseconds from `performance.now()`. */
  readonly from: number;
  until: number;
  /** True if the statement failed or found no row. */
  isEmpty: boolean;
}

/** The statements from a `begin` to its end, or one statement outside of a transaction. */
export type Transaction = readonly [TimedStatement, ...TimedStatement[]];

interface Connection {
  open: [TimedStatement, ...TimedStatement[]] | null;
  waiting: number;
}

export class StatementLog implements StatementTap {
  /** All recorded transactions, in the order in which they began. */
  readonly transactions: Transaction[] = [];
  readonly #connections = new Map<HeldSession, Connection>();
  readonly #roundTrips = new Map<string, number>();

  constructor(proxy: StoreProxy) {
    proxy.tap = this;
  }

  roundTripsTo(database: string): number {
    return this.#roundTrips.get(database) ?? 0;
  }

  sent(session: HeldSession, { statement, identity }: SentStatement): ((result: StepResult) => void) | undefined {
    if (statement.waitsInStore) return undefined;
    const { database } = session;
    const connection = this.#connections.get(session) ?? { open: null, waiting: 0 };
    this.#connections.set(session, connection);
    const from = performance.now();
    const isRoundTrip = connection.waiting === 0;
    const timed = { statement, identity, database, isRoundTrip, from, until: from, isEmpty: false };
    if (isRoundTrip) this.#roundTrips.set(database, this.roundTripsTo(database) + 1);
    // Records each Redis command (`namesKeys`) as its own transaction, because many requests share one Redis
    // connection.
    if (connection.open === null || statement.namesKeys) {
      connection.open = [timed];
      this.transactions.push(connection.open);
    } else connection.open.push(timed);
    connection.waiting += 1;
    return ({ result, hasFailed }) => {
      timed.until = performance.now();
      timed.isEmpty = hasFailed || rowsIn(result) === 0;
      connection.waiting -= 1;
      if (connection.waiting === 0 && !session.isInTransaction) connection.open = null;
    };
  }

  ended(session: HeldSession): void {
    this.#connections.delete(session);
  }
}

/**
 * Whether the statement reads, writes, or locks data. Others, such as `begin`, only manage the connection or a
 * transaction.
 */
export function touchesData({ statement: { kind, reads, writes } }: TimedStatement): boolean {
  return kind === "read" || kind === "write" || reads.length + writes.length > 0;
}
