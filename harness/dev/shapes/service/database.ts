/** Runs a service's statements and transactions. It fills in table names, and logs business writes to the tally. */
import { randomUUID } from "node:crypto";
import type { BusinessWrite, Note } from "../tally.ts";
import type { Driver } from "./drivers/driver.ts";
import { type Database, KeyTaken, type Query } from "./part.ts";

/**
 * The most retries after a deadlock. Duplicates that wait for a key can deadlock when its holder rolls back. One of
 * them wins each time.
 */
const MOST_DEADLOCKS = 20;

/** `retriesStatement` is a defect: after a deadlock has aborted the transaction, only the statement is retried. */
export function databaseOf(
  driver: Driver,
  named: (sql: string) => string,
  note: (note: Note) => void,
  retriesStatement = false,
): Database {
  async function withConnection<Out>(work: (query: Query) => Promise<Out>, deadlocks = 0): Promise<Out> {
    const connection = await driver.connect();
    try {
      const result = await work((sql, ...values) => connection.query(named(sql), ...values));
      connection.release(false);
      return result;
    } catch (error) {
      await connection.query("rollback").then(
        () => connection.release(false),
        () => connection.release(true),
      );
      const kind = driver.kindOf(error);
      if (kind === "deadlock" && deadlocks < MOST_DEADLOCKS) return withConnection(work, deadlocks + 1);
      throw kind === "duplicate" ? new KeyTaken() : error;
    }
  }

  return {
    query: (sql, ...values) => withConnection((query) => query(sql, ...values)),
    transaction: (work) =>
      withConnection(async (once) => {
        const transaction = randomUUID();
        const writes: BusinessWrite[] = [];
        const query: Query = (sql, ...values) =>
          once(sql, ...values).catch((error) => {
            if (!retriesStatement || driver.kindOf(error) !== "deadlock") throw error;
            writes.length = 0;
            return once(sql, ...values);
          });
        await query(driver.begin);
        const result = await work(query, (write) => writes.push(write));
        if (writes.length > 0)
          note({ kind: "committing", transaction, receipt: await driver.receiptOf(query), writes });
        await query("commit");
        if (writes.length > 0) note({ kind: "ended", transaction, outcome: "committed" });
        return result;
      }),
  };
}
