/** What one operation and its retry write to each table, for the comments beside `tables`. */
import { counted } from "../../core/counted.ts";
import type { WrittenRow } from "../../stores/written-row.ts";
import type { Client } from "../client.ts";
import { settled } from "../promises/settled.ts";
import type { WatchedDatabase } from "./watched-database.ts";

export interface WrittenTable {
  readonly table: string;
  /** Such as "1 insert; its retry: nothing". */
  readonly seen: string;
}

export const TABLE_REQUESTS = 2;

/** Empty without a change stream. `jobMs`: how long the work goes on after a response. */
export async function writtenTables(
  client: Client,
  database: WatchedDatabase | null,
  jobMs: number,
): Promise<readonly WrittenTable[]> {
  if (!database?.hasStream) return [];
  const changes = async (): Promise<readonly WrittenRow[]> => {
    await settled(client, jobMs);
    return database.changes();
  };
  const { operation } = await client.prepare();
  await changes();
  const idle = await changes();
  const { isSuccess } = await client.send({ operation });
  const first = await changes();
  await client.send({ operation });
  const retry = await changes();
  if (!isSuccess) return [];
  return [...new Set([...first, ...retry].map(({ table }) => table))].map((table) => {
    const remark = idle.some((row) => row.table === table) ? "; also written without a request" : "";
    return { table, seen: `${inWords(first, table)}; its retry: ${inWords(retry, table)}${remark}` };
  });
}

function inWords(rows: readonly WrittenRow[], table: string): string {
  const own = rows.filter((row) => row.table === table);
  const inserts = own.filter(({ isNew }) => isNew).length;
  const parts = [
    [inserts, "insert"],
    [own.length - inserts, "update"],
  ] as const;
  return parts.flatMap(([count, word]) => (count === 0 ? [] : counted(count, word))).join(", ") || "nothing";
}
