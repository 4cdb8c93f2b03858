/**
 * Gives a key back after the reconciler could not find its outcome. The lease ends now, so a client's retry can take
 * over at once. The reconciler waits longer before each further check. The key still belongs to its operation.
 */
import type { Pool } from "pg";
import type { Claim } from "./record.ts";

/** The longest wait is a million times the first one. A longer one would not fit into an interval. */
const DOUBLINGS_MAX = 20;

const GIVE_BACK = `
  update idempotency_keys
  set lease_expires_at = clock_timestamp(), tries = tries + 1,
    next_look_at = clock_timestamp() + $4 * power(2, least(tries, ${DOUBLINGS_MAX})) * interval '1 ms'
  where scope = $1 and key = $2 and fencing_token = $3 and state = 'in_progress'`;

/** The first wait is `everyMs`, and each further one is twice as long. */
export async function giveBack(pool: Pool, { scope, key, fencingToken }: Claim, everyMs: number): Promise<void> {
  await pool.query(GIVE_BACK, [scope, key, fencingToken, everyMs]);
}
