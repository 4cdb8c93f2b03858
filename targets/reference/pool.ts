/** The service's database connections. */
import pg from "pg";

export interface PoolOptions {
  readonly databaseUrl: string;
  readonly poolSize: number;
  readonly leaseMs: number;
}

const KEEP_ALIVE_AFTER_MS = 5_000;

/**
 * A session that is idle in a transaction for as long as a lease belongs to a process that has stopped. PostgreSQL ends
 * it. Otherwise it would keep its lock on a key record, and every takeover would wait for it.
 */
export function openPool({ databaseUrl, poolSize, leaseMs }: PoolOptions): pg.Pool {
  const pool = new pg.Pool({
    connectionString: databaseUrl,
    max: poolSize,
    // A host that disappears neither responds to queries nor closes connections. Without this option, each such query
    // would keep its connection in the pool forever.
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_AFTER_MS,
    idle_in_transaction_session_timeout: leaseMs,
  });
  pool.on("error", (error) => console.error("an idle database connection failed:", error.message));
  return pool;
}
