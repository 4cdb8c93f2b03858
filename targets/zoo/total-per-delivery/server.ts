/**
 * Defect: a receipt is written with each response, also with a stored one. The order exists once, and its receipts grow
 * with every retry.
 *
 * In the wild: "stock - 1", loyalty points, and usage meters in a hook around the handler, or in the consumer of an
 * event that is published after every response.
 *
 * Why it looks right: there is one order, every retry gets the same response, and no test adds up the rest.
 */
import type { Pool, PoolClient } from "pg";
import { claimKey } from "../../reference/idempotency/claim.ts";
import { complete } from "../../reference/idempotency/complete.ts";
import type { StoredAnswer } from "../../reference/idempotency/record.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { serve } from "../../reference/serve.ts";

const CREATED = 201;

async function bookReceipt(database: Pool | PoolClient, { status, body }: StoredAnswer): Promise<void> {
  if (status !== CREATED) return;
  const { id } = JSON.parse(body) as { readonly id: string };
  await database.query("insert into receipts (ledger_id, charge) values ($1, '')", [id]);
}

const claimOrBook: Steps["claim"] = async (pool, identity, requestHash, durations) => {
  const result = await claimKey(pool, identity, requestHash, durations);
  const isReplay = !result.won && result.record.requestHash === requestHash;
  if (isReplay && result.record.answer !== null) await bookReceipt(pool, result.record.answer);
  return result;
};

const completeAndBook: Steps["complete"] = (pool, claim, effect) =>
  complete(pool, claim, async (transaction) => {
    const answer = await effect(transaction);
    await bookReceipt(transaction, answer);
    return answer;
  });

await serve({ claim: claimOrBook, complete: completeAndBook });
