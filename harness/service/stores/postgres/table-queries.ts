/** The SQL with which checkpoints read tables and sequences. */
import type { RestoredTable, Sequence } from "./restored-schema.ts";

/** An SQL expression that identifies a row version. Its value changes with each update. */
export const VERSION = "concat_ws(' ', ctid, tableoid, xmin)";

/** The select list for a row: its version id, followed by its columns as text. */
export function cellsOf({ columns }: RestoredTable): string {
  return `${VERSION}, ${columns.map(({ quoted }) => `${quoted}::text`)}`;
}

export function selectOf(table: RestoredTable): string {
  return `select ${cellsOf(table)} from ${table.source}`;
}

/** Selects the number of rows and a checksum of their versions, or null for an empty table. */
export function selectMarkOf({ source }: RestoredTable): string {
  return `select count(*) || ' ' || sum(hashtidextended(ctid, hashtext(xmin::text))) from ${source}`;
}

export function selectNextOf({ stored, step }: Sequence): string {
  return `select (last_value::numeric + is_called::int * ${step}) * sign(${step}::numeric) from ${stored}`;
}

/** An SQL expression that runs several single-value queries, and returns the results as a JSON array of strings. */
export function listOf(queries: readonly string[]): string {
  return `to_json(array[${queries.map((query) => `(${query})`)}]::text[])`;
}

/** False for a partitioned table. It stores no data itself, so its size does not show whether it is empty. */
export function hasOwnPages({ source }: RestoredTable): boolean {
  return source.startsWith("only ");
}

export function conditionOf(versions: readonly string[]): string {
  const places = versions.map((version) => `"${version.split(" ")[0]}"`);
  return `ctid = any('{${places}}'::tid[]) and ${VERSION} = any('{${versions.map((version) => `"${version}"`)}}'::text[])`;
}
