/** Puts a store proxy between each replica and its stores, so that statements can be held there. */

import { atAddress } from "../network/address.ts";
import type { Names } from "../start/target-command.ts";
import type { Database } from "../store.ts";
import { StoreProxy } from "../store-proxy/store-proxy.ts";

export interface ProxiedRoutes {
  /** One proxy for each replica. Empty if the target uses no store that can be proxied. */
  readonly storeProxies: readonly StoreProxy[];
  /** For each replica, the server URLs that go through its store proxy, by name. */
  readonly routes: readonly Names[];
}

/**
 * Opens a store proxy for each replica. `routes` holds each replica's Toxiproxy URLs, to which its proxy then forwards.
 */
export async function proxiedRoutes(
  routes: readonly Names[],
  databases: readonly Database[],
  replicas: number,
): Promise<ProxiedRoutes> {
  const proxied = await Promise.all(
    Array.from({ length: replicas }, (_, replica) => proxiedRoute(databases, routes[replica] ?? {})),
  );
  return {
    storeProxies: proxied.flatMap(({ proxy }) => proxy ?? []),
    routes: proxied.map(({ names }, replica) => ({ ...routes[replica], ...names })),
  };
}

export async function proxiedRoute(
  databases: readonly Database[],
  route: Names,
): Promise<{ readonly proxy: StoreProxy | null; readonly names: Names }> {
  const proxy = new StoreProxy();
  const names: Record<string, string> = {};
  for (const { name, store, url: direct, tls } of databases) {
    const url = route[name] ?? direct;
    const { address, isReadable } = store.endpointOf(url);
    if (!isReadable) continue;
    const port = await proxy.addListener({
      name,
      upstream: address,
      dialect: await store.dialect(),
      tls: tls?.context,
    });
    names[name] = atAddress(url, "127.0.0.1", port);
  }
  return { proxy: Object.keys(names).length === 0 ? null : proxy, names };
}
