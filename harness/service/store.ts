/**
 * The interface through which an environment uses a kind of store. The environment gets the stores as an option and
 * imports none.
 */
import { kindOf } from "../core/placeholder.ts";
import type { DatabaseControls, StoreControls } from "../model/run/controls.ts";
import type { LockWait } from "../model/run/lock-wait.ts";
import type { ComposeStore } from "./compose/compose-store.ts";
import type { StatementReader } from "./databases/session-statement.ts";
import type { Address } from "./network/address.ts";
import type { Reaper } from "./process/reaper.ts";
import type { RunningServer, ServerTls, ServerOptions as StartOptions } from "./server.ts";
import type { ServerOptions } from "./server-options.ts";
import type { Catalogue } from "./store-proxy/catalogue.ts";
import type { DialectClass } from "./store-proxy/dialect.ts";

export interface StartedStore {
  /** The store's name in target files, such as `postgres` in `${postgres}` and `${postgres.eu}`. */
  readonly id: string;
  /** The store's name in messages, such as "PostgreSQL". */
  readonly title: string;
  readonly faults: StoreFaults;
  /** `logs` is the folder for the server's log. */
  start(reaper: Reaper, logs: string, options: ServerOptions & StartOptions): Promise<RunningServer>;
  /** How to find and use this store in a compose file. */
  readonly compose?: () => Promise<ComposeStore>;
  endpointOf(url: string): StoreEndpoint;
  /** The wire protocol, for the store proxy. */
  dialect(): Promise<DialectClass>;
  /** Reports lock waits. Without it, a slow statement counts as blocked. */
  lockMonitor?(url: string, signal: AbortSignal): Promise<LockMonitor>;
  readonly statements?: StatementReader;
}

/** The faults that a server supports if Idemproof starts it. A dry run plans with these. */
export interface StoreFaults {
  /** True if network faults can be injected between the replicas and this store. */
  readonly hasLink: boolean;
  readonly database?: readonly (keyof DatabaseControls)[];
  readonly store?: readonly (keyof StoreControls)[];
}

export interface StoreEndpoint {
  readonly address: Address;
  /** Whether the store proxy can read the traffic. It cannot read TLS to a user-provided server. */
  readonly isReadable: boolean;
  /** True if the client verifies the server's certificate, and so cannot connect through a proxy at another address. */
  readonly checksCertificate: boolean;
}

export interface LockMonitor extends AsyncDisposable {
  /**
   * The ids of the sessions that hold the locks for which session `pid` waits. Only for stores whose session ids the
   * proxy knows.
   */
  blockersOf?(pid: number): Promise<readonly number[]>;
  /** The views, triggers, and foreign keys of the database. */
  catalogue(): Promise<Catalogue>;
  /** All current lock waits in the database. */
  waits(): Promise<readonly LockWait[]>;
}

/** One server of a store. */
export interface Database<Store extends StartedStore = StartedStore> {
  /** The database's name in the target file: `postgres`, or a name such as `postgres.eu` if there are several. */
  readonly name: string;
  readonly url: string;
  readonly store: Store;
  readonly tls?: ServerTls | undefined;
}

export function storeNamed<Store extends StartedStore>(stores: readonly Store[], name: string): Store | undefined {
  return stores.find(({ id }) => id === kindOf(name));
}

/** The databases among these URLs, in the order of `stores`. */
export function databasesIn<Store extends StartedStore>(
  stores: readonly Store[],
  urls: Readonly<Record<string, string>>,
): readonly Database<Store>[] {
  return stores.flatMap((store) =>
    Object.entries(urls).flatMap(([name, url]) => (kindOf(name) === store.id ? [{ name, url, store }] : [])),
  );
}

/**
 * Whether this is the main database of its kind, such as `${postgres}`. Another, such as `${postgres.eu}`, may hold
 * only part of the data.
 */
export function isMain({ name, store }: Database): boolean {
  return name === store.id;
}
