/** Asks the databases of an environment which session waits for the locks of which other one. */

import type { LockWait } from "../../model/run/lock-wait.ts";
import type { Catalogue } from "../../store-proxy/catalogue.ts";
import type { HeldSession } from "../../store-proxy/held-session.ts";
import type { StoreProxy } from "../../store-proxy/store-proxy.ts";
import type { Database, LockMonitor } from "../store.ts";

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

  /** Every wait, by database. */
  all(): Promise<readonly (readonly [string, readonly LockWait[]])[]> {
    return Promise.all([...this.#monitors].map(async ([name, monitor]) => [name, await monitor.waits()] as const));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#monitors.values()].map((monitor) => monitor[Symbol.asyncDispose]()));
  }
}

/** The sessions with these ids. `storeProxies` has one for each replica. Two databases can use the same id. */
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
