/**
 * Claims a key in a serializable transaction: a select, and an insert if there is no record. If PostgreSQL cannot
 * serialize two transactions, it aborts one, and that one starts again.
 *
 * Compared with the reference, a first use costs three more statements and a replay two, and every repetition costs the
 * same again. Claims of different keys repeat too: PostgreSQL tracks reads by page, so two claims on one page abort
 * each other. This is frequent in a small table.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pool } from "pg";
import type { ClaimResult } from "../../reference/idempotency/claim.ts";
import type { Durations, KeyIdentity } from "../../reference/idempotency/record.ts";
import { claimInTransaction, find, hasCode, insert, UNIQUE_VIOLATION } from "../statements.ts";

const BEGIN = "begin isolation level serializable";

const SERIALIZATION_FAILURE = "40001";
const DEADLOCK_DETECTED = "40P01";

/** At least one transaction commits in each round, so fifty concurrent transactions need at most fifty rounds. */
const TRIES = 100;
/** A random pause, so that transactions that failed together do not start together again. */
const PAUSE_MS_MAX = 20;

export async function serializableAndRetry(
  pool: Pool,
  identity: KeyIdentity,
  requestHash: string,
  durations: Durations,
): Promise<ClaimResult> {
  for (let tries = 0; tries < TRIES; tries += 1) {
    try {
      return await claimInTransaction(pool, BEGIN, async (transaction) => {
        const found = await find(transaction, identity);
        return found ?? { won: true, claim: await insert(transaction, identity, requestHash, durations) };
      });
    } catch (error) {
      // Even here, the unique key may find the conflict first.
      if (!hasCode(error, SERIALIZATION_FAILURE, DEADLOCK_DETECTED, UNIQUE_VIOLATION)) throw error;
    }
    await sleep(Math.random() * PAUSE_MS_MAX);
  }
  throw new Error(`PostgreSQL aborted the claim ${TRIES} times in a row`);
}
