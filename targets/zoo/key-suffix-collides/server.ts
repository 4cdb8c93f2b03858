/**
 * Defect: the response is also stored under the client's key with `:response` at its end. A client whose own key ends
 * like that finds a record that it never made, or has its record overwritten.
 *
 * In the wild: `${key}:lock`, `${key}:response`, and `${key}:status` in one Redis, beside the keys of clients.
 *
 * Why it looks right: clients send UUIDs, which never end like that. Others send "order-7" and "order-7:response", and
 * the key layer promises to accept any text.
 */
import type { Pool } from "pg";
import { complete, type EffectInTransaction } from "../../reference/idempotency/complete.ts";
import type { Claim, StoredAnswer } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

const STORE_RESPONSE = `
  insert into idempotency_keys (scope, key, request_hash, state, recovery_point, lease_expires_at, created_at,
    expires_at, response_status, response_headers, response_body)
  select scope, key || ':response', request_hash, 'completed', 'completed', lease_expires_at, created_at,
    expires_at, $3, $4, $5
  from idempotency_keys
  where scope = $1 and key = $2
  on conflict (scope, key) do update
  set request_hash = excluded.request_hash, response_status = excluded.response_status,
    response_headers = excluded.response_headers, response_body = excluded.response_body`;

async function completeWithCopy(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  return complete(pool, claim, async (transaction) => {
    const answer = await effect(transaction);
    const { status, headers, body } = answer;
    await transaction.query(STORE_RESPONSE, [claim.scope, claim.key, status, headers, body]);
    return answer;
  });
}

await serve({ complete: completeWithCopy });
