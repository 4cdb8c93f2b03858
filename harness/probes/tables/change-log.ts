/** The committed changes of one database during a run, whatever store it is. */
import type { UnreadWrite } from "../../model/run/writes.ts";

export interface ChangeLog extends AsyncDisposable {
  /** What the log cannot show, in sentences. */
  readonly omitted: readonly string[];
  /** The tables whose changes it no longer shows, as `tables.ignore` would name them. `omitted` says why. */
  readonly lost?: readonly string[];
  readonly unread?: readonly UnreadWrite[];
  /** As of the last reading. */
  tables(): readonly TableShape[];
  /** Everything that is committed by now has at most this position. */
  position(): Promise<bigint>;
  /** Call it when a request begins or ends. A log without exact times then keeps its bounds on one side of this moment. */
  mark?(): void;
  /** The commits since the last call, in order and in batches. After an error the log has a gap. */
  read(): AsyncIterable<readonly Commit[]>;
  /** The tables that were dropped since the log began, also if they were made again. Call it after a reading. */
  dropped?(): Promise<readonly string[]>;
  /** For a store whose rows can differ from their last change, as by a new TTL. As of the last reading. Null: it is gone. */
  present?(row: StoredRow): Values | null;
  /** Left out unless the database ends with the run. The log shows this change like any other. */
  readonly rewrite?: RowRewrite | undefined;
}

/** Gives these cells of a row other values. */
export type RowRewrite = (row: StoredRow, cells: Readonly<Record<string, string>>) => Promise<void>;

export interface StoredRow {
  readonly table: TableShape;
  readonly values: Values;
}

export interface Commit {
  readonly position: bigint;
  /** It was committed between these times, by `Date.now()` of this process. SQLite gives the time of the statement. */
  readonly fromMs: number;
  readonly atMs: number;
  /** It is the difference between two readings of the tables, so it can hold many transactions. */
  readonly isMerged?: true;
  readonly changes: readonly RowChange[];
}

export interface RowChange {
  readonly table: TableShape;
  readonly kind: "insert" | "update" | "delete";
  /** Null: there was no row, or its values are unknown. A deleted row may have its primary key alone. */
  readonly before: Values | null;
  readonly after: Values | null;
  /** A `truncate`: one delete of all rows, without their values. */
  readonly isWhole?: true;
}

export function truncationOf(table: TableShape): RowChange {
  return { table, kind: "delete", before: null, after: null, isWhole: true };
}

/** By column. */
export type Values = Readonly<Record<string, string | null>>;

export interface TableShape {
  /** Without quotes, and without the default schema. */
  readonly name: string;
  readonly columns: Readonly<Record<string, "number" | "boolean" | "time" | "other">>;
  readonly primaryKey: readonly string[];
  /** For files: other environments write to their `folder`, or may even overwrite these `files`. */
  readonly sharing?: "folder" | "files";
  /** For each column that refers to another table, the name of that table. */
  readonly references: Readonly<Record<string, string>>;
  /** The service gives its rows an expiry, as it does for a cache, a lock, or a rate limit. A log may learn this late. */
  readonly isTemporary?: true;
  /** The service cannot look its rows up by a value, as in a list. So they are no key records, whatever they hold. */
  readonly isSequence?: true;
}

/** With the prefix of a logical message, the name of its table. No catalogue has that table. */
export const MESSAGE_TABLE = "message:";

/** In the entry of a file: where that file is. */
export const PATH_COLUMN = "(path)";
/** In the entry of a file that is no JSON: its line, or its beginning. */
export const TEXT_COLUMN = "(text)";

/** The columns that the watch adds to the fields of an entry are in brackets. */
export function isAddedColumn(column: string): boolean {
  return column.startsWith("(");
}

/** Distinguishes a row from the other rows of its database. A row without a primary key is known by all its values. */
export function identityOf({ name, primaryKey }: TableShape, values: Values): string {
  return idIn(name, (primaryKey.length > 0 ? primaryKey.map((one) => values[one]) : Object.values(values)).join("\0"));
}

export function idIn(table: string, id: string): string {
  return `${table}\0${id}`;
}

/** A change that was tied to an operation. */
export interface OwnedChange {
  readonly change: RowChange;
  readonly commit: Commit;
  /** It refers to another row of its operation. */
  readonly isLinked: boolean;
}
