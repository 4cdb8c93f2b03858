/** The query that shows a target's key records, if Idemproof has access to their tables. */
import type { Stage } from "../../operations/run/stage.ts";

export interface RecordQuery {
  readonly url: string;
  readonly sql: string;
  /** The statement that adds records. Absent if the target file has none. */
  readonly fill?: string;
}

/** Returns the query, or the reason why Idemproof cannot access the tables of the key records. */
export function recordQueryOf({
  target,
  running,
}: Stage): { readonly query: RecordQuery } | { readonly reason: string } {
  const { records, name } = target.file;
  if (records === undefined) return { reason: `${name} names no key records (records)` };
  if ("http" in records) return { reason: "the key records are read over HTTP, which does not show their size" };
  if ("command" in records) return { reason: "the key records are read by a command, which does not show their size" };
  const url = running.databases["postgres"];
  if (records.on !== "postgres" || url === undefined) {
    return { reason: "the key records are not in the database that Idemproof starts (${postgres})" };
  }
  const { sql, fill } = records;
  return { query: { url, sql, ...(fill === undefined ? {} : { fill }) } };
}
