/** All that one store holds at one moment, as rows of tables. A checkpoint is one such state for each store of a run. */
import type { ColumnType } from "./role-evidence.ts";

/** Each value as text, by its column. A time is in ISO 8601 or SQL form, and is UTC unless it names its zone. */
export type Row = Readonly<Record<string, string | null>>;

export interface TableState {
  /** By the values of `key`, joined by commas. Without a key: by the whole row, and its number among equal rows. */
  readonly rows: ReadonlyMap<string, Row>;
  /** The columns that identify a row. */
  readonly key: readonly string[];
  /** The columns of its other unique keys. */
  readonly unique?: readonly string[];
  /** What its schema says. A column of whole numbers that is no foreign key is left out. */
  readonly types?: Readonly<Record<string, ColumnType>>;
  /** Its rows are the calls that this dependency has executed at one route. */
  readonly dependency?: string;
  /** Its rows are jobs or messages, and the service itself has taken one. */
  readonly isOwnQueue?: boolean;
}

/** `due`: a job waits for a worker, or runs. `delayed`: one may run later. The first that applies counts. */
export const JOB_STATES = ["due", "delayed", "none"] as const;
export type JobState = (typeof JOB_STATES)[number];

/** A mock of the team has given a response that it may not have given after a real restore. */
export interface Doubt {
  readonly dependency: string;
  /** A sentence with the call and the fix. */
  readonly text: string;
}

/** A mock has refused a call that the target file does not describe, or has guessed the response to a lookup. */
export interface GuessedReply {
  readonly route: string;
  /** Only for a lookup: the routes that have created the objects which it names. */
  readonly found?: readonly string[];
  /** The body that the target file or an OpenAPI document gives it. */
  readonly body?: unknown;
}

export interface StoreState {
  /** By the names that reports and `tables.ignore` use. A table that is left out has no rows. */
  readonly tables: ReadonlyMap<string, TableState>;
  /** The next value of each sequence or automatic id. */
  readonly counters: ReadonlyMap<string, bigint>;
  /** Left out if the store has no queue of a known kind. */
  readonly jobs?: JobState;
  /** Only with delayed jobs: when the first of them is due, by `Date.now()`. */
  readonly nextJobAtMs?: number;
  /** For `write`: this is the present state, made older by so much. Queues keep their jobs, and their timers age too. */
  readonly agedMs?: number;
  /** Since the start of the recording, in their order. */
  readonly doubts?: readonly Doubt[];
  readonly guesses?: readonly (GuessedReply & { readonly dependency: string })[];
  /** The site of each call that took no effect only because of a key which the target file does not declare. */
  readonly mergedCalls?: readonly string[];
  /** The site of each call that was refused because another payload had used its key. */
  readonly mismatchedCalls?: readonly string[];
  /** What else the store needs to come back to this state. It is not compared. */
  readonly hidden?: unknown;
}

/** A store that the run owns. The service keeps its connections while the store is read and written. */
export interface RestorableStore extends AsyncDisposable {
  /** What is committed. A table that has not changed since the last call is the same object, so it costs nothing to compare. */
  read(): Promise<StoreState>;
  /**
   * Makes the store hold this state, and fires no trigger. The state comes from `read`, but may have other counters, and
   * other times outside of `key`. Rejects within a few seconds if the service holds a lock that is in the way.
   */
  write(state: StoreState): Promise<void>;
}
