/**
 * Completion: the effect and the response become durable together, in one transaction. A holder whose token was
 * replaced updates no row, and its effect is rolled back.
 */
import type { Pool, PoolClient } from "pg";
import { reached } from "./phases.ts";
import type { Claim, StoredAnswer } from "./record.ts";
import { OpenTransaction } from "./transaction.ts";

/** The lease ended while this attempt was working, so another attempt has the claim, or may take it over. */
export class ClaimLost extends Error {}

/** Only the token is checked, because each claim has its own, and a takeover replaces it. */
const COMPLETE = `
  update idempotency_keys
  set state = 'completed', recovery_point = 'completed', held_since = null,
    response_status = $4, response_headers = $5, response_body = $6
  where scope = $1 and key = $2 and fencing_token = $3`;

/** What an operation does. It runs in the transaction that completes the record. */
export type EffectInTransaction = (transaction: PoolClient) => Promise<StoredAnswer>;

export function complete(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  return completeBy(COMPLETE, pool, claim, effect);
}

/** Completes a record in another table. `statement` completes the record only if this claim still holds it. */
export async function completeBy(
  statement: string,
  pool: Pool,
  { scope, key, fencingToken }: Claim,
  effect: EffectInTransaction,
): Promise<StoredAnswer> {
  return inTransaction(pool, async (transaction) => {
    const answer = await effect(transaction);
    const { status, headers, body } = answer;
    const { rowCount } = await transaction.query(statement, [scope, key, fencingToken, status, headers, body]);
    if (rowCount !== 1) throw new ClaimLost();
    return answer;
  });
}

/** Commits if `work` succeeds, and rolls back if it throws. */
export async function inTransaction<Result>(
  pool: Pool,
  work: (transaction: PoolClient) => Promise<Result>,
  begin = "begin",
): Promise<Result> {
  const transaction = new OpenTransaction(await pool.connect());
  try {
    await transaction.client.query(begin);
    const result = await work(transaction.client);
    await reached("before-commit");
    await transaction.commit();
    return result;
  } catch (error) {
    throw await rollBackAfter(transaction, error);
  }
}

/** Returns the error to throw: `ClaimLost` if the database ended the transaction because it was too slow. */
export async function rollBackAfter(transaction: OpenTransaction, error: unknown): Promise<unknown> {
  await transaction.rollBack();
  return transaction.wasTooSlow(error) ? new ClaimLost() : error;
}
