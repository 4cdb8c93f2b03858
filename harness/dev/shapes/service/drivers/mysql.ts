/**
 * The MySQL driver. MySQL does not keep the outcome of a transaction, so each transaction with business writes inserts
 * a receipt into a separate database.
 */
import { randomUUID } from "node:crypto";
import { createPool, type ResultSetHeader } from "mysql2/promise";
import type { Query, Result } from "../part.ts";
import { type Driver, POOL_SIZE } from "./driver.ts";

const KINDS: Readonly<Record<number, "duplicate" | "deadlock">> = { 1062: "duplicate", 1213: "deadlock" };

export function open(url: string): Driver {
  const pool = createPool({ uri: url, connectionLimit: POOL_SIZE });
  // Use the same isolation level as PostgreSQL. Ignore errors: a lost connection also fails the next statement.
  pool.pool.on("connection", (connection) =>
    connection.query("set session transaction isolation level read committed", () => {}),
  );
  return {
    async connect() {
      const connection = await pool.getConnection();
      const query: Query = async (sql, ...values) => {
        const [result] = await connection.query(sql, [...values]);
        if (Array.isArray(result)) return { rows: result as Result["rows"], changed: 0, id: 0 };
        const { affectedRows, insertId } = result as ResultSetHeader;
        return { rows: [], changed: affectedRows, id: insertId };
      };
      return { query, release: (isBroken) => (isBroken ? connection.destroy() : connection.release()) };
    },
    begin: "begin",
    tallySchema: [
      "create database if not exists shapes_tally",
      "create table if not exists shapes_tally.receipts (id char(36) primary key)",
    ],
    async receiptOf(query) {
      const receipt = randomUUID();
      await query("insert into shapes_tally.receipts values (?)", receipt);
      return receipt;
    },
    async outcomeOf(query, receipt) {
      // The locking read waits until the transaction has ended.
      const { rows } = await query("select id from shapes_tally.receipts where id = ? lock in share mode", receipt);
      return rows.length > 0 ? "committed" : "aborted";
    },
    [Symbol.asyncDispose]: () => pool.end(),
    kindOf: (error) => KINDS[(error as { errno?: number }).errno ?? 0],
  };
}
