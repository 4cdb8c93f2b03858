/** Opens each store that a run owns for checkpoints, and names the stores that it cannot restore. */

import type { RestorableStore } from "../../../model/run/store-state.ts";
import type { RunContext } from "../../../service/run-context.ts";
import type { OpenLog } from "../../../service/stores/changes/change-log.ts";
import { containerStores, type FolderStore, folderStores } from "../../../service/stores/folder-stores.ts";
import {
  type FurtherDatabases,
  furtherDatabases,
  type OpenedDatabase,
} from "../../../service/stores/further-databases.ts";
import { storeAt } from "../../../service/stores/list.ts";
import { namedStore } from "../../../service/stores/named-store.ts";
import type { UserRights } from "../../../service/stores/user-rights.ts";
import { foreignStores, NO_SUPPORT } from "./foreign-stores.ts";

export interface OpenedStores {
  /** The caller must dispose of each store. */
  readonly stores: readonly RestorableStore[];
  /** Maps an index in `stores` to the name that the target file gives to that store's database server. */
  readonly servers: ReadonlyMap<number, { readonly store: string; readonly isFurther: boolean }>;
  /** One message for each store that a restore does not reset. The list can grow while the service runs. */
  readonly unrestored: readonly string[];
  /** One message for each item that is restored but has no rows to compare. These do not prevent a pass. */
  readonly uncompared: readonly string[];
  sqliteFiles(): Promise<readonly string[]>;
  /** The change logs of Redis, and of the SQLite files that the service has written. */
  changeLogs(): readonly OpenLog[];
}

/**
 * Opens the stores for checkpoints. Call this before the first request. With `rights`, row-level security applies to
 * the service. `logsWrites` adds triggers to large tables, which speed up checkpoints and slightly slow down writes.
 */
export async function openStores(
  { running, target, signal }: Pick<RunContext, "running" | "target" | "signal">,
  rights?: UserRights,
  logsWrites = true,
): Promise<OpenedStores> {
  const stores: RestorableStore[] = [];
  const servers = new Map<number, { store: string; isFurther: boolean }>();
  const refused: string[] = [];
  const further: FurtherDatabases[] = [];
  const folders: FolderStore[] = [];
  const redisLogs: OpenLog[] = [];
  const owners = new Map<string, string>();
  const add = async (name: string, opened: RestorableStore | string): Promise<void> => {
    if (typeof opened === "string") return void refused.push(`${name} is not restored, because ${opened}`);
    const store = namedStore(name, opened, owners);
    stores.push(store);
    // Read each store now: the first read reserves its table names, so name clashes resolve the same way in every run.
    await store.read();
  };
  const mocks = [running.dependencies?.mocks ?? [], running.processor?.mock ?? []].flat();
  const messages = running.broker?.restorable();
  try {
    const urls = new Map<string, string>();
    for (const [name, url] of Object.entries(running.databases))
      urls.set(name, (await rights?.limit(name, url, { running, target, signal })) ?? url);
    const onOwnServers = new Map<string, OpenedDatabase>();
    for (const [name, url] of urls) {
      const isOwn = running.ownServers?.includes(name);
      const opened = (await storeAt(url)?.restorable?.(url, signal, logsWrites && isOwn)) ?? NO_SUPPORT;
      if (typeof opened !== "string" && isOwn) onOwnServers.set(name, opened);
      if (typeof opened !== "string") servers.set(stores.length, { store: name, isFurther: false });
      if (typeof opened !== "string" && storeAt(url)?.id === "redis") redisLogs.push(() => openLog(url, signal));
      await add(name, opened);
    }
    for (const [name, opened] of onOwnServers) {
      const list = await opened.databaseList?.();
      if (!list) continue;
      const databases = furtherDatabases(list, owners);
      further.push(databases);
      servers.set(stores.length, { store: name, isFurther: true });
      stores.push(databases);
      await databases.read();
    }
    for (const mock of mocks) await add(mock.name, mock.restorable());
    if (messages !== undefined) await add("RabbitMQ", messages);
    const options = { ignored: target.file.tables?.ignore ?? [], owners, signal, logsWrites };
    folders.push(...folderStores(running, options), ...(await containerStores(running, options)));
    stores.push(...folders.map(({ store }) => store));
    for (const { store } of folders) await store.read();
  } catch (error) {
    await Promise.all(stores.map((store) => store[Symbol.asyncDispose]()));
    throw error;
  }
  return {
    stores,
    servers,
    sqliteFiles: async () => (await Promise.all(folders.map((one) => one.sqliteFiles?.() ?? []))).flat(),
    changeLogs: () => [...folders.flatMap((one) => one.changeLogs?.() ?? []), ...redisLogs],
    get uncompared() {
      const ofBroker = typeof messages === "object" ? messages.uncompared : [];
      return [...folders.flatMap((one) => one.uncompared?.() ?? []), ...ofBroker];
    },
    get unrestored() {
      return [
        ...foreignStores(target.file, running),
        ...refused,
        ...further.flatMap((one) => one.unrestored),
        ...folders.flatMap((one) => one.unrestored()),
      ];
    },
  };
}

async function openLog(url: string, signal: AbortSignal): ReturnType<OpenLog> {
  const log = await storeAt(url)?.changeLog?.(url, { signal, isOwnDatabase: true, isOwnServer: true });
  if (typeof log !== "object") throw new Error(log);
  return log;
}
