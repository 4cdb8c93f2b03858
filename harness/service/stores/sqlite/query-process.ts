/** Runs queries on a SQLite file in one transaction, sends the result to its parent, and ends. */
import { rmSync } from "node:fs";
import type Libsql from "libsql";
import { messageOf } from "../../../core/fail.ts";
import { checkSize, type Reading, type Row } from "../reading.ts";
import { useFile } from "./file-use.ts";

export interface QueryJob {
  readonly path: string;
  /** The path for a temporary copy. */
  readonly copy: string;
  readonly queries: readonly string[];
  readonly timeoutMs: number;
  /** If true, the queries may write. By default the file is opened read-only. */
  readonly isWrite?: boolean;
}

export type QueryResult =
  | { readonly readings: readonly Reading[] }
  | { readonly index: number; readonly error: string };

process.once("message", (job) => {
  void run(job as QueryJob).then((result) => process.send?.(result, () => process.exit(0)));
});

async function run({ path, copy, queries, timeoutMs, isWrite = false }: QueryJob): Promise<QueryResult> {
  const readings: Reading[] = [];
  try {
    // Import the driver here, so that the parent gets the error message if this platform has no binary for it.
    const { default: Database } = await import("libsql");
    // The URL sets the read-only mode, because the driver ignores its `readonly` option.
    await useFile({ Database, path, copy, timeoutMs, isWrite }, (url, busyMs) => {
      const database = new Database(url);
      rmSync(copy, { force: true });
      try {
        database.exec(`pragma busy_timeout = ${busyMs}`);
        // Both ways to begin the transaction take the lock immediately.
        database.exec(isWrite ? "pragma synchronous = off; begin exclusive" : "begin; pragma schema_version");
        for (const sql of queries) {
          if (isWrite) database.prepare(sql).run();
          else readings.push(read(database, sql));
        }
        if (isWrite) database.exec("commit");
      } finally {
        if (database.inTransaction) database.exec("rollback");
      }
    });
    return { readings };
  } catch (error) {
    return { index: Math.min(readings.length, queries.length - 1), error: messageOf(error) };
  }
}

function read(database: Libsql.Database, sql: string): Reading {
  const given = database.prepare(sql);
  const columns = given.columns().map(({ name }) => name);
  const guarded = withTextsAsBlobs(database, sql, columns.length);
  const rows: Row[] = [];
  let characters = 0;
  for (const found of (guarded ?? given).safeIntegers(true).raw().iterate()) {
    const values = (found as unknown[]).map((value) => jsonValueOf(value, guarded === null ? "hex" : "utf8"));
    const row = Object.fromEntries(columns.map((name, index) => [name, values[index]]));
    characters += JSON.stringify(row).length;
    rows.push(row);
    checkSize(rows.length, characters);
  }
  return { columns, rows };
}

/**
 * Wraps the query so that it returns texts as blobs and blobs as hexadecimal text, because the driver crashes on
 * invalid UTF-8. Returns null if the query cannot be wrapped, as for a pragma.
 */
function withTextsAsBlobs(database: Libsql.Database, sql: string, count: number): Libsql.Statement | null {
  if (String(database.prepare("pragma encoding").raw().get()) !== "UTF-8") return null;
  const names = Array.from({ length: count }, (_, index) => `c${index}`);
  const values = names.map(
    (c) => `case typeof(${c}) when 'text' then cast(${c} as blob) when 'blob' then lower(hex(${c})) else ${c} end`,
  );
  const query = sql.trimEnd().replace(/;(\s*--[^\n']*)*$/, "");
  try {
    return database.prepare(`with idemproof(${names}) as (${query}\n) select ${values} from idemproof`);
  } catch {
    return null;
  }
}

/** A large 64-bit integer becomes a string, so that it keeps all its digits. */
function jsonValueOf(value: unknown, blobs: "hex" | "utf8"): unknown {
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (value instanceof ArrayBuffer) return Buffer.from(value).toString(blobs);
  return Buffer.isBuffer(value) ? value.toString(blobs) : value;
}
