/**
 * Claims a key with an insert, and catches its error. The unique key raises 23505 for every duplicate, which then reads
 * the existing record.
 *
 * Compared with the reference (`on conflict do nothing`), a duplicate costs two statements instead of one. Its insert
 * leaves a dead row, uses a transaction id, and logs an error on the server. So a replay writes as much as a first
 * claim.
 */
import type { Pool } from "pg";
import type { ClaimResult } from "../../reference/idempotency/claim.ts";
import type { Durations, KeyIdentity } from "../../reference/idempotency/record.ts";
import { OpenTransaction } from "../../reference/idempotency/transaction.ts";
import { find, hasCode, insert, UNIQUE_VIOLATION } from "../statements.ts";

/** Each further try means that the record was removed between the insert and the select. */
const TRIES = 10;

export async function insertAndCatch(
  pool: Pool,
  identity: KeyIdentity,
  requestHash: string,
  durations: Durations,
): Promise<ClaimResult> {
  // `pool.query` would close the connection after the error, and opening a new one would take most of a replay's time.
  const transaction = new OpenTransaction(await pool.connect());
  try {
    for (let tries = 0; tries < TRIES; tries += 1) {
      try {
        return { won: true, claim: await insert(transaction.client, identity, requestHash, durations) };
      } catch (error) {
        if (!hasCode(error, UNIQUE_VIOLATION)) throw error;
      }
      const found = await find(transaction.client, identity);
      if (found !== null) return found;
    }
    throw new Error(`The key was claimed and removed ${TRIES} times in a row`);
  } finally {
    transaction.giveBack();
  }
}
