/**
 * Shared types of generated services. A service is built from parts, one for each axis (setting) that writes to the
 * database.
 */
import type { BusinessWrite } from "../tally.ts";

export type Id = string | number;
export type Value = Id | null;
export type Row = Readonly<Record<string, Value>>;

export interface Result {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  readonly changed: number;
  /** The serial id of an inserted row. */
  readonly id: Id;
}

/** Runs one statement, with `{name}` for a table or column and `?` for a value. */
export type Query = (sql: string, ...values: readonly Value[]) => Promise<Result>;

export interface Database {
  readonly query: Query;
  /**
   * Runs `work` in a transaction. `work` calls `count` for each business write, which logs it in the tally (the ground
   * truth).
   */
  transaction<Out>(work: (query: Query, count: (write: BusinessWrite) => void) => Promise<Out>): Promise<Out>;
}

/** An order request that has passed validation. */
export interface Order {
  /** Identifies the operation. Requests with the same caller, key, and payload share it. */
  readonly operation: string;
  readonly attempt: string;
  readonly user: number;
  readonly key: string;
  readonly scopedKey: string;
  readonly fingerprint: string;
  readonly path: string;
  /** The id in the path. It names the resource that the setup request created. */
  readonly resource: string;
  readonly amount: number;
  readonly currency: unknown;
  readonly reference: string;
}

export interface Part {
  readonly schema?: readonly string[];
  /** The part's business writes, such as `{orders}` or `{users}.{points}`. A user would list them in `tables.count`. */
  readonly effects?: readonly string[];
  /** Business writes that only some orders make. A user would list them in `tables.sometimes`. */
  readonly sometimes?: readonly string[];
  /** The columns that the part adds to a business table, but that are not business writes. */
  readonly logs?: readonly string[];
  /** Runs in the background of each replica. */
  readonly job?: { readonly everyMs: number; run(database: Database): Promise<unknown> };
}

/** Thrown if another request with this idempotency key is in progress or has completed. */
export class KeyTaken extends Error {}

/** Thrown to reject an order with `status`. The order has no effect. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Thrown if the resource in the request path does not exist or is already consumed. */
export class Gone extends Error {}
