/** A stream of one database's committed changes during a run. The interface is the same for every kind of store. */
import type { UnreadWrite } from "../../../model/run/writes.ts";

export interface ChangeLog extends AsyncDisposable {
  /** Sentences for the report that describe the changes that this log cannot show. */
  readonly omitted: readonly string[];
  /** The tables whose changes the log no longer shows, named as in `tables.ignore`. `omitted` gives the reason. */
  readonly lost?: readonly string[];
  readonly unread?: readonly UnreadWrite[];
  /** Returns the tables that this log cannot show, and that have changed since it began. It reads all their rows. */
  changedUnseen?(): Promise<readonly string[]>;
  /** Returns the tables as of the last reading. */
  tables(): readonly TableShape[];
  /** Returns the current log position. No commit so far has a higher one. */
  position(): Promise<bigint>;
  /**
   * Call this method when a request begins or ends. A log without exact times can then tell whether a commit was before
   * or after that moment.
   */
  mark?(): void;
  /**
   * Yields the commits since the previous call, in order and in batches. After an error, some commits are missing from
   * the log.
   */
  read(): AsyncIterable<readonly Commit[]>;
  /**
   * Returns the tables that were dropped since the log began, even if they were recreated. Call this method after a
   * reading.
   */
  dropped?(): Promise<readonly string[]>;
  /**
   * Returns a row's values as of the last reading, or null if it is gone. Needed only where a row can change without a
   * logged change, such as by a new TTL.
   */
  present?(row: StoredRow): Values | null;
  /** Set only if the database is removed after the run. The log shows a rewrite like any other change. */
  readonly rewrite?: RowRewrite | undefined;
}

/** A log that is open for one play. It leaves no trigger in its store. */
export type PassingLog = Pick<ChangeLog, "read"> & AsyncDisposable;
export type OpenLog = () => Promise<PassingLog>;

/** Updates these cells of a row. */
export type RowRewrite = (row: StoredRow, cells: Readonly<Record<string, string>>) => Promise<void>;

export interface StoredRow {
  readonly table: TableShape;
  readonly values: Values;
}

export interface Commit {
  readonly position: bigint;
  /**
   * The commit happened between these two times, by `Date.now()` of this process. For SQLite, both are the time of the
   * statement.
   */
  readonly fromMs: number;
  readonly atMs: number;
  /** Set if the commit is the difference between two readings of the tables, and so may contain many transactions. */
  readonly isMerged?: true;
  readonly changes: readonly RowChange[];
}

export interface RowChange {
  readonly table: TableShape;
  readonly kind: "insert" | "update" | "delete";
  /** Null if there was no row or its values are unknown. A deleted row may have only its primary key. */
  readonly before: Values | null;
  readonly after: Values | null;
  /** True for a `truncate`, which appears as a single delete without row values. */
  readonly isWhole?: true;
}

export function truncationOf(table: TableShape): RowChange {
  return { table, kind: "delete", before: null, after: null, isWhole: true };
}

/** The values of a row by column name. */
export type Values = Readonly<Record<string, string | null>>;

export interface TableShape {
  /** The table name, without quotes and without the default schema. */
  readonly name: string;
  readonly columns: Readonly<Record<string, "number" | "boolean" | "time" | "other">>;
  readonly primaryKey: readonly string[];
  /**
   * Only for files. `folder` means that other environments write to the same folder, and `files` that they may
   * overwrite the same files.
   */
  readonly sharing?: "folder" | "files";
  /** For each column that refers to another table, the name of that table. */
  readonly references: Readonly<Record<string, string>>;
  /** Set if the rows expire, as in a cache, a lock, or a rate limit. A log may discover this late. */
  readonly isTemporary?: true;
  /** Set if the service cannot look up rows by value, as in a list. Such rows are never key records. */
  readonly isSequence?: true;
  /** Set for the jobs of a known queue. The log shows each as a row that is inserted and deleted at once. */
  readonly hasJobs?: true;
}

/**
 * This text and the prefix of a logical message form the name of its table. The table does not exist in the database.
 */
export const MESSAGE_TABLE = "message:";

/** The column of a file entry that holds the file's path. */
export const PATH_COLUMN = "(path)";
/** For a file that is not JSON, the column that holds the entry's line or the start of the file. */
export const TEXT_COLUMN = "(text)";

/** The columns that Idemproof adds to a file entry have names in parentheses. */
export function isAddedColumn(column: string): boolean {
  return column.startsWith("(");
}

/**
 * Builds a row's unique id within its database from its table and primary key. Without a primary key, it uses all
 * values.
 */
export function identityOf({ name, primaryKey }: TableShape, values: Values): string {
  return idIn(name, (primaryKey.length > 0 ? primaryKey.map((one) => values[one]) : Object.values(values)).join("\0"));
}

export function idIn(table: string, id: string): string {
  return `${table}\0${id}`;
}

/** A row change that has been attributed to an operation. */
export interface OwnedChange {
  readonly change: RowChange;
  readonly commit: Commit;
  /** Whether the row refers to another row of the same operation. */
  readonly isLinked: boolean;
}
