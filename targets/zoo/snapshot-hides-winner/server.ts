/**
 * Defect: the claim is a transaction that selects the record, inserts it, and selects again after error 1062. Under
 * REPEATABLE READ the second select sees what the first one saw: nothing. The service treats the key as free, and
 * executes.
 *
 * In the wild: "find or create" in an ORM, inside of a transaction. REPEATABLE READ is the default of MySQL.
 *
 * Why it looks right: with PostgreSQL's default, READ COMMITTED, the second select finds the record. So do tests that
 * send one request after the other.
 */
import { find, INSERT } from "../../stores/mysql/claim.ts";
import { DUPLICATE, hasCode } from "../../stores/mysql/errors.ts";
import { serveMysql } from "../../stores/mysql/serve-mysql.ts";

/** The token of each key's first holder. A takeover gives the key another token. */
const FIRST_TOKEN = "first";

await serveMysql({
  async claim(pool, identity, requestHash, { leaseMs, retentionMs }) {
    const { scope, key } = identity;
    const transaction = await pool.connect();
    try {
      // From 11.6.2 on, MariaDB refuses the insert instead, with error 1020. Other servers do not know this setting.
      await transaction.query("set innodb_snapshot_isolation = off").catch(() => undefined);
      await transaction.query("set transaction isolation level repeatable read");
      await transaction.query("begin");
      const found = await find(transaction, identity);
      if (found !== null) return { won: false, record: found };
      try {
        const values = [scope, key, requestHash, FIRST_TOKEN, leaseMs * 1000, retentionMs * 1000];
        await transaction.query(INSERT, values);
      } catch (error) {
        if (!hasCode(error, DUPLICATE)) throw error;
        const winner = await find(transaction, identity);
        if (winner !== null) return { won: false, record: winner };
      }
      return { won: true, claim: { ...identity, fencingToken: FIRST_TOKEN } };
    } finally {
      await transaction.query("commit");
      transaction.release();
    }
  },
});
