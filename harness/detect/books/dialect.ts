/** What differs between PostgreSQL and MySQL when the books are looked for. */
import { stepsOf } from "../../core/json.ts";
import { sqlText } from "./written-row.ts";

export interface Dialect {
  /** Lists each readable column, as `owner`, `name`, and `type`. Names are written as SQL needs them. */
  readonly columns: string;
  /** The transaction that wrote a row. */
  readonly transaction: string;
  /** `key` as the name of a column. */
  readonly key: string;
  asText(column: string): string;
  /** The text at a JSON pointer of a JSON column. */
  inJson(column: string, pointer: string): string;
}

export const POSTGRES: Dialect = {
  columns: `
    select attrelid::regclass::text as owner, quote_ident(attname) as name, atttypid::regtype::text as type
    from pg_attribute join pg_class on pg_class.oid = attrelid
    where relkind in ('r', 'p') and not relispartition and attnum > 0 and not attisdropped
      and relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'
      and has_schema_privilege(relnamespace, 'usage') and has_table_privilege(attrelid, 'select')
    order by 1, attnum`,
  transaction: "xmin::text",
  key: "key",
  asText: (column) => `${column}::text`,
  inJson: (column, pointer) => `${column} #>> array[${stepsOf(pointer).map(sqlText).join(", ")}]`,
};

const inBackticks = (name: string): string => `concat('\`', replace(${name}, '\`', '\`\`'), '\`')`;

export const MYSQL: Dialect = {
  columns: `
    select ${inBackticks("table_name")} as owner, ${inBackticks("column_name")} as name, data_type as type
    from information_schema.columns where table_schema = database() order by 1, ordinal_position`,
  transaction: "null",
  key: "`key`",
  asText: (column) => `cast(${column} as char)`,
  inJson: (column, pointer) => {
    const steps = stepsOf(pointer).map((step) => (/^\d+$/.test(step) ? `[${step}]` : `.${JSON.stringify(step)}`));
    return `json_unquote(json_extract(${column}, ${sqlText(`$${steps.join("")}`)}))`;
  },
};
