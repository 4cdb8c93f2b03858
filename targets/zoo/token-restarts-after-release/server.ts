/**
 * Defect: the fencing token starts again with each new record, and a failure deletes the record. A request stalls, another
 * one takes over and fails, and a third one claims the key with the token of the first. Both take effect.
 *
 * In the wild: https://github.com/Soju06/codex-lb/pull/2383, where a counter that can go back identifies a claim.
 *
 * Why it looks right: every takeover changes the token, so a test of a stalled request passes. So does a test of a failure.
 */
import { claimKey } from "../../reference/idempotency/claim.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { serve } from "../../reference/serve.ts";

const FIRST_TOKEN = "0";

const CLAIM = `
  insert into idempotency_keys (scope, key, request_hash, state, fencing_token, lease_expires_at, created_at, expires_at)
  select $1, $2, $3, 'in_progress', ${FIRST_TOKEN},
    clock_timestamp() + $4 * interval '1 ms', clock_timestamp(), clock_timestamp() + $5 * interval '1 ms'
  where not exists (select from idempotency_keys where scope = $1 and key = $2)
  on conflict (scope, key) do nothing`;

const RELEASE = `
  delete from idempotency_keys
  where scope = $1 and key = $2 and fencing_token = $3 and state = 'in_progress'`;

const claimWithFirstToken: Steps["claim"] = async (pool, identity, requestHash, durations) => {
  const { scope, key } = identity;
  const { rowCount } = await pool.query(CLAIM, [scope, key, requestHash, durations.leaseMs, durations.retentionMs]);
  if (rowCount === 1) return { won: true, claim: { scope, key, fencingToken: FIRST_TOKEN } };
  return claimKey(pool, identity, requestHash, durations);
};

const deleteRecord: Steps["fail"] = async (pool, { scope, key, fencingToken }) => {
  await pool.query(RELEASE, [scope, key, fencingToken]);
};

await serve({ claim: claimWithFirstToken, fail: deleteRecord });
