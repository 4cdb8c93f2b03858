/** The common interface to the database clients of generated services. */
import type { Outcome } from "../../tally.ts";
import type { Query } from "../part.ts";

export interface Connection {
  readonly query: Query;
  /** Returns the connection to the pool, or closes it if `isBroken` is true. */
  release(isBroken: boolean): void;
}

export interface Driver extends AsyncDisposable {
  connect(): Promise<Connection>;
  readonly begin: string;
  /** The statements that create the tally's own tables, outside the service's database. */
  readonly tallySchema: readonly string[];
  /**
   * Returns an id ("receipt") for the open transaction. After a fault, `outcomeOf` uses it to check whether the
   * transaction committed.
   */
  receiptOf(query: Query): Promise<string>;
  /** Returns the outcome of a transaction, or undefined while it is open. */
  outcomeOf(query: Query, receipt: string): Promise<Outcome | undefined>;
  kindOf(error: unknown): "duplicate" | "deadlock" | undefined;
}

/** Enough connections for concurrent requests to overlap, but few enough to keep a run cheap. */
export const POOL_SIZE = 6;
