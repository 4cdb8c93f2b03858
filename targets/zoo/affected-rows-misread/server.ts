/**
 * Defect: the claim is an upsert that changes nothing, and the service asks for the number of affected rows to see who won.
 * The driver counts the rows that were found. So it reports one row to both requests, and both execute.
 *
 * In the wild: `on duplicate key update id = id`, with `mysql2` or Connector/J, which set FOUND_ROWS. With Go's driver the
 * same statement is right.
 *
 * Why it looks right: MySQL's manual says that an upsert that changes nothing affects no row. And a sequential retry
 * finds the record before it reaches the upsert.
 */
import { find, INSERT } from "../../stores/mysql/claim.ts";
import { serveMysql } from "../../stores/mysql/serve-mysql.ts";

const UPSERT = `${INSERT} on duplicate key update scope = scope`;
/** The token of each key's first holder. A takeover gives the key another token. */
const FIRST_TOKEN = "first";

await serveMysql({
  async claim(pool, identity, requestHash, { leaseMs, retentionMs }) {
    const { scope, key } = identity;
    const found = await find(pool, identity);
    if (found !== null) return { won: false, record: found };
    const values = [scope, key, requestHash, FIRST_TOKEN, leaseMs * 1000, retentionMs * 1000];
    const { rowCount } = await pool.query(UPSERT, values);
    if (rowCount === 1) return { won: true, claim: { ...identity, fencingToken: FIRST_TOKEN } };
    const record = await find(pool, identity);
    if (record === null) throw new Error("The key was removed at this moment");
    return { won: false, record };
  },
});
