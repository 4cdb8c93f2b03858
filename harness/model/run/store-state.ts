/**
 * A snapshot of all data in one store, represented as tables of rows. A checkpoint has one such snapshot for each
 * store.
 */
import type { ColumnType } from "./role-evidence.ts";

/** Each value as text, by its column. A time is in ISO 8601 or SQL form, and is UTC unless it names its zone. */
export type Row = Readonly<Record<string, string | null>>;

export interface TableState {
  /**
   * The rows by their primary key values, joined by commas.
   * Without a primary key: by the whole row and its index among equal rows.
   */
  readonly rows: ReadonlyMap<string, Row>;
  /** The columns that identify a row. */
  readonly key: readonly string[];
  /** The columns of the table's unique keys, other than the primary key. */
  readonly unique?: readonly string[];
  /** The column types from the schema. Integer columns that are not foreign keys are left out. */
  readonly types?: Readonly<Record<string, ColumnType>>;
  /** Whether a crash of the database empties the table. */
  readonly isUnlogged?: boolean;
  /** Set if this is not a real table: the rows are the calls that the named dependency has executed at one route. */
  readonly dependency?: string;
  /** Whether the rows are jobs or messages of a queue that the service itself consumes. */
  readonly isOwnQueue?: boolean;
}

/**
 * The states of a job queue, most urgent first. `due` means that a job is running or waits for a worker. `delayed`
 * means that a job may run later.
 */
export const JOB_STATES = ["due", "delayed", "none"] as const;
export type JobState = (typeof JOB_STATES)[number];

/** A response of a user-run mock that may depend on earlier trials, because that mock cannot be restored. */
export interface Doubt {
  readonly dependency: string;
  /** The message for the user, which names the call and the fix. */
  readonly text: string;
}

/** A mock has refused a call that the target file does not describe, or has guessed the response to a lookup. */
export interface GuessedReply {
  readonly route: string;
  /** For a lookup: the dependency routes that created the objects which the lookup asks for. */
  readonly found?: readonly string[];
  /** The unknown parameters because of which a lookup has hidden an object, with commas between them. */
  readonly parameter?: string;
  /** The response body from the target file or an OpenAPI document. */
  readonly body?: unknown;
}

export interface StoreState {
  /** The tables, by the names that reports and `tables.ignore` use. A missing table is empty. */
  readonly tables: ReadonlyMap<string, TableState>;
  /** The next value of each sequence or automatic id. A descending sequence is negated, so that all counters rise. */
  readonly counters: ReadonlyMap<string, bigint>;
  /**
   * Maps a name in `counters` to the table whose primary keys that counter issues. Idemproof raises these counters to
   * give each table its own range of ids. So the map lists only counters that can hold values in the millions.
   */
  readonly idTables?: ReadonlyMap<string, string>;
  /** The most urgent state among the queued jobs. Absent if the store has no known kind of queue. */
  readonly jobs?: JobState;
  /** When the earliest delayed job is due, as a `Date.now()` value. Set only if there are delayed jobs. */
  readonly nextJobAtMs?: number;
  /**
   * Tells `write` that this is the current state, backdated by this much.
   * Queues then keep their jobs, and their timers are backdated too.
   */
  readonly agedMs?: number;
  /** How many schemas a PostgreSQL database has. */
  readonly schemaCount?: number;
  /** Tells `write` to take away the schemas that this state lacks. Otherwise it only empties their tables. */
  readonly removesSchemas?: true;
  /** The mock responses that may depend on earlier trials, in order, since the recording began. */
  readonly doubts?: readonly Doubt[];
  readonly guesses?: readonly (GuessedReply & { readonly dependency: string })[];
  /** The routes of the calls that a mock deduplicated by an idempotency key which the target file does not declare. */
  readonly mergedCalls?: readonly string[];
  /** For those routes of `mergedCalls` whose key is an event id in the body: its JSON pointer. */
  readonly mergedFields?: Readonly<Record<string, string>>;
  /** The routes of the repeated calls that a mock dropped on the guess that its provider honours keys. */
  readonly droppedCalls?: readonly string[];
  /** The routes of the calls that were rejected because their idempotency key had been used with another payload. */
  readonly mismatchedCalls?: readonly string[];
  /** Private data that the store needs to restore this state, and that is never compared. */
  readonly hidden?: unknown;
}

/** A store that the run owns. The service keeps its connections while the store is read and written. */
export interface RestorableStore extends AsyncDisposable {
  /** Reads the committed data. An unchanged table is returned as the same object, so comparing it costs nothing. */
  read(): Promise<StoreState>;
  /**
   * Restores a state without firing triggers. The state comes from `read`, perhaps with shifted counters
   * and non-key timestamps. Rejects within a few seconds if a lock of the service blocks the write.
   */
  write(state: StoreState): Promise<void>;
  /** Does what `write` and then `read` do, in fewer round trips. */
  writeAndRead?(state: StoreState): Promise<StoreState>;
}
