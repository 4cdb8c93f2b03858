import { messageOf } from "../../core/fail.ts";
import type { Reading } from "./reading.ts";

/** Thrown when one of several queries fails. `index` is that query's position in the list of queries. */
export class QueryFailed extends Error {
  readonly index: number;

  constructor(index: number, cause: unknown) {
    super(messageOf(cause), { cause });
    this.index = index;
  }
}

/** Runs the queries in their order. Throws `QueryFailed` at the first that fails. */
export async function readEach(queries: readonly string[], read: (sql: string) => Promise<Reading>) {
  const readings: Reading[] = [];
  for (const [index, sql] of queries.entries())
    readings.push(await read(sql).catch((error: unknown) => Promise.reject(new QueryFailed(index, error))));
  return readings;
}
