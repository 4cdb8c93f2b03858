/** Filters a query of the target file in the database. Its whole result can have millions of rows. */
import type { TargetFile } from "../../model/target/target.ts";

export type Queries = Pick<TargetFile, "effects" | "totals">;

/**
 * A SQL condition for markers that start with one of `prefixes`, which must have equal length. Markers have only
 * letters, digits, and hyphens, so they need no escaping.
 */
export function startsWithAny(prefixes: readonly string[]): string {
  return `where substr(operation, 1, ${prefixes[0]?.length}) in ('${prefixes.join("', '")}')`;
}

/**
 * Also selects the rows that setup values identify. These values come from responses, so if one has unusual characters,
 * the filter is dropped.
 */
export function orNamedBy(condition: string, values: readonly string[]): string {
  if (values.length === 0) return condition;
  return values.every((value) => /^[\w.:/=+@-]+$/.test(value))
    ? `${condition} or operation in ('${values.join("', '")}')`
    : "";
}

/** Wraps each SQL query in an outer query with `condition`. Sources that are not SQL stay unchanged. */
export function narrowed({ effects, totals }: Queries, condition: string, columns = "*"): Queries {
  const inside = (source: Queries["effects"]): Queries["effects"] =>
    source !== undefined && "sql" in source
      ? { ...source, sql: `select ${columns} from (\n${source.sql.replace(/[;\s]+$/, "")}\n) as found ${condition}` }
      : source;
  return { effects: inside(effects), totals: inside(totals) };
}
