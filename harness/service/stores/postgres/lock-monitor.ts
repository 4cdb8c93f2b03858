/** Reads which session of a PostgreSQL database waits for which. */

import type { LockWait } from "../../../model/run/lock-wait.ts";
import type { LockMonitor } from "../../store.ts";
import { readCatalogue } from "./catalogue.ts";
import { renewedSession } from "./renewed-session.ts";
import { PostgresSession } from "./session.ts";

const WAITS = `
  select waiter.pid as waiter, blocker.pid as blocker,
    case when blocker.wait_event_type = 'Client' then blocker.state_change::text end as "idleMark"
  from pg_stat_activity waiter
    cross join unnest(pg_blocking_pids(waiter.pid)) blocking (pid)
    join pg_stat_activity blocker on blocker.pid = blocking.pid
  where waiter.datname = current_database() and waiter.wait_event_type = 'Lock'`;

export async function openLockMonitor(url: string, signal: AbortSignal): Promise<LockMonitor> {
  const session = await renewedSession(() => PostgresSession.open(url, { signal }));
  return {
    async blockersOf(pid) {
      const { rows } = await (await session.current()).query<{ pids: number[] }>(
        "select pg_blocking_pids($1) as pids",
        [pid],
      );
      return rows[0]?.pids ?? [];
    },
    catalogue: () => session.current().then(readCatalogue),
    waits: async () => (await (await session.current()).query<LockWait>(WAITS)).rows,
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}
