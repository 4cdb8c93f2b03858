/**
 * Detects a database whose commits do not wait for a disk. A key usually adds commits, so its measured cost would be
 * too low.
 */
import { readdir, statfs } from "node:fs/promises";
import { dirname } from "node:path";
import type { Stage } from "../../../operations/run/stage.ts";
import { isLoopback } from "../../../service/sandbox/policy.ts";
import { sqlAt, storeAt } from "../../../service/stores/list.ts";

/** tmpfs and ramfs, as statfs(2) numbers them on Linux. */
const MEMORY_TYPES = [0x01021994, 0x858458f6];
const MEMORY_URL = /:memory:|\bmode=memory\b|\bjdbc:\w+:mem(ory)?:/;
const SQLITE_FILE = /\.(db|sqlite3?)$/;
const QUERY_MS = 5_000;
const TOO_CHEAP = "so commits cost less than on a disk";
const OTHER_FOLDER = "set TMPDIR to a folder on a disk, such as /var/tmp";

/**
 * A query for each URL scheme. `folder` is the data directory. `lazy` names a setting that lets a commit return before
 * it is on disk.
 */
const QUERIES: Readonly<Record<string, string>> = {
  postgres: `select (select setting from pg_settings where name = 'data_directory') as folder,
    case when current_setting('synchronous_commit') = 'off' then 'synchronous_commit = off'
      when version() like '%darwin%' and current_setting('wal_sync_method') <> 'fsync_writethrough'
      then 'wal_sync_method = ' || current_setting('wal_sync_method') || ' on macOS' end as lazy`,
  mysql: `select @@datadir as folder,
    concat('innodb_flush_log_at_trx_commit = ', nullif(@@innodb_flush_log_at_trx_commit, 1)) as lazy`,
};

export async function commitCaveats({ running, target, signal }: Stage): Promise<readonly string[]> {
  const found = new Set<string>();
  for (const [name, url] of Object.entries(running.databases)) {
    const { folder, lazy } = await settingsAt(url, signal);
    const fix = running.ownServers?.includes(name) ? OTHER_FOLDER : "use a server with its data on a disk";
    // Also tries the parent folder, because this user may have no access to the data directory.
    if (typeof folder === "string" && isLoopback(new URL(url).hostname) && (await isInMemory(folder, dirname(folder))))
      found.add(inMemory("tmpfs", fix));
    else if (lazy)
      found.add(`The database does not wait for its disk (${lazy}), so commits cost less than durable ones.`);
  }
  const { scratch } = running.names;
  if (scratch && (await isInMemory(scratch)) && (await readdir(scratch)).some((name) => SQLITE_FILE.test(name)))
    found.add(inMemory("tmpfs", OTHER_FOLDER));
  const { command, env } = target.file.start ?? {};
  const [sign] = MEMORY_URL.exec(JSON.stringify([command, env])) ?? [];
  if (sign !== undefined) found.add(inMemory(sign, "use the kind of database that you have in production"));
  return [...found];
}

function inMemory(sign: string, fix: string): string {
  return `The database is in memory (${sign}), ${TOO_CHEAP}: ${fix}.`;
}

async function settingsAt(url: string, signal: AbortSignal): Promise<Readonly<Record<string, unknown>>> {
  const query = QUERIES[storeAt(url)?.schemes[0] ?? ""];
  if (query === undefined) return {};
  // Ignores errors, because a server that is only protocol-compatible may lack these settings.
  const [reading] = await sqlAt(url)
    .query(url, [query], signal, QUERY_MS)
    .catch(() => []);
  return reading?.rows[0] ?? {};
}

/**
 * Whether the first readable path is on an in-memory file system. False if none is readable, as for a server in a
 * container.
 */
async function isInMemory(...paths: readonly string[]): Promise<boolean> {
  const found = await Promise.all(paths.map((path) => statfs(path).catch(() => undefined)));
  return process.platform === "linux" && MEMORY_TYPES.includes(found.find(Boolean)?.type ?? 0);
}
