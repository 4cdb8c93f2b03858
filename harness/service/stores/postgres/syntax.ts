import { stepsOf } from "../../../core/json.ts";
import type { SqlSyntax } from "../sql-syntax.ts";
import { sqlText } from "../written-row.ts";

export const syntax: SqlSyntax = {
  columns: `
    select attrelid::regclass::text as owner, quote_ident(attname) as name, atttypid::regtype::text as type
    from pg_attribute join pg_class on pg_class.oid = attrelid
    where relkind in ('r', 'p') and not relispartition and attnum > 0 and not attisdropped
      and relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
      and has_schema_privilege(relnamespace, 'usage') and has_table_privilege(attrelid, 'select')
    order by 1, attnum`,
  asText: (column) => `${column}::text`,
  inJson: (column, pointer) => `${column} #>> array[${stepsOf(pointer).map(sqlText).join(", ")}]`,
};
