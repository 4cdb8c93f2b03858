/**
 * Records the call to the processor before it is made. From here on, the operation can be finished without its request,
 * and is not forgotten before that. The lease starts again; a holder whose lease is over may not call.
 *
 * The processor may remember keys for longer than this service does. Here, a key belongs to a new operation after its
 * retention. So the key for the processor contains the time at which the operation began.
 */
import type { Pool } from "pg";
import { ClaimLost } from "./complete.ts";
import type { Claim, Intent } from "./record.ts";

const RECORD_INTENT = `
  update idempotency_keys
  set recovery_point = 'intent-recorded', downstream_key = $4 || '-' || (extract(epoch from created_at) * 1000)::bigint,
    downstream_intent = $5, downstream_outcome = null, held_since = clock_timestamp(), tries = 0, next_look_at = null,
    lease_expires_at = clock_timestamp() + $6 * interval '1 ms'
  where scope = $1 and key = $2 and fencing_token = $3
    and state = 'in_progress' and lease_expires_at > clock_timestamp()
  returning downstream_key`;

/** Returns the key for the processor. */
export async function recordIntent(
  pool: Pool,
  { scope, key, fencingToken }: Claim,
  { downstreamKey, caller, fields }: Intent,
  leaseMs: number,
): Promise<string> {
  const values = [scope, key, fencingToken, downstreamKey, { caller, fields }, leaseMs];
  const { rows } = await pool.query<{ downstream_key: string }>(RECORD_INTENT, values);
  const [row] = rows;
  if (row === undefined) throw new ClaimLost();
  return row.downstream_key;
}
