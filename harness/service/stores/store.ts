/**
 * The interface that each kind of store implements. Omitting an optional member disables that feature. Members import
 * their drivers lazily, because reading a target file loads every store.
 */

import type { TargetFile } from "../../model/target/target.ts";
import type { StartedStore } from "../store.ts";
import type { ChangeLog } from "./changes/change-log.ts";
import type { OpenedDatabase } from "./further-databases.ts";
import type { QueryReader } from "./reading.ts";
import type { CommandCounter, OpenedMeter } from "./request-costs.ts";
import type { SqlSyntax } from "./sql-syntax.ts";

export interface Store extends StartedStore {
  /** The URL schemes, without the colon. Messages show the first one. */
  readonly schemes: readonly [string, ...string[]];
  /** Returns the command line with which a user can connect to the store. */
  clientCommand(url: URL): readonly string[];
  /** Whether the store has a table or a key, or another client is connected. */
  isInUse(url: string, signal: AbortSignal): Promise<boolean>;
  /** Opens a log of all committed changes as table rows, or returns the reason why this server has none. */
  changeLog?(url: string, options: ChangeLogOptions): Promise<ChangeLog | string>;
  /**
   * Opens the database for checkpoints. The run must own it. A string result says why it cannot be restored, and how to
   * fix that. `logsWrites` allows a log of writes to large tables, stored outside that database.
   */
  restorable?(url: string, signal: AbortSignal, logsWrites?: boolean): Promise<OpenedDatabase | string>;
  /** Returns null if the URL's user bypasses no row policy. */
  rowPolicies?(url: string, signal: AbortSignal): Promise<RowPolicies | null>;
  /** Runs the target file's SQL queries. Absent for a store without SQL. */
  readonly sql?: SqlAccess;
  /** Whether commits survive a machine crash. Benchmarks refuse a server without durable commits. */
  isDurable?(url: string): Promise<boolean>;
  /** Counts statements, commits, and bytes for a bench. */
  costMeter?(url: string, roundTrips?: () => number): Promise<OpenedMeter>;
  /** Counts the statements in a database of the user, or returns the reason why the server cannot. */
  statementCounter?(url: string): Promise<CommandCounter | string>;
  /**
   * Opens a command counter for benchmarks, as for Redis. Its count is reported in addition to the main database's
   * costs.
   */
  commandCounter?(url: string): Promise<CommandCounter>;
  /**
   * Measures the key records for a bench. Returns null if `records` in the target file shows that they are in another
   * store.
   */
  growth?(url: string, records: TargetFile["records"]): StoreGrowth | null;
  /**
   * Measures the table or key named `place`. A benchmark uses this after it has detected where idempotency keys are
   * stored.
   */
  sizeOf?(url: string, place: string): Promise<StoreBytes & { readonly records: number }>;
}

/** The row policies that a database user bypasses. */
export interface RowPolicies {
  readonly user: string;
  readonly tables: readonly ProtectedTable[];
  /** The other roles of the server, without superusers. */
  readonly roles: readonly DatabaseRole[];
  /** Lets the user stand in for a value of `tables.role`. Without a role, only the forced policies apply. */
  applyAs(role: string | undefined): Promise<RowSecurity>;
}

export interface ProtectedTable {
  readonly name: string;
  /** Its policies apply to its owner too. */
  readonly isForced: boolean;
  /** One of its policies is for all roles, or for a role that could be the service's. */
  readonly mayRestrictService: boolean;
  /** The tables, views, and functions through which a statement uses it, in lower case and without schemas. */
  readonly reachedBy: readonly string[];
}

export interface DatabaseRole {
  readonly name: string;
  readonly mayLogIn: boolean;
  readonly mayWrite: boolean;
  readonly isConnected: boolean;
  readonly bypassesPolicies: boolean;
}

/** Removes the privileges that bypass row security from the service's user. Disposal restores them. */
export interface RowSecurity extends AsyncDisposable {
  /** The URL for another user, who keeps all privileges. */
  readonly url: string;
  /** Switches enforcement on or off, also for sessions that are already open. */
  enforce(isOn: boolean): Promise<void>;
}

export interface SqlAccess {
  readonly query: QueryReader;
  readonly syntax: SqlSyntax;
  /** Returns a statement that sets the server's query timeout. Omitted if `query` sets the timeout itself. */
  readonly timeLimit?: (ms: number) => string;
}

export interface ChangeLogOptions {
  readonly signal: AbortSignal;
  /** Whether the database, or the whole server, is removed after the run. Only then may the log leave objects in it. */
  readonly isOwnDatabase: boolean;
  readonly isOwnServer: boolean;
  /** Set for a load run. The log then keeps nothing that grows with the changes, in memory or in the database. */
  readonly isEndless?: boolean;
  /**
   * Words from requests that count as data if they appear in a key's name. Used by stores without tables. See
   * `requestWords`.
   */
  readonly values?: readonly string[];
}

export interface StoreGrowth {
  /** The report's name for the measured storage, such as a table name. */
  readonly name: string;
  read(): Promise<StoreBytes>;
}

export interface StoreBytes {
  readonly row: number;
  readonly index: number;
}
