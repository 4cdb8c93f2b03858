/** Starts the databases that a target file names, such as `${postgres}`. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { kindOf } from "../../core/placeholder.ts";
import { settleAll } from "../../core/settle-all.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { EnvironmentOptions } from "../environment-options.ts";
import type { Reaper } from "../process/reaper.ts";
import type { RunningServer } from "../server.ts";
import { hasHalfLogin } from "../start/start-names.ts";
import type { Database } from "../store.ts";

export interface StartedDatabase extends Database {
  readonly server: RunningServer;
}

/** Returns the databases in the order of `options.stores`. */
export async function startDatabases(
  names: readonly string[],
  reaper: Reaper,
  options: EnvironmentOptions,
  { start }: TargetFile,
): Promise<readonly StartedDatabase[]> {
  const needed = options.stores.flatMap((store) =>
    names.filter((name) => kindOf(name) === store.id).map((name) => ({ name, store })),
  );
  if (needed.length > 0) {
    options.onStep(`starting ${[...new Set(needed.map(({ store }) => store.title))].join(" and ")}`);
  }
  const starting = needed.map(async ({ name, store }) => {
    const logs = name.includes(".") ? join(options.logs, name) : options.logs;
    await mkdir(logs, { recursive: true });
    const server = await store.start(reaper, logs, {
      ...options,
      hasHalfLogin: start !== undefined && hasHalfLogin(start, name),
    });
    return { name, store, server, url: server.url, tls: server.tls };
  });
  return settleAll(starting);
}

/** The URL of each database, by its name in the target file. */
export function urlsOf(databases: readonly Database[]): Record<string, string> {
  return Object.fromEntries(databases.map(({ name, url }) => [name, url]));
}
