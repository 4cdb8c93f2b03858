/** What faults can do to a PostgreSQL database while a target uses it. */
import type { DatabaseControls } from "../../../model/run/controls.ts";
import { retry } from "../../retry.ts";
import { failOnce, readyToFail } from "./failing-write.ts";
import type { PostgresServer } from "./postgres-server.ts";
import { PostgresSession } from "./session.ts";
import { lockTables } from "./table-locks.ts";

const RECOVERY_MS = 10_000;
const BETWEEN_LOOKS_MS = 20;

/** Kills a process by the id that the server reports. */
type Kill = (pid: number) => unknown;

export function databaseControls(
  { url, mayBeKilled }: Pick<PostgresServer, "url" | "mayBeKilled">,
  kill: Kill = (pid) => process.kill(pid, "SIGKILL"),
): DatabaseControls {
  return {
    endSessions: () => endSessions(url),
    readyToFail: (error, own) => readyToFail(url, error, own),
    failOnce: (moment, own) => failOnce(url, moment, own),
    lockTables: () => lockTables(url),
    ...(mayBeKilled ? { crash: () => crash(url, kill) } : {}),
  };
}

/**
 * Ends only sessions that this user may end. It spares a superuser's monitoring, the server's processes, and
 * Idemproof's change stream.
 */
const END_SESSIONS = `
  select pg_terminate_backend(pid) from pg_stat_activity
  where datname = current_database() and pid <> pg_backend_pid() and application_name <> current_database()
    and backend_type = 'client backend' and pg_has_role(usesysid, 'usage')
    and not exists (select from pg_replication_slots where active_pid = pid and slot_name ~ '^idemproof_')`;

async function endSessions(url: string): Promise<void> {
  await using session = await PostgresSession.open(url);
  await session.query(END_SESSIONS);
}

/**
 * Kills one server process, as the kernel does when memory runs out. PostgreSQL then assumes that its shared memory is
 * damaged, ends every session, and recovers from its log. Data that is not in the log, such as an unlogged table, is
 * lost. The returned function waits until the server has recovered.
 */
async function crash(url: string, kill: Kill): Promise<() => Promise<void>> {
  await using session = await PostgresSession.open(url);
  const { rows } = await session.query<{ pid: number }>("select pg_backend_pid() as pid");
  const [row] = rows;
  if (row === undefined) throw new Error("PostgreSQL did not report the id of its process");
  await kill(row.pid);
  return () => retry(() => checkRunning(url), { pauseMs: BETWEEN_LOOKS_MS, withinMs: RECOVERY_MS });
}

async function checkRunning(url: string): Promise<void> {
  await using session = await PostgresSession.open(url);
  await session.query("select 1");
}
