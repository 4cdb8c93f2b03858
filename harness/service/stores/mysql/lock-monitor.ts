/** Reads which session of a MySQL or MariaDB database waits for which. It needs the PROCESS privilege. */

import { type LockWait, UNNAMED_SESSION } from "../../../model/run/lock-wait.ts";
import type { LockMonitor } from "../../store.ts";
import { readCatalogue } from "./catalogue.ts";
import { MysqlSession } from "./session.ts";

const STATEMENT_MS = 5_000;

/** Checks for the lock wait table of MariaDB and MySQL 5.7. MySQL 8 moved it to `performance_schema`. */
const HAS_OLD_TABLE = "show tables from information_schema like 'INNODB_LOCK_WAITS'";
const OLD_PAIRS = "information_schema.innodb_lock_waits";
const NEW_PAIRS = `(
  select requesting_engine_transaction_id as requesting_trx_id, blocking_engine_transaction_id as blocking_trx_id
  from performance_schema.data_lock_waits)`;

const waitsIn = (pairs: string): string => `
  select waiter.trx_mysql_thread_id as waiter, thread.id as blocker,
    if(thread.command = 'Sleep', concat(blocker.trx_id, ' ', blocker.trx_weight), null) as idle_mark
  from ${pairs} pair
    join information_schema.innodb_trx waiter on waiter.trx_id = pair.requesting_trx_id
    join information_schema.innodb_trx blocker on blocker.trx_id = pair.blocking_trx_id
    join information_schema.processlist thread on thread.id = blocker.trx_mysql_thread_id
  where thread.db = database()`;

/**
 * Finds sessions that wait for `lock tables`, `get_lock`, or a metadata lock. By default the server does not report who
 * holds these locks.
 */
const OTHER_WAITERS = `
  select id as waiter, info as statement from information_schema.processlist
  where db = database() and (state = 'User lock' or state like 'Waiting for %lock')`;

export async function openLockMonitor(url: string, signal: AbortSignal): Promise<LockMonitor> {
  const session = await MysqlSession.open(url, { signal, statementMs: STATEMENT_MS });
  let pairs: string | undefined;
  const otherWaits = otherWaitsOf(session);
  return {
    catalogue: () => readCatalogue(session),
    async waits() {
      pairs ??= (await session.query(HAS_OLD_TABLE)).rows.length > 0 ? OLD_PAIRS : NEW_PAIRS;
      const { rows } = await session.query(waitsIn(pairs));
      const rowWaits = rows.map(({ waiter, blocker, idle_mark: mark }) => ({
        waiter: Number(waiter),
        blocker: Number(blocker),
        idleMark: mark === null ? null : String(mark),
      }));
      return [...rowWaits, ...(await otherWaits())];
    },
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}

/**
 * Reads the waits for locks whose holder is unknown. The holder is assumed unchanged until a statement leaves the
 * queue.
 */
function otherWaitsOf(session: MysqlSession): () => Promise<readonly LockWait[]> {
  let before: readonly string[] = [];
  let changes = 0;
  return async () => {
    const { rows } = await session.query(OTHER_WAITERS);
    const queue = rows.map(({ waiter, statement }) => `${waiter} ${statement}`);
    if (before.some((one) => !queue.includes(one))) changes += 1;
    before = queue;
    return rows.map(({ waiter }) => ({ waiter: Number(waiter), blocker: UNNAMED_SESSION, idleMark: String(changes) }));
  };
}
