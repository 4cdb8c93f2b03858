/** Saves and restores a changing set of databases as one store. A service may create a database at any time. */
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";

type Stores = ReadonlyMap<string, RestorableStore>;

/** Lists the databases. A `name` is the same in every environment. An `id`, such as a path, may differ. */
export type Search = () => Promise<readonly { readonly id: string; readonly name: string }[]>;

/**
 * Joins the databases that `search` finds before each read or restore. `open` runs once for each database, and returns
 * null if that one cannot be restored.
 */
export function joinedStore(
  search: Search,
  open: (id: string, name: string) => Promise<RestorableStore | null>,
): RestorableStore {
  const opened = new Map<string, Promise<RestorableStore | null>>();
  const present = async (): Promise<Stores> => {
    const stores = new Map<string, RestorableStore>();
    for (const { id, name } of await search()) {
      if (!opened.has(id)) opened.set(id, open(id, name));
      const store = await opened.get(id);
      if (store) stores.set(name, store);
    }
    return stores;
  };
  return {
    read: async () => readJoined(await present()),
    write: async (state) => writeJoined(await present(), state),
    async writeAndRead(state) {
      const stores = await present();
      await writeJoined(stores, state);
      return readJoined(stores);
    },
    async [Symbol.asyncDispose]() {
      for (const store of opened.values()) await (await store)?.[Symbol.asyncDispose]();
    },
  };
}

async function readJoined(stores: Stores): Promise<StoreState> {
  const hidden = new Map<string, StoreState>();
  for (const [name, store] of stores) hidden.set(name, await store.read());
  const all = [...hidden.values()];
  const tables = new Map(all.flatMap((one) => [...one.tables]));
  const idTables = new Map(all.flatMap((one) => [...(one.idTables ?? [])]));
  return { tables, idTables, counters: new Map(all.flatMap((one) => [...one.counters])), hidden };
}

/**
 * Restores each database. One created after the checkpoint is emptied but not deleted, because the service may keep it
 * open.
 */
async function writeJoined(stores: Stores, { tables, counters, hidden }: StoreState): Promise<void> {
  const saved = hidden as ReadonlyMap<string, StoreState>;
  const gone = [...saved.keys()].find((name) => !stores.has(name));
  if (gone !== undefined) throw new Error(`could not restore ${gone} (the service has deleted this database)`);
  for (const [name, store] of stores) {
    const own = saved.get(name);
    await store.write({
      tables: new Map([...tables].filter(([table]) => own?.tables.has(table))),
      counters: new Map([...counters].filter(([counter]) => own?.counters.has(counter))),
      hidden: own?.hidden,
    });
  }
}
