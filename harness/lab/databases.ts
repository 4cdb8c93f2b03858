/** Starts the databases that a target file names, such as `${postgres}`. */
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { kindOf } from "../core/placeholder.ts";
import { settleAll } from "../core/settle-all.ts";
import { startMysql } from "../stores/mysql/mysql.ts";
import { startPostgres } from "../stores/postgres/postgres.ts";
import { startRedis } from "../stores/redis/redis.ts";
import type { LabOptions } from "./lab-options.ts";
import type { Keeper } from "./process/keeper.ts";
import type { RunningServer } from "./server.ts";

interface DatabaseKind {
  /** For the progress line. */
  readonly title: string;
  /** `logs` is the folder for the server's log. */
  start(keeper: Keeper, logs: string, options: LabOptions): Promise<RunningServer>;
}

/** Another kind needs a file of its own, a line here, and its name in `placeholder.ts`. */
const KINDS: Readonly<Record<string, DatabaseKind>> = {
  postgres: { title: "PostgreSQL", start: startPostgres },
  mysql: { title: "MySQL", start: startMysql },
  redis: { title: "Redis", start: startRedis },
};

/** By the name in the target file: `postgres`, or `postgres.eu` for one of several. */
export type Databases = Readonly<Record<string, RunningServer>>;

export function isDatabase(name: string): boolean {
  return Object.hasOwn(KINDS, kindOf(name) ?? "");
}

export async function startDatabases(
  names: readonly string[],
  keeper: Keeper,
  options: LabOptions,
): Promise<Databases> {
  const needed = names.flatMap((name) => {
    const kind = KINDS[kindOf(name) ?? ""];
    return kind === undefined ? [] : [{ name, kind }];
  });
  if (needed.length > 0) {
    options.onStep(`starting ${[...new Set(needed.map(({ kind }) => kind.title))].join(" and ")}`);
  }
  const starting = needed.map(async ({ name, kind }) => {
    const logs = name.includes(".") ? join(options.logs, name) : options.logs;
    await mkdir(logs, { recursive: true });
    return [name, await kind.start(keeper, logs, options)] as const;
  });
  return Object.fromEntries(await settleAll(starting));
}
