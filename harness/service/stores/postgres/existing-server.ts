/**
 * A PostgreSQL server that already runs. The run creates a database of its own there, with a unique name, and the
 * reaper drops it at the end. Nothing else on the server changes.
 */
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { Failure, messageOf } from "../../../core/fail.ts";
import { placeOf } from "../../network/address.ts";
import { ownEnvironment, type Reaper } from "../../process/reaper.ts";
import { watchConnections } from "./connection-watch.ts";
import type { PostgresOptions, PostgresServer } from "./postgres-server.ts";
import { adviceOn, OldServer, openServerSession, withDatabase } from "./server-session.ts";
import { PostgresSession } from "./session.ts";

/** The connection timeout. It allows for a slow remote server. */
const CONNECT_MS = 10_000;
/** The timeout for `create database`, which takes a second on a slow disk. */
const CREATE_MS = 30_000;
/**
 * The environment variable that passes the server's URL to the process that drops the database. Other users could read
 * a command-line argument.
 */
export const SERVER_VARIABLE = "IDEMPROOF_DROP_AT";

export async function postgresOnServer(
  url: string,
  reaper: Reaper,
  logs: string,
  { signal, isBench }: PostgresOptions,
): Promise<PostgresServer> {
  const name = `idemproof_${randomBytes(8).toString("hex")}`;
  try {
    // Name the session after the database, so that the cleanup process can find and end it if Idemproof is killed.
    const options = { connectMs: CONNECT_MS, statementMs: CREATE_MS, name, signal };
    await using session = await openServerSession(url, options);
    checkVersion(
      (await session.query<{ server_version: string }>("show server_version")).rows[0]?.server_version ?? "",
    );
    // Register the cleanup first, so that no database is left behind if Idemproof is killed at any moment.
    await reaper.runAtEnd({
      file: process.execPath,
      args: [fileURLToPath(new URL("./drop-database-process.js", import.meta.url)), name],
      env: { ...ownEnvironment(), [SERVER_VARIABLE]: url },
      log: join(logs, "left-behind.log"),
      otherwise: `the database ${name} at ${placeOf(url)}; there, run: drop database if exists ${name} with (force)`,
    });
    // Use `template0`, because copying `template1` fails while other sessions are connected to it.
    await session.query(`create database ${name} template template0`);
  } catch (error) {
    signal.throwIfAborted();
    throw new Failure("not-ready", `--database: ${messageOf(error)}; ${adviceOn(error)}`, { cause: error });
  }
  const own = withDatabase(url, name);
  await checkOwnDatabase(own, name, signal);
  // A bench does not watch the connections, because it has only one environment and measures the server's work.
  return { url: own, isShared: true, mayBeKilled: false, ended: isBench ? () => null : watchConnections(url, name) };
}

/**
 * The oldest PostgreSQL that supports `drop database … with (force)` and the triggers that faults need on partitioned
 * tables.
 */
const VERSION_MIN = 13;

export function checkVersion(version: string): void {
  if (Number.parseInt(version, 10) < VERSION_MIN) {
    throw new OldServer(`found PostgreSQL ${version}, which is too old, expected ${VERSION_MIN} or newer`);
  }
}

/**
 * Checks that the new database is reachable. A pooler may know only its configured databases, or route every name to
 * one of them.
 */
async function checkOwnDatabase(url: string, name: string, signal: AbortSignal): Promise<void> {
  let found: string;
  try {
    await using session = await PostgresSession.open(url, { connectMs: CONNECT_MS, signal });
    // Test a transaction too, because some poolers allow none.
    await session.query("begin");
    const { rows } = await session.query<{ name: string }>("select current_database() as name");
    await session.query("commit");
    if (rows[0]?.name === name) return;
    found = `a connection to it leads to ${rows[0]?.name}`;
  } catch (error) {
    signal.throwIfAborted();
    found = messageOf(error);
  }
  throw new Failure(
    "not-ready",
    `--database: the database ${name} was created and cannot be used: ${found}; give the URL of the server itself, or let the pooler in front of it pass on every database and whole transactions (PgBouncer: \`* = host=…\` and pool_mode = transaction or session)`,
  );
}
