/** Makes the database select some rows of a query in the target file. The whole result can have millions. */
import type { TargetFile } from "../../model/target/target.ts";

export type Queries = Pick<TargetFile, "effects" | "totals">;

/** Markers have only letters, digits, and hyphens, so they need no escapes. All have the same length. */
export function startsWithAny(prefixes: readonly string[]): string {
  return `where substr(operation, 1, ${prefixes[0]?.length}) in ('${prefixes.join("', '")}')`;
}

/** Adds the rows that values of setups name. These come from responses, so an unusual one selects all rows instead. */
export function orNamedBy(condition: string, values: readonly string[]): string {
  if (values.length === 0) return condition;
  return values.every((value) => /^[\w.:/=+@-]+$/.test(value))
    ? `${condition} or operation in ('${values.join("', '")}')`
    : "";
}

/** Other sources than SQL stay as they are. */
export function narrowed({ effects, totals }: Queries, condition: string, columns = "*"): Queries {
  const inside = (source: Queries["effects"]): Queries["effects"] =>
    source !== undefined && "sql" in source
      ? { ...source, sql: `select ${columns} from (\n${source.sql.replace(/[;\s]+$/, "")}\n) as found ${condition}` }
      : source;
  return { effects: inside(effects), totals: inside(totals) };
}
