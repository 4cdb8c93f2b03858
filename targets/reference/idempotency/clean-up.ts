/**
 * Removes records after their retention, oldest first. The batches are so small that other requests hardly notice them.
 * Live claims stay, and so do claims whose processor may have been called, because their outcome must be found first.
 * Locked rows stay until the next cleanup.
 */
import type { Pool } from "pg";

export const BATCH_ROWS = 500;

/** An index can be searched for `now()`. With `clock_timestamp()`, every record would have to be compared. */
const CLEAN_UP = `
  delete from idempotency_keys
  where ctid = any(array(
    select ctid from idempotency_keys
    where expires_at <= now()
      and (state <> 'in_progress' or (lease_expires_at <= now() and recovery_point = 'claimed'))
    order by expires_at
    limit $1
    for update skip locked
  ))`;

export interface CleanUpOptions {
  /**
   * Infinity removes all records in one statement. Only for comparison in `idemproof bench --expired`, not for
   * production.
   */
  readonly batchRows?: number;
  /** Ends the cleanup between two batches. */
  readonly signal?: AbortSignal;
}

/** Removes batches until one is not full. Returns the number of removed records. */
export async function cleanUp(pool: Pool, { batchRows = BATCH_ROWS, signal }: CleanUpOptions = {}): Promise<number> {
  // For PostgreSQL, null means no limit.
  const limit = Number.isFinite(batchRows) ? batchRows : null;
  let removed = 0;
  while (!signal?.aborted) {
    const { rowCount } = await pool.query(CLEAN_UP, [limit]);
    removed += rowCount ?? 0;
    if ((rowCount ?? 0) < batchRows) break;
  }
  return removed;
}
