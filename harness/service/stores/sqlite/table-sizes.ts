/** Measures the pages of tables in a SQLite file, for a bench. */
import { readSqlite } from "./query.ts";

const TIMEOUT_MS = 30_000;
const BYTES = `
  select s.tbl_name as name,
    total(p.pgsize) filter (where s.type = 'table') as row_bytes,
    total(p.pgsize) filter (where s.type = 'index') as index_bytes
  from dbstat p join sqlite_schema s using (name) group by 1`;

export async function sqliteSizes(path: string, isWanted: (table: string) => boolean, signal: AbortSignal) {
  const [bytes] = await readSqlite(path, [BYTES], signal, TIMEOUT_MS);
  const tables = (bytes?.rows ?? []).filter(({ name }) => isWanted(String(name)));
  const queries = tables.map(({ name }) => `select count(*) as count from "${String(name).replaceAll('"', '""')}"`);
  const counts = tables.length === 0 ? [] : await readSqlite(path, queries, signal, TIMEOUT_MS);
  return tables.map((table, at) => ({
    name: String(table["name"]),
    rows: Number(counts[at]?.rows[0]?.["count"]),
    row: Number(table["row_bytes"]),
    index: Number(table["index_bytes"]),
  }));
}
