/** What the parts of a service share. Each axis that writes to the database contributes one part. */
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
  /** `work` passes each business write to `count`, which puts it into the tally. */
  transaction<Out>(work: (query: Query, count: (write: BusinessWrite) => void) => Promise<Out>): Promise<Out>;
}

/** One valid request. */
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

/** Another request holds the key, or has completed it. */
export class KeyTaken extends Error {}

/** The order ends with this response, and without an effect. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The resource in the path does not exist, or is used up. */
export class Gone extends Error {}
