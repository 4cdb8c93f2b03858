/**
 * How many bytes a key record takes in a store other than PostgreSQL, from the growth of the store over some hundred first
 * uses. In MySQL these are the pages of the table and its indexes, and in Redis it is memory.
 */

import type { Stage } from "../play/stage.ts";
import type { RecordBytes } from "../report/storage-report.ts";
import { MysqlSession } from "../stores/mysql/session.ts";
import { ask } from "../stores/redis/faults.ts";

export interface StoreGrowth {
  /** What grows, for the report. */
  readonly name: string;
  read(): Promise<StoreBytes>;
}

export type StoreBytes = Pick<RecordBytes, "row" | "index">;

const PAGE_BYTES = 16_384;
const SIZES = `
  select table_name as name, index_name as part, stat_value as pages from mysql.innodb_index_stats
  where database_name = database() and stat_name = 'size'`;

/** Null: the key records are in no store whose growth can be read. */
export function storeGrowthOf({ target, running }: Stage): StoreGrowth | null {
  const { records } = target.file;
  const { mysql } = running.databases;
  const table = records !== undefined && "sql" in records ? /\bfrom\s+`?(\w+)/i.exec(records.sql)?.[1] : undefined;
  if (mysql !== undefined && table !== undefined) return { name: table, read: () => tableBytes(mysql, table) };
  const { redis } = running;
  return redis === null || records !== undefined ? null : { name: "Redis", read: () => memoryBytes(redis) };
}

async function tableBytes(url: string, table: string): Promise<StoreBytes> {
  await using session = await MysqlSession.open(url);
  await session.query(`analyze table \`${table}\``);
  const { rows } = await session.query(SIZES);
  const pagesOf = (isTable: boolean): number =>
    rows
      .filter(({ name, part }) => name === table && (part === "PRIMARY") === isTable)
      .reduce((sum, { pages }) => sum + Number(pages), 0);
  return { row: pagesOf(true) * PAGE_BYTES, index: pagesOf(false) * PAGE_BYTES };
}

async function memoryBytes(url: string): Promise<StoreBytes> {
  const text = await ask(url, ["INFO memory"]);
  return { row: Number(/^used_memory:(\d+)/m.exec(text)?.[1] ?? 0), index: 0 };
}
