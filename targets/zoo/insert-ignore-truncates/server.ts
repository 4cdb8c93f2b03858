/**
 * Defect: the column is shorter than the longest key, and `insert ignore` cuts a key silently. Two long keys with the
 * same beginning become one, so the second operation is refused permanently. So are the retries of the first one,
 * because no record has the whole key.
 *
 * In the wild: `insert ignore` claims a key without an error for the loser, and a column of 64 characters was made for
 * UUIDs.
 *
 * Why it looks right: without `ignore`, MySQL refuses a value that is too long. The first use of a long key succeeds.
 */
import { randomUUID } from "node:crypto";
import { inFlight } from "../../reference/idempotency/refusals.ts";
import { find, INSERT } from "../../stores/mysql/claim.ts";
import { serveMysql } from "../../stores/mysql/serve-mysql.ts";

const SHORT = "alter table idempotency_keys modify `key` varchar(64) character set ascii collate ascii_bin not null";
const INSERT_IGNORE = INSERT.replace("insert", "insert ignore");
/** The holder completes the row that it wrote. */
const WRITTEN = "select `key` from idempotency_keys where fencing_token = $1";

await serveMysql(
  {
    async claim(pool, identity, requestHash, { leaseMs, retentionMs }) {
      const { scope, key } = identity;
      const record = await find(pool, identity);
      if (record !== null) return { won: false, record };
      const fencingToken = randomUUID();
      const values = [scope, key, requestHash, fencingToken, leaseMs * 1000, retentionMs * 1000];
      const { rowCount } = await pool.query(INSERT_IGNORE, values);
      if (rowCount === 0) throw inFlight(leaseMs);
      const { rows } = await pool.query<{ key: string }>(WRITTEN, [fencingToken]);
      return { won: true, claim: { scope, fencingToken, key: rows[0]?.key ?? key } };
    },
  },
  (pool) => pool.query(SHORT),
);
