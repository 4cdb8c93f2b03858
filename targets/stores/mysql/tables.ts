/**
 * The tables of the reference, for MySQL and MariaDB. Keys are compared byte by byte: the default collation treats `x`
 * and `X` as one key. A binary collation still ignores spaces at the end, but a key has none.
 */
import type { Pool } from "pg";

const LEDGER = `
  create table if not exists ledger (
    id bigint primary key auto_increment,
    kind varchar(20) not null,
    caller varchar(200) not null,
    reference varchar(200) character set utf8mb4 collate utf8mb4_bin not null,
    amount decimal(30) not null,
    currency char(3) not null,
    item varchar(200) character set utf8mb4 not null,
    created_at datetime(6) not null default current_timestamp(6),
    index (reference)
  )`;

const KEYS = `
  create table if not exists idempotency_keys (
    scope varchar(255) character set utf8mb4 collate utf8mb4_bin not null,
    \`key\` varchar(255) character set ascii collate ascii_bin not null,
    request_hash varchar(100) character set ascii collate ascii_bin not null,
    state enum ('in_progress', 'completed', 'failed_retryable') not null,
    fencing_token char(36) character set ascii collate ascii_bin not null,
    lease_expires_at datetime(6) not null,
    expires_at datetime(6) not null,
    response_status int,
    response_headers text character set utf8mb4,
    response_body longtext character set utf8mb4,
    primary key (scope, \`key\`),
    index (expires_at)
  )`;

/** Replicas may do this at the same moment. */
export async function createTables(pool: Pool): Promise<void> {
  await pool.query(LEDGER);
  await pool.query(KEYS);
}
