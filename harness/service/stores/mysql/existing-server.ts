/**
 * A MySQL server that already runs. Each environment has a database of its own there, and the reaper drops it at the
 * end.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ownEnvironment, type Reaper } from "../../process/reaper.ts";
import type { ServerOptions } from "../../server.ts";
import { MysqlSession, mysqlPlaceOf } from "./session.ts";

/**
 * The environment variable that passes the server's URL to the process that drops the database. Other users could read
 * a command-line argument.
 */
export const SERVER_VARIABLE = "IDEMPROOF_DROP_AT";

/** Returns the URL of the new database. */
export async function databaseOnServer(
  url: string,
  reaper: Reaper,
  logs: string,
  { signal }: ServerOptions,
): Promise<string> {
  const name = `idemproof_${randomBytes(8).toString("hex")}`;
  await using session = await MysqlSession.open(url, { signal });
  // Register the cleanup first, so that no database is left behind if Idemproof is killed at any moment.
  await reaper.runAtEnd({
    file: process.execPath,
    args: [fileURLToPath(new URL("./drop-database-process.js", import.meta.url)), name],
    env: { ...ownEnvironment(), [SERVER_VARIABLE]: url },
    log: join(logs, "left-behind.log"),
    otherwise: `the database ${name} at ${mysqlPlaceOf(url)}; there, run: drop database if exists ${name}`,
  });
  await session.query(`create database ${name}`);
  const own = new URL(url);
  own.pathname = `/${name}`;
  return own.href;
}
