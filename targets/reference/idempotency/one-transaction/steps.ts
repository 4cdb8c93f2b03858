/**
 * The claim and the effect in one transaction, for local operations. A claim is an open transaction that has locked the
 * key. Others see nothing of it until it commits, together with the effect and the response. So it has no lease and is
 * never taken over: if its process dies, PostgreSQL ends the transaction, and the key is free.
 *
 *   find or lock → begin → effect → record → commit
 *
 * The lock decides conflicts without waiting. The unique key decides the rest: an attempt may read before another one's
 * commit and get the lock after it. It then finds that record when it writes its own, and is rolled back.
 *
 * This mode needs a connection for as long as the operation takes, including its work before the effect. An operation
 * that calls a processor needs the two-transaction mode, because here a crash would forget the call.
 */
import type { Pool } from "pg";
import { type ClaimResult, claimResultOf } from "../claim.ts";
import { ClaimLost, type EffectInTransaction, rollBackAfter } from "../complete.ts";
import { reached } from "../phases.ts";
import type { Claim, Durations, KeyIdentity, KeyRecord, StoredAnswer } from "../record.ts";
import type { Steps } from "../steps.ts";
import { OpenTransaction } from "../transaction.ts";
import { findOrLock, IS_FREE } from "./find-or-lock.ts";

export const oneTransactionSteps: Pick<Steps, "claim" | "takeOver" | "complete" | "fail"> = {
  claim: claimInTransaction,
  // A record of the two-transaction mode may have a fingerprint of another version. It is claimed as if it did not
  // exist.
  takeOver: async (pool, identity, _seen, requestHash, durations) => {
    const result = await claimInTransaction(pool, identity, requestHash, durations);
    return result.won ? result.claim : null;
  },
  complete: completeInTransaction,
  fail: async (_pool, claim) => opened(claim).transaction.rollBack(),
};

/** A claim with everything that completes it. Its token is that of the record that it replaces. */
interface OpenClaim extends Claim {
  readonly transaction: OpenTransaction;
  readonly requestHash: string;
  readonly retentionMs: number;
}

/** Tokens begin at one. */
const NO_TOKEN = "0";

async function claimInTransaction(
  pool: Pool,
  identity: KeyIdentity,
  requestHash: string,
  { leaseMs, retentionMs }: Durations,
): Promise<ClaimResult> {
  const transaction = new OpenTransaction(await pool.connect());
  try {
    const found = await findOrLock(transaction.client, identity, requestHash, leaseMs);
    if (found.claimed) {
      const claim = {
        ...identity,
        fencingToken: found.fencing_token ?? NO_TOKEN,
        transaction,
        requestHash,
        retentionMs,
      };
      return { won: true, claim };
    }
    transaction.giveBack();
    return found.claimed === null
      ? claimResultOf(identity, { ...found, claimed: false })
      : { won: false, record: inFlight(requestHash) };
  } catch (error) {
    throw await rollBackAfter(transaction, error);
  }
}

/**
 * Other requests know only that an uncommitted transaction exists. They cannot see its payload or when it will end. So
 * the client is told to wait for a second, which is usually enough.
 */
function inFlight(requestHash: string): KeyRecord {
  return {
    requestHash,
    state: "in_progress",
    fencingToken: NO_TOKEN,
    leaseLeftMs: 1,
    isExpired: false,
    answer: null,
  };
}

/**
 * `now()` is the start of the transaction. The two-transaction mode counts from its claim, which is the same moment.
 */
const RECORD = `
  insert into idempotency_keys as record (scope, key, request_hash, state, recovery_point,
    lease_expires_at, created_at, expires_at, response_status, response_headers, response_body)
  values ($1, $2, $3, 'completed', 'completed',
    now(), now(), now() + $5 * interval '1 ms', $6, $7, $8)
  on conflict (scope, key) do update
  set fencing_token = nextval('fencing_tokens'), request_hash = excluded.request_hash,
    state = excluded.state, recovery_point = excluded.recovery_point, lease_expires_at = excluded.lease_expires_at,
    created_at = excluded.created_at, expires_at = excluded.expires_at, response_status = excluded.response_status,
    response_headers = excluded.response_headers, response_body = excluded.response_body
  where record.fencing_token = $4 and ${IS_FREE}`;

async function completeInTransaction(_pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer> {
  const { transaction, scope, key, requestHash, fencingToken, retentionMs } = opened(claim);
  const { client } = transaction;
  try {
    const answer = await effect(client);
    const { status, headers, body } = answer;
    const values = [scope, key, requestHash, fencingToken, retentionMs, status, headers, body];
    const { rowCount } = await client.query(RECORD, values);
    if (rowCount !== 1) throw new ClaimLost();
    await reached("before-commit");
    await transaction.commit();
    return answer;
  } catch (error) {
    throw await rollBackAfter(transaction, error);
  }
}

function opened(claim: Claim): OpenClaim {
  if (!("transaction" in claim))
    throw new Error("This key was claimed in the two-transaction mode, so one transaction cannot complete it");
  return claim as OpenClaim;
}
