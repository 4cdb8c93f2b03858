/** Saves and restores additional databases that the service or an init script created on a server that the run owns. */
import { messageOf } from "../../core/fail.ts";
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";
import { joinedStore } from "./joined-state.ts";
import { namedStore } from "./named-store.ts";

export interface DatabaseList extends AsyncDisposable {
  /** The names of the databases, except the URL's own database and the system databases. */
  names(): Promise<readonly string[]>;
  /**
   * As of the last call of `names`: a value that changes with each session of another client in this database.
   * Undefined while such a session is open, or if the server cannot tell.
   */
  visitsOf?(name: string): string | undefined;
  /** Opens a database, or returns the reason why it cannot be restored. */
  open(name: string): Promise<RestorableStore | string>;
}

export interface OpenedDatabase extends RestorableStore {
  /** Opens the server's other databases for checkpoints. The run must own the server. */
  databaseList?(): Promise<DatabaseList>;
}

export interface FurtherDatabases extends RestorableStore {
  /** Sentences about the databases that are not restored. */
  readonly unrestored: readonly string[];
}

/** The number is limited, because each database needs a connection that the service could otherwise use. */
const DATABASES_MAX = 20;

/** `owners` records which store first used each table name. See `namedStore`. */
export function furtherDatabases(list: DatabaseList, owners: Map<string, string>): FurtherDatabases {
  const unrestored: string[] = [];
  let count = 0;
  const open = async (name: string): Promise<RestorableStore | null> => {
    count += 1;
    const opened =
      count > DATABASES_MAX
        ? `its server has more than ${DATABASES_MAX} further databases: create fewer for the test`
        : await list
            .open(name)
            .then(readOnce)
            .catch((error: unknown) => `Idemproof cannot read it (${messageOf(error)})`);
    const visits = () => list.visitsOf?.(name);
    if (typeof opened !== "string") return namedStore(`database ${name}`, unlessUnused(opened, visits), owners, name);
    unrestored.push(`the database ${name} is not restored, because ${opened}`);
    return null;
  };
  const store = joinedStore(async () => (await list.names()).map((name) => ({ id: name, name })), open);
  const close = async (): Promise<void> => {
    for (const one of [list, store]) await one[Symbol.asyncDispose]();
  };
  return { ...store, unrestored, [Symbol.asyncDispose]: close };
}

/** Skips a database that has no table, and has had no other session since its last reading, as is usual for `postgres`. */
function unlessUnused(store: RestorableStore, visitsNow: () => string | undefined): RestorableStore {
  let empty: { readonly state: StoreState; readonly visits: string } | undefined;
  const isEmpty = ({ tables, counters }: StoreState): boolean => tables.size + counters.size === 0;
  const known = () => (empty?.visits === visitsNow() ? empty?.state : undefined);
  return {
    read: async () => {
      const visits = visitsNow();
      const state = known() ?? (await store.read());
      empty = visits !== undefined && isEmpty(state) ? { state, visits } : undefined;
      return state;
    },
    write: async (state) => {
      if (known() && isEmpty(state)) return;
      empty = undefined;
      await store.write(state);
    },
    [Symbol.asyncDispose]: () => store[Symbol.asyncDispose](),
  };
}

/** Reads once to check access, because the main database's user may have no rights in another database. */
async function readOnce(store: RestorableStore | string): Promise<RestorableStore | string> {
  if (typeof store === "string") return store;
  try {
    await store.read();
    return store;
  } catch (error) {
    await store[Symbol.asyncDispose]();
    throw error;
  }
}
