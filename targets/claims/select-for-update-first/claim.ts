/**
 * Claims a key with a locking select. It reads the record `for update`, and inserts one if there is none.
 *
 * Compared with the reference, a first use costs three more statements and a replay two. A replay also writes, because
 * PostgreSQL stores the lock in the row. Without a row there is nothing to lock, so the unique key decides between
 * first uses. With a row, the lock may belong to a request that is paused. Each waiting duplicate would hold a
 * connection, and a few of them could block all other keys. Therefore this select does not wait. If the row is locked,
 * it is read without a lock.
 */
import type { Pool } from "pg";
import type { ClaimResult } from "../../reference/idempotency/claim.ts";
import type { Durations, KeyIdentity } from "../../reference/idempotency/record.ts";
import { claimInTransaction, find, hasCode, insert, UNIQUE_VIOLATION } from "../statements.ts";

/** Another transaction has locked the row. */
const LOCK_NOT_AVAILABLE = "55P03";

/** Each further try means that another claim was committed or removed meanwhile. */
const TRIES = 10;

export async function selectForUpdateFirst(
  pool: Pool,
  identity: KeyIdentity,
  requestHash: string,
  durations: Durations,
): Promise<ClaimResult> {
  for (let tries = 0; tries < TRIES; tries += 1) {
    try {
      return await claimInTransaction(pool, "begin", async (transaction) => {
        const found = await find(transaction, identity, "for update nowait");
        return found ?? { won: true, claim: await insert(transaction, identity, requestHash, durations) };
      });
    } catch (error) {
      if (!hasCode(error, UNIQUE_VIOLATION, LOCK_NOT_AVAILABLE)) throw error;
    }
    const found = await find(pool, identity);
    if (found !== null) return found;
  }
  throw new Error(`The key was claimed and removed ${TRIES} times in a row`);
}
