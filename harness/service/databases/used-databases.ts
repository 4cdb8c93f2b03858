/** The databases of a service: one for each store of the target file, and the others that it uses on those servers. */
import type { RunningTarget } from "../running-target.ts";

export interface UsedDatabase {
  /** The store's name in the target file, such as `postgres.eu`. */
  readonly store: string;
  /** The database's name, if it is an additional database on the store's server. */
  readonly further?: string;
}

/** System databases, which are ignored. A migration tool logs in to them to see whether its database exists. */
const OF_SERVER = ["postgres", "template1", "mysql", "information_schema"];

export function usedDatabases({ databases, storeProxies, workers }: RunningTarget): readonly UsedDatabase[] {
  const proxies = [...storeProxies, ...(workers?.all.flatMap(({ proxy }) => proxy ?? []) ?? [])];
  return Object.entries(databases).flatMap(([store, url]) => {
    const logins = new Set(proxies.flatMap(({ logins }) => [...(logins.get(store) ?? [])]));
    const others = [...logins].filter((name) => `/${name}` !== new URL(url).pathname && !OF_SERVER.includes(name));
    return [{ store }, ...others.map((further) => ({ store, further }))];
  });
}
