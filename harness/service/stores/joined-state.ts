/** Saves and restores a changing set of databases as one store. A service may create a database at any time. */
import type { RestorableStore, StoreState } from "../../model/run/store-state.ts";

type Stores = ReadonlyMap<string, RestorableStore>;

export async function readJoined(stores: Stores): Promise<StoreState> {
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
export async function writeJoined(stores: Stores, { tables, counters, hidden }: StoreState): Promise<void> {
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
