/** Runs queries on a SQLite file in one transaction, sends the result to its parent, and ends. */
import { pathToFileURL } from "node:url";
import type Libsql from "libsql";
import { messageOf } from "../../core/fail.ts";
import {
  GROUND_TRUTH_CHARACTERS_MAX,
  GROUND_TRUTH_ROWS_MAX,
  type Reading,
  type Row,
  tooManyRows,
} from "../../probes/reading.ts";

export interface QueryJob {
  readonly path: string;
  readonly queries: readonly string[];
  readonly timeoutMs: number;
  /** Default: the file is opened read-only. */
  readonly isWrite?: true;
}

export type QueryResult =
  | { readonly readings: readonly Reading[] }
  | { readonly index: number; readonly error: string };

process.once("message", (job) => {
  void run(job as QueryJob).then((result) => process.send?.(result, () => process.exit(0)));
});

async function run({ path, queries, timeoutMs, isWrite }: QueryJob): Promise<QueryResult> {
  const readings: Reading[] = [];
  try {
    // Here, so that a platform without the driver's binary gets its message.
    const { default: Database } = await import("libsql");
    // The driver ignores its option `readonly`.
    const database = new Database(`${pathToFileURL(path).href}?mode=${isWrite ? "rw" : "ro"}`);
    database.exec(`pragma busy_timeout = ${timeoutMs}; begin ${isWrite ? "immediate" : ""}`);
    for (const sql of queries) {
      if (isWrite) database.prepare(sql).run();
      else readings.push(read(database, sql));
    }
    database.exec(isWrite ? "commit" : "rollback");
    return { readings };
  } catch (error) {
    return { index: Math.min(readings.length, queries.length - 1), error: messageOf(error) };
  }
}

function read(database: Libsql.Database, sql: string): Reading {
  const statement = database.prepare(sql).safeIntegers(true);
  const columns = statement.columns().map(({ name }) => name);
  const rows: Row[] = [];
  let characters = 0;
  for (const found of statement.iterate()) {
    const row = Object.fromEntries(columns.map((name) => [name, jsonValueOf((found as Row)[name])]));
    characters += JSON.stringify(row).length;
    if (rows.push(row) > GROUND_TRUTH_ROWS_MAX || characters > GROUND_TRUTH_CHARACTERS_MAX) throw tooManyRows();
  }
  return { columns, rows };
}

/** An id of 64 bits keeps all its digits. */
function jsonValueOf(value: unknown): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (value instanceof ArrayBuffer) return Buffer.from(value).toString("hex");
  return Buffer.isBuffer(value) ? value.toString("hex") : value;
}
