/**
 * Everything that Idemproof knows about a kind of store. A missing member switches its feature off for that store.
 * Reading a target file loads every store, so each one imports its driver and its other code only when it is called.
 */
import type { StartedStore } from "../environment/store.ts";
import type { RestorableStore } from "../model/run/store-state.ts";
import type { TargetFile } from "../model/target/target.ts";
import type { QueryReader } from "../probes/reading.ts";
import type { ChangeLog } from "../probes/tables/change-log.ts";
import type { DatabaseList } from "./further-databases.ts";
import type { CommandCounter, OpenedMeter } from "./request-costs.ts";
import type { SqlSyntax } from "./sql-syntax.ts";

export interface Store extends StartedStore {
  /** How its URLs begin, without the colon. Messages name the first one. */
  readonly schemes: readonly [string, ...string[]];
  /** The words of a command with which a person connects. */
  clientCommand(url: URL): readonly string[];
  /** Does it hold a table or a key, or is another client connected? */
  isInUse(url: string, signal: AbortSignal): Promise<boolean>;
  /** Shows a run every committed change, as rows of tables. A text says why this server has no log. */
  changeLog?(url: string, options: ChangeLogOptions): Promise<ChangeLog | string>;
  /**
   * For checkpoints, and only for a database that the run owns. A text says why it cannot be restored, and the fix.
   * `logsWrites`: it may keep a log of the writes to large tables outside of that database.
   */
  restorable?(url: string, signal: AbortSignal, logsWrites?: boolean): Promise<RestorableStore | string>;
  /** The same for the other databases there, and only for a server that the run owns. */
  databaseList?(url: string, signal: AbortSignal): Promise<DatabaseList>;
  /**
   * Null: no table forces row security, or the user of the URL obeys it already. A text says that the user bypasses it
   * on a server whose users the run may not change.
   */
  rowSecurity?(url: string, mayChangeUsers: boolean, signal: AbortSignal): Promise<RowSecurity | string | null>;
  /** For a store that a query of the target file can read. */
  readonly sql?: SqlAccess;
  /** Does a commit survive a crash of the machine? A bench refuses a server where it does not. */
  isDurable?(url: string): Promise<boolean>;
  /** Counts statements, commits, and bytes for a bench. */
  costMeter?(url: string, roundTrips?: () => number): Promise<OpenedMeter>;
  /** Counts commands for a bench, beside the costs in the target's database. */
  commandCounter?(url: string): Promise<CommandCounter>;
  /** Measures the key records for a bench. Null: `records` of the target file shows that they are elsewhere. */
  growth?(url: string, records: TargetFile["records"]): StoreGrowth | null;
  /** The size of these tables or keys, for a bench that has found the key records by itself. */
  sizeOf?(url: string, place: string): Promise<StoreBytes & { readonly records: number }>;
}

/** Takes the rights that bypass row security from the user of the service. Its disposal gives them back. */
export interface RowSecurity extends AsyncDisposable {
  /** Those that force it. */
  readonly tables: readonly string[];
  /** Of another user, who keeps all rights. */
  readonly url: string;
  /** It also acts on the sessions that are open. */
  enforce(isOn: boolean): Promise<void>;
}

export interface SqlAccess {
  readonly query: QueryReader;
  readonly syntax: SqlSyntax;
  /** A statement after which the server ends queries that take longer. Left out if `query` sees to that. */
  readonly timeLimit?: (ms: number) => string;
}

export interface ChangeLogOptions {
  readonly signal: AbortSignal;
  /** The database, or the whole server, ends with the run. Only then may the log leave something in it. */
  readonly isOwnDatabase: boolean;
  readonly isOwnServer: boolean;
  /** For a load: the log keeps nothing that grows with the changes, in memory or in the database. */
  readonly isEndless?: boolean;
  /** For a store without tables: words of requests that a key may have in its name (`requestWords`). */
  readonly values?: readonly string[];
}

export interface StoreGrowth {
  /** What grows, for the report. */
  readonly name: string;
  read(): Promise<StoreBytes>;
}

export interface StoreBytes {
  readonly row: number;
  readonly index: number;
}
