/**
 * The partitions of the key records. Some are created in advance, and old ones are dropped. Each of these is one
 * statement on the server, because a replica that stopped between two statements would make all others wait.
 */
import pg, { type Pool } from "pg";

/** With more partitions, every claim would have to search more tables. With fewer, records would stay longer. */
const PERIODS_PER_RETENTION = 4;
/** With fewer in advance, a claim would have to wait for a new partition whenever the cleanup is late. */
const PERIODS_AHEAD = 2;
/** In shorter periods, the tables would cost more than their records. */
const PERIOD_MS_MIN = 1_000;
/** A drop waits this long for its lock, and requests wait behind it. */
const LOCK_TIMEOUT_MS = 100;

/**
 * PostgreSQL's error code for a row without a partition. A violated check constraint has the same code, but its error
 * also names the constraint.
 */
const CHECK_VIOLATION = "23514";

export function periodMsOf(retentionMs: number): number {
  return Math.max(PERIOD_MS_MIN, Math.ceil(retentionMs / PERIODS_PER_RETENTION));
}

/** Any number of replicas may call it at the same time. Returns how many partitions were missing. */
export async function createPartitions(pool: Pool, periodMs: number): Promise<number> {
  const { rows } = await pool.query<{ created: number }>("select create_key_partitions($1, $2) as created", [
    periodMs,
    PERIODS_AHEAD,
  ]);
  return rows[0]?.created ?? 0;
}

/** Returns how many partitions were dropped: none if another replica is dropping them, or if the table is in use. */
export async function dropPartitions(pool: Pool): Promise<number> {
  const { rows } = await pool.query<{ dropped: number }>("select drop_key_partitions($1) as dropped", [
    LOCK_TIMEOUT_MS,
  ]);
  return rows[0]?.dropped ?? 0;
}

/** Runs a statement that inserts. If its partition is missing, creates it and runs the statement again. */
export async function inPartition<Result>(
  pool: Pool,
  periodMs: number,
  insert: () => Promise<Result>,
): Promise<Result> {
  try {
    return await insert();
  } catch (error) {
    if (!isPartitionMissing(error)) throw error;
    await createPartitions(pool, periodMs);
    return insert();
  }
}

function isPartitionMissing(error: unknown): boolean {
  return error instanceof pg.DatabaseError && error.code === CHECK_VIOLATION && error.constraint === undefined;
}
