/** The size of a table and of its indexes, in whole pages. */
import type { StoreBytes } from "../store.ts";
import { MysqlSession } from "./session.ts";

const PAGE_BYTES = 16_384;
const SIZES = `
  select table_name as name, index_name as part, stat_value as pages from mysql.innodb_index_stats
  where database_name = database() and stat_name = 'size'`;

export async function tableBytes(url: string, table: string): Promise<StoreBytes> {
  await using session = await MysqlSession.open(url);
  await session.query(`analyze table \`${table}\``);
  const { rows } = await session.query(SIZES);
  const pagesOf = (isTable: boolean): number =>
    rows
      .filter(({ name, part }) => name === table && (part === "PRIMARY") === isTable)
      .reduce((sum, { pages }) => sum + Number(pages), 0);
  return { row: pagesOf(true) * PAGE_BYTES, index: pagesOf(false) * PAGE_BYTES };
}

/** `name` is in lower case, as the store proxy reports it. */
export async function tableSize(url: string, name: string): Promise<StoreBytes & { readonly records: number }> {
  await using session = await MysqlSession.open(url);
  const tables = (await session.query("show tables")).rows.map((row) => String(Object.values(row)[0]));
  const table = tables.find((one) => one.toLowerCase() === name);
  if (table === undefined) return { records: 0, row: 0, index: 0 };
  const { rows } = await session.query(`select count(*) as records from \`${table}\``);
  return { records: Number(rows[0]?.["records"]), ...(await tableBytes(url, table)) };
}
