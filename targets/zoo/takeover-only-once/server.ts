/**
 * Defect: a key that is being recovered cannot be recovered again. If the request that took over dies too, the key stays
 * in progress.
 *
 * In the wild: https://github.com/feichai0017/NoKV/issues/492, where an owner that dies during recovery blocks every later one.
 *
 * Why it looks right: the mark keeps two requests from recovering one key at once, and a test of one crash passes.
 */
import type { Steps } from "../../reference/idempotency/steps.ts";
import { takeOver } from "../../reference/idempotency/take-over.ts";
import { serve } from "../../reference/serve.ts";

/** The mark: only a takeover moves the end of the retention. */
const IS_RECOVERING = `
  select from idempotency_keys
  where scope = $1 and key = $2 and state = 'in_progress' and expires_at > created_at + $3 * interval '1 ms'`;

const takeOverOnce: Steps["takeOver"] = async (pool, identity, seen, requestHash, durations) => {
  const { leaseMs, retentionMs } = durations;
  const { rowCount } = await pool.query(IS_RECOVERING, [identity.scope, identity.key, retentionMs + leaseMs]);
  return rowCount === 0 ? takeOver(pool, identity, seen, requestHash, durations) : null;
};

await serve({ takeOver: takeOverOnce });
