/**
 * Defect: a request that fails validation keeps its key in use. Every retry gets a 409 that asks it to retry later, for
 * as long as the process lives.
 *
 * In the wild: a heartbeat prolongs the lease while a handler works. It ends when the record is completed or released,
 * and an early `return` for invalid requests does neither.
 *
 * Why it looks right: the client did get its 400. Only a retry shows that the key is in use, and few clients repeat an
 * invalid request.
 */
import type { Pool } from "pg";
import { complete, type EffectInTransaction } from "../../reference/idempotency/complete.ts";
import type { Claim, StoredAnswer } from "../../reference/idempotency/record.ts";
import { renew } from "../../reference/idempotency/renew.ts";
import { serve } from "../../reference/serve.ts";

const LEASE_MS = 1_000;
const BEATS_PER_LEASE = 4;

class Invalid extends Error {
  readonly answer: StoredAnswer;

  constructor(answer: StoredAnswer) {
    super("the request is invalid");
    this.answer = answer;
  }
}

async function completeValid(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  try {
    return await complete(pool, claim, async (transaction) => {
      const answer = await effect(transaction);
      if (answer.status === 400) throw new Invalid(answer);
      return answer;
    });
  } catch (error) {
    if (!(error instanceof Invalid)) throw error;
    keepAlive(pool, claim);
    return error.answer;
  }
}

function keepAlive(pool: Pool, claim: Claim): void {
  const heartbeat = setInterval(() => {
    // Without a database there is no lease to prolong.
    renew(pool, claim, LEASE_MS).catch(() => clearInterval(heartbeat));
  }, LEASE_MS / BEATS_PER_LEASE);
  heartbeat.unref();
}

await serve({ complete: completeValid });
