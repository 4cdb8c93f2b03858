/** Queries the databases for lock waits, to find out which session blocks which. */

import type { LockWait } from "../../model/run/lock-wait.ts";
import type { Database, LockMonitor } from "../store.ts";
import type { Catalogue } from "../store-proxy/catalogue.ts";
import type { HeldSession } from "../store-proxy/held-session.ts";
import type { StoreProxy } from "../store-proxy/store-proxy.ts";

export class LockWaits implements AsyncDisposable {
  readonly #monitors = new Map<string, LockMonitor>();

  /** Opens one connection to each database that reports lock waits. */
  static async open(databases: readonly Database[], signal: AbortSignal): Promise<LockWaits> {
    const waits = new LockWaits();
    try {
      for (const { name, url, store } of databases) {
        if (store.lockMonitor) waits.#monitors.set(name, await store.lockMonitor(url, signal));
      }
      return waits;
    } catch (error) {
      await waits[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The sessions of the same database that block this one. Empty if the store does not report them. */
  readonly blockersOf = async (pid: number, database: string): Promise<readonly number[]> =>
    (await this.#monitors.get(database)?.blockersOf?.(pid)) ?? [];

  async catalogues(): Promise<ReadonlyMap<string, Catalogue>> {
    const each = [...this.#monitors].map(async ([name, monitor]) => [name, await monitor.catalogue()] as const);
    return new Map(await Promise.all(each));
  }

  /** The current lock waits of each database. */
  all(): Promise<readonly (readonly [string, readonly LockWait[]])[]> {
    return Promise.all([...this.#monitors].map(async ([name, monitor]) => [name, await monitor.waits()] as const));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#monitors.values()].map((monitor) => monitor[Symbol.asyncDispose]()));
  }
}

/**
 * Finds the proxied sessions with these process ids in `database`. Ids are unique only within a database.
 * `storeProxies` is indexed by replica.
 */
export function sessionsOf(
  storeProxies: readonly StoreProxy[],
  database: string,
  pids: readonly number[],
): readonly { readonly session: HeldSession; readonly replica: number }[] {
  return storeProxies.flatMap(({ sessions }, replica) =>
    [...sessions]
      .filter((session) => session.database === database && session.pid !== null && pids.includes(session.pid))
      .map((session) => ({ session, replica })),
  );
}
