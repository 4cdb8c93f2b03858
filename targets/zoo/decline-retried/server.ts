/**
 * Defect: a decline is sent to the client, but not stored. It releases the key, and a retry charges the card again with
 * a new key for the processor. A client that was told "declined" and asks again to be sure may then be charged.
 *
 * In the wild: layers that store only 2xx responses and release the key after all others. They add a number to the
 * processor's key, because the old one "keeps returning 402".
 *
 * Why it looks right: a decline changed nothing, so nothing must be protected. And the card may have money by now.
 */
import type { Pool } from "pg";
import { complete, type EffectInTransaction } from "../../reference/idempotency/complete.ts";
import type { Claim, StoredAnswer } from "../../reference/idempotency/record.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { callProcessor } from "../../reference/processor/call.ts";
import { serve } from "../../reference/serve.ts";

const DECLINED = 402;

const RELEASE = `
  update idempotency_keys
  set state = 'failed_retryable'
  where scope = $1 and key = $2 and fencing_token = $3`;

async function keepSuccesses(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  const answer = await complete(pool, claim, effect);
  if (answer.status === DECLINED) await pool.query(RELEASE, [claim.scope, claim.key, claim.fencingToken]);
  return answer;
}

/** For each key of the processor, how often it was declined. */
const declines = new Map<string, number>();

const callWithNewKey: Steps["call"] = async (processor, key, fields) => {
  const before = declines.get(key) ?? 0;
  const result = await callProcessor(processor, before === 0 ? key : `${key}-${before}`, fields);
  if (result.kind === "decided" && result.outcome.status === "declined") declines.set(key, before + 1);
  return result;
};

await serve({ complete: keepSuccesses, call: callWithNewKey });
