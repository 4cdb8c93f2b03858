import type { LockMonitor } from "../../lab/store.ts";
import { PostgresSession } from "./session.ts";

export async function openLockMonitor(url: string, signal: AbortSignal): Promise<LockMonitor> {
  const session = await PostgresSession.open(url, { signal });
  return {
    async blockersOf(pid) {
      const { rows } = await session.query<{ pids: number[] }>("select pg_blocking_pids($1) as pids", [pid]);
      return rows[0]?.pids ?? [];
    },
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}
