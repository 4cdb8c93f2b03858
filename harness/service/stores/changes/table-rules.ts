/** Collects the target file's table settings, and the tables that its queries read. */
import type { TableRules } from "../../../model/run/writes.ts";
import type { TargetFile } from "../../../model/target/target.ts";
import { readStatement } from "../../store-proxy/statement.ts";

export function rulesOf({ tables, effects, totals, records }: TargetFile): TableRules {
  const readBy = (source: TargetFile["effects" | "records"]): readonly string[] =>
    source !== undefined && "sql" in source ? readStatement(source.sql).reads : [];
  return {
    count: tables?.count ?? [],
    ignore: tables?.ignore ?? [],
    ...(tables?.sometimes && { sometimes: tables.sometimes }),
    queried: [...readBy(effects), ...readBy(totals)],
    records: readBy(records),
  };
}
