/** The SQLite driver. It commits inside the process, so an outcome is unknown only after a kill during the commit. */
import { setTimeout as sleep } from "node:timers/promises";
import Database from "libsql";
import type { Query, Result } from "../part.ts";
import type { Driver } from "./driver.ts";

export function open(file: string): Driver {
  const database = new Database(file);
  database.exec(
    "pragma busy_timeout = 10000; pragma journal_mode = wal; pragma synchronous = off; pragma foreign_keys = on",
  );
  const query: Query = async (sql, ...values) => {
    const statement = database.prepare(sql);
    if (sql.startsWith("select")) return { rows: statement.all([...values]) as Result["rows"], changed: 0, id: 0 };
    const { changes, lastInsertRowid } = statement.run([...values]);
    return { rows: [], changed: changes, id: Number(lastInsertRowid) };
  };
  let free = Promise.resolve();
  return {
    /** There is only one connection, so wait until the previous request has released it. */
    async connect() {
      // Pause, so that requests can interleave and a fault can occur between two transactions of a request.
      await sleep(5);
      const previous = free;
      let release = (): void => {};
      free = new Promise((resolve) => {
        release = resolve;
      });
      await previous;
      return { query, release: () => release() };
    },
    begin: "begin immediate",
    tallySchema: [],
    receiptOf: async () => "",
    outcomeOf: async () => "unknown",
    [Symbol.asyncDispose]: async () => void database.close(),
    kindOf: (error) => (/UNIQUE constraint failed/.test((error as Error).message) ? "duplicate" : undefined),
  };
}
