/**
 * The reaper starts this process at the end of a run to drop the run's database. If it fails, its last output line
 * gives the reason.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../core/fail.ts";
import { retry } from "../../retry.ts";
import { SERVER_VARIABLE } from "./existing-server.ts";
import { openServerSession, suiteRoleOf } from "./server-session.ts";
import type { PostgresSession } from "./session.ts";

const CONNECT_MS = 3_000;
const BETWEEN_LOOKS_MS = 50;
const TRIES_MAX = 20;
/**
 * How long to wait for other users' sessions, such as monitoring that briefly connects to every database. The reaper
 * waits a little longer.
 */
const OTHERS_MS = 8_000;

/** Finds a session that this user may not end. An autovacuum worker has no user, and is shown as "the server". */
const OTHERS = `
  select coalesce(usename, 'the server') as name, application_name as application from pg_stat_activity
  where datname = $1 and (usesysid is null or not pg_has_role(usesysid, 'usage')) limit 1`;

const RELATED = `select datname as name, datistemplate as "isTemplate" from pg_database
  where (strpos(datname, $1) > 0 or datdba = to_regrole($2)) and datname::text <> $1`;

const [, , name = ""] = process.argv;
try {
  await dropThroughPoolers(name, process.env[SERVER_VARIABLE] ?? "");
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}

/**
 * Retries the drop, because a pooler may hand out a connection that was ended a moment ago, and then end the session.
 */
function dropThroughPoolers(database: string, url: string): Promise<void> {
  const isTemporary = (error: unknown) =>
    /server conn|connection (terminated|was closed|ended)/i.test(messageOf(error));
  return retry(() => drop(database, url), { pauseMs: BETWEEN_LOOKS_MS, triesMax: TRIES_MAX, isTemporary });
}

async function drop(database: string, url: string): Promise<void> {
  await using session = await openServerSession(url, { connectMs: CONNECT_MS });
  await endCreators(session, database);
  if (!/^idemproof_[\da-f]{16}$/.test(database)) return dropMain(session, database);
  // A suite makes further databases. Its role owns them, or their names contain the random name of this one.
  const role = suiteRoleOf(database);
  const { rows } = await session.query<{ name: string; isTemplate: boolean }>(RELATED, [database, role]);
  for (const { name, isTemplate } of rows) {
    if (isTemplate) await session.query(`alter database ${session.escapeIdentifier(name)} is_template false`);
    await session.query(`drop database if exists ${session.escapeIdentifier(name)} with (force)`);
  }
  await dropMain(session, database);
  const { rowCount } = await session.query("select from pg_roles where rolname = $1", [role]);
  if (rowCount === 1) await session.query(`drop owned by ${role}; drop role ${role}`);
}

async function dropMain(session: PostgresSession, database: string): Promise<void> {
  const sql = `drop database if exists ${database} with (force)`;
  const end = performance.now() + OTHERS_MS;
  for (;;) {
    try {
      await session.query(sql);
      return;
    } catch (error) {
      const other = await sessionOfOthers(session, database);
      // Try once more, because the blocking session may have ended meanwhile.
      if (other === null) return void (await session.query(sql));
      if (performance.now() > end)
        throw new Error(`${messageOf(error)}: ${other} is still connected`, { cause: error });
      // Block all new sessions, including those of superusers.
      await session.query(`alter database ${database} with allow_connections false`);
      await sleep(BETWEEN_LOOKS_MS);
    }
  }
}

/** Ends leftover Idemproof sessions. If Idemproof was killed, one may still be creating the database. */
async function endCreators(session: PostgresSession, database: string): Promise<void> {
  for (;;) {
    const { rowCount } = await session.query(
      "select pg_terminate_backend(pid) from pg_stat_activity where application_name = $1 and pid <> pg_backend_pid()",
      [database],
    );
    if (rowCount === 0) return;
    await sleep(BETWEEN_LOOKS_MS);
  }
}

/** Describes a session that this user may not end, such as a superuser's. Returns null if there is none. */
async function sessionOfOthers(session: PostgresSession, database: string): Promise<string | null> {
  const { rows } = await session.query<{ name: string; application: string }>(OTHERS, [database]);
  const [other] = rows;
  return other === undefined ? null : `a session of ${other.name} (${other.application || "without a name"})`;
}
