/**
 * The claim of the one-transaction mode, in one statement. It finds the record. If no record settles the request, it
 * tries to lock the key without waiting. What happens then depends on the result:
 *
 *   a record was found, or another transaction has the lock → the statement was the whole transaction
 *   this statement has locked the key                       → it becomes the first of a transaction, which keeps the lock
 *
 * So a replay costs one statement, and a first use costs one besides its `begin`. With `begin` before this statement,
 * every replay would cost a `begin` and a `rollback`, too. With `begin` after it, a first use would need another
 * statement for the lock, because a lock ends with its transaction.
 */
import { createHash } from "node:crypto";
import pg, { type Connection, type PoolClient } from "pg";
import type { ClaimRow } from "../claim.ts";
import type { KeyIdentity } from "../record.ts";

/**
 * Whether an existing record may be replaced. Before its retention is over, only the same request may replace it. The
 * columns are those of `record`. Only the two-transaction mode writes records that are in progress or failed. They can
 * occur here because a service can change its mode while old records exist.
 */
export const IS_FREE = `
  case record.state
    when 'in_progress' then record.lease_expires_at <= clock_timestamp() and record.recovery_point = 'claimed'
    when 'failed_retryable' then true
    else record.expires_at <= clock_timestamp()
  end
  and (record.request_hash = $3 or record.expires_at <= clock_timestamp())`;

/**
 * The `case` guarantees that the lock is not tried if the record settles the request; an `and` would not.
 *
 * From PostgreSQL 17 on, the whole transaction may last as long as a lease. The limit for idle transactions (pool.ts)
 * starts with the first response that says "in transaction", and the response to this statement does not say that.
 * Without a second limit, a process that stops right after this statement would keep its lock.
 */
const FIND_OR_LOCK = `
  with found as materialized (
    select fencing_token, request_hash, state, recovery_point, response_status, response_headers, response_body,
      (extract(epoch from lease_expires_at - clock_timestamp()) * 1000)::float8 as lease_left_ms,
      expires_at <= clock_timestamp() as is_expired, ${IS_FREE} as is_free
    from idempotency_keys as record where scope = $1 and key = $2
  ), tried as materialized (
    select case when coalesce((select is_free from found), true) then pg_try_advisory_xact_lock($4) end as claimed
  )
  select found.*, claimed,
    case when claimed and current_setting('server_version_num')::int >= 170000
      then set_config('transaction_timeout', $5, true) end as timeout
  from tried left join found on true`;

/** `claimed` is null if the existing record settles the request, and false if another transaction has the lock. */
export type Found =
  | (Omit<ClaimRow, "claimed"> & { readonly claimed: null })
  | { readonly claimed: false }
  | { readonly claimed: true; readonly fencing_token: string | null };

/** The client is in a transaction afterwards if, and only if, the key was claimed. */
export function findOrLock(
  client: PoolClient,
  identity: KeyIdentity,
  requestHash: string,
  leaseMs: number,
): Promise<Found> {
  const { scope, key } = identity;
  const values = [scope, key, requestHash, String(lockOf(identity)), String(leaseMs)];
  return new Promise((resolve, reject) => {
    const query = client.query(new FindThenBegin(values));
    let found: Found | undefined;
    query.on("row", (row: Found) => {
      found = row;
    });
    query.on("end", () => {
      if (found === undefined) reject(new Error("The statement that finds or locks a key returned no row"));
      else resolve(found);
    });
    query.on("error", reject);
  });
}

/**
 * 64 bits of SHA-256 over scope and key. If two keys have the same bits, and one is in flight, the other gets a false
 * conflict and is told to retry in a second. No effect and no response is lost, because records are found by scope and
 * key, and the lock only decides who must wait. For each request in flight, this happens to one request in 2^64. An
 * attacker cannot cause a collision, which would be possible with a non-cryptographic hash.
 */
export function lockOf({ scope, key }: KeyIdentity): bigint {
  return createHash("sha256")
    .update(JSON.stringify([scope, key]))
    .digest()
    .readBigInt64BE();
}

/** With a limit of rows, `pg` sends the statement without the end of its transaction. There is only one row. */
const ROWS = 2;

/** `pg` calls these methods on the current query. Its types do not declare them. */
interface QueryInternals {
  handleCommandComplete(message: unknown, connection: Pick<Connection, "sync">): void;
  handleError(error: Error, connection: Connection): void;
}

const BaseQuery = pg.Query as unknown as new (config: object) => pg.Query & QueryInternals;

/**
 * In the protocol of PostgreSQL, a statement outside of a transaction block has a transaction of its own, which ends
 * with the message Sync. A `begin` instead of Sync turns it into a transaction block. `pg` documents queries and their
 * option `rows`, and lets a query decide when to send Sync.
 */
class FindThenBegin extends BaseQuery {
  #hasClaimed = false;
  #isSynced = false;

  constructor(values: readonly unknown[]) {
    super({ text: FIND_OR_LOCK, values, rows: ROWS });
    this.on("row", ({ claimed }: Found) => {
      this.#hasClaimed = claimed === true;
    });
  }

  /** Called for the statement, and then for the `begin`, which needs no Sync. */
  override handleCommandComplete(message: unknown, connection: Connection): void {
    super.handleCommandComplete(message, { sync: () => this.#beginOrSync(connection) });
  }

  override handleError(error: Error, connection: Connection): void {
    if (!this.#isSynced && connection.stream.writable) connection.sync();
    this.#isSynced = true;
    super.handleError(error, connection);
  }

  #beginOrSync(connection: Connection): void {
    if (this.#isSynced) return;
    this.#isSynced = true;
    if (this.#hasClaimed) connection.query("begin");
    else connection.sync();
  }
}
