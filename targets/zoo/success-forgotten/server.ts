/**
 * Defect: an error after the work is only logged, and the client gets a success. But the work was part of the failed
 * transaction: the client has a 201 for an order that was rolled back.
 *
 * In the wild: `try { await saveResponse() } catch (error) { log(error) }` at the end of a handler, because a short
 * problem of the key store should not fail a request. Later, somebody puts one transaction around both.
 *
 * Why it looks right: the response existed, so the work was done. And a client with a success never checks again.
 */
import type { Pool } from "pg";
import { ClaimLost, complete, type EffectInTransaction } from "../../reference/idempotency/complete.ts";
import type { Claim, StoredAnswer } from "../../reference/idempotency/record.ts";
import { serve } from "../../reference/serve.ts";

async function completeIfPossible(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  let done: StoredAnswer | null = null;
  try {
    return await complete(pool, claim, async (transaction) => {
      const answer = await effect(transaction);
      done = answer;
      return answer;
    });
  } catch (error) {
    if (done === null || error instanceof ClaimLost) throw error;
    console.error("a response could not be stored:", error);
    return done;
  }
}

await serve({ complete: completeIfPossible });
