/**
 * Defect: a request that has waited for a connection for longer than its lease renews the lease, and does not check that
 * it still holds the key. Its client has retried meanwhile, the retry has taken the key over, and both execute.
 *
 * In the wild: a "keep the lock alive" statement by the key alone, added after requests lost their leases in a queue.
 *
 * Why it looks right: the completion checks the fencing token, so a stalled request is stopped in every test. Only a
 * full pool makes a request wait for so long.
 */
import { ClaimLost, inTransaction } from "../../reference/idempotency/complete.ts";
import type { Claim } from "../../reference/idempotency/record.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { openPool } from "../../reference/pool.ts";
import { serve } from "../../reference/serve.ts";
import { settingsOf } from "../../reference/settings.ts";
import { slowly } from "./slow-ledger.ts";

const settings = settingsOf(process.env);
const ledgerPool = openPool(settings);

const RENEW = `
  update idempotency_keys set lease_expires_at = now() + $3 * interval '1 millisecond'
  where scope = $1 and key = $2 returning fencing_token as "fencingToken"`;

const COMPLETE = `
  update idempotency_keys
  set state = 'completed', recovery_point = 'completed', response_status = $4, response_headers = $5, response_body = $6
  where scope = $1 and key = $2 and fencing_token = $3`;

const completeAfterWaiting: Steps["complete"] = (_, claim, effect) => {
  const { scope, key } = claim;
  const isFull = ledgerPool.idleCount === 0 && ledgerPool.totalCount === settings.poolSize;
  const from = performance.now();
  return inTransaction(ledgerPool, async (transaction) => {
    const hasWaited = isFull && performance.now() - from > settings.leaseMs;
    const renewed = hasWaited ? await transaction.query<Claim>(RENEW, [scope, key, settings.leaseMs]) : null;
    const { fencingToken } = renewed?.rows[0] ?? claim;
    const response = await slowly(effect)(transaction);
    const values = [scope, key, fencingToken, response.status, response.headers, response.body];
    if ((await transaction.query(COMPLETE, values)).rowCount !== 1) throw new ClaimLost();
    return response;
  });
};

await serve({ complete: completeAfterWaiting }, () => ledgerPool.end());
