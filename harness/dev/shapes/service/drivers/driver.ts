/** What a service needs from the client library of a store. */
import type { Outcome } from "../../tally.ts";
import type { Query } from "../part.ts";

export interface Connection {
  readonly query: Query;
  /** A broken connection is closed instead of used again. */
  release(isBroken: boolean): void;
}

export interface Driver extends AsyncDisposable {
  connect(): Promise<Connection>;
  readonly begin: string;
  /** The statements that create the tally's own tables, outside the service's database. */
  readonly tallySchema: readonly string[];
  /** Runs before the commit. Returns a receipt, by which `outcomeOf` can find the transaction after a fault. */
  receiptOf(query: Query): Promise<string>;
  /** Returns the outcome of a transaction, or undefined while it is open. */
  outcomeOf(query: Query, receipt: string): Promise<Outcome | undefined>;
  kindOf(error: unknown): "duplicate" | "deadlock" | undefined;
}

/** Enough for a burst to overlap, and few enough to keep a run cheap. */
export const POOL_SIZE = 6;
