/**
 * Defect: a request that finds no response tries to lock the key, and executes if it gets the lock. It does not check
 * for the response again. So it executes a second time if it checked while the first request was working, and got the
 * lock right after that one had finished.
 *
 * In the wild: `if (await cache.get(key)) replay`, then `SET lock NX`, then the work. The lock is released when the
 * response is stored. Each of these steps is atomic.
 *
 * Why it looks right: two requests never work at the same time, and later ones get the response. Only a request between
 * the two states finds neither a response nor a lock.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pool } from "pg";
import { type ClaimResult, claimKey } from "../../reference/idempotency/claim.ts";
import type { Durations, KeyIdentity } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

/** The time between the two steps, as if the lock were on another server. */
const GAP_MS = 10;

const IS_ANSWERED = "select from idempotency_keys where scope = $1 and key = $2 and state = 'completed'";

/** The lock is free whenever no request is working. */
const LOCK = `
  update idempotency_keys
  set fencing_token = nextval('fencing_tokens'), state = 'in_progress', recovery_point = 'claimed',
    lease_expires_at = clock_timestamp() + $3 * interval '1 ms',
    response_status = null, response_headers = null, response_body = null
  where scope = $1 and key = $2 and state <> 'in_progress' and request_hash = $4
  returning fencing_token`;

async function lookThenLock(
  pool: Pool,
  identity: KeyIdentity,
  requestHash: string,
  durations: Durations,
): Promise<ClaimResult> {
  const { scope, key } = identity;
  const { rowCount } = await pool.query(IS_ANSWERED, [scope, key]);
  if (rowCount === 0) {
    await sleep(GAP_MS);
    const { rows } = await pool.query<{ fencing_token: string }>(LOCK, [scope, key, durations.leaseMs, requestHash]);
    const [row] = rows;
    if (row !== undefined) return { won: true, claim: { scope, key, fencingToken: row.fencing_token } };
  }
  return claimKey(pool, identity, requestHash, durations);
}

await serve({ claim: lookThenLock });
