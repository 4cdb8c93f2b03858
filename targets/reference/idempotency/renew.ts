/**
 * Runs right before every call to the processor. A holder that has lost its claim may not call. The lease starts again,
 * so that the call, which is shorter than a lease, ends within it. The reconciler also resets its count of checks,
 * because the call may give it something new to find.
 */
import type { Pool } from "pg";
import { ClaimLost } from "./complete.ts";
import type { Claim } from "./record.ts";

const RENEW = `
  update idempotency_keys
  set lease_expires_at = clock_timestamp() + $4 * interval '1 ms', tries = 0, next_look_at = null
  where scope = $1 and key = $2 and fencing_token = $3
    and state = 'in_progress' and lease_expires_at > clock_timestamp()`;

export async function renew(pool: Pool, { scope, key, fencingToken }: Claim, leaseMs: number): Promise<void> {
  const { rowCount } = await pool.query(RENEW, [scope, key, fencingToken, leaseMs]);
  if (rowCount !== 1) throw new ClaimLost();
}
