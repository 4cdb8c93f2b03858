/**
 * The evidence on what each table is for, from the schema, the stored values, and experiments.
 * Names of tables and columns are not used.
 */

export interface RoleEvidence {
  /** The tables whose new rows contain the request's idempotency key, or its hash. */
  readonly holdsKey: readonly string[];
  /**
   * The tables that store an idempotency key with its response, or with nothing but timestamps and hashes. If no table
   * shows the key, the copies of the response that expire in Redis, or that a hash identifies.
   */
  readonly keyRecords: readonly string[];
  /** The records of keys in Redis from which an experiment has got a retry's response. */
  readonly replayed?: readonly string[];
  /** The tables that the service reads without a request, such as a job queue. */
  readonly polled: readonly string[];
  /** The tables that a request writes but leaves unchanged in the end, such as a table of locks. */
  readonly transient: readonly string[];
  /** The tables that a request refills after they are emptied, without any other change in its result. */
  readonly caches: readonly string[];
  /** The expiring Redis keys that act as rate limiters: they count even a refused, anonymous request. */
  readonly rateLimiters: readonly string[];
  /**
   * The tables to which a repeat adds a row without an amount, while it skips its booking. `marked`: that row differs
   * from the first one, so the service knows that it is a repeat.
   */
  readonly repeatLogs?: RepeatLogs;
  /** Absent if the route takes no row with `skip locked`. */
  readonly rowPools?: RowPools;
  /** Only an experiment shows the key of this route, and the owner has not said that it binds its payload. */
  readonly isKeyOnlyMeasured?: true;
  /** The calls that have an address or a sentence, as a mail does. */
  readonly messages: readonly string[];
  /** What is known about each numeric column that the test writes, by `table.column`. */
  readonly numbers: Readonly<Record<string, NumberEvidence>>;
}

export const NO_EVIDENCE: RoleEvidence = {
  holdsKey: [],
  keyRecords: [],
  polled: [],
  transient: [],
  caches: [],
  rateLimiters: [],
  messages: [],
  numbers: {},
};

export type RepeatLogs = Readonly<Record<string, "marked" | "equal">>;

/** The tables from which a request takes any free row, each with the columns to which it copies that row's values. */
export type RowPools = Readonly<Record<string, readonly string[]>>;

/** `id`: a primary or foreign key. `label`: a text or a boolean. `decimal`: a type with fractions. */
export type ColumnType = "id" | "label" | "decimal";

export interface NumberEvidence {
  readonly type?: ColumnType;
  /** Every value of the column is the id of a row, or a segment of the request's path. */
  readonly isKnownId?: true;
  /** The request fields whose value equals the stored number. */
  readonly fields?: readonly string[];
  /** Some request books this number, or moves it by an amount. */
  readonly isAmount?: true;
  /** Each new row continues the sum of an earlier row. */
  readonly isRunningSum?: true;
}
