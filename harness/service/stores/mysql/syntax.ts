import { stepsOf } from "../../../core/json.ts";
import type { SqlSyntax } from "../sql-syntax.ts";
import { sqlText } from "../written-row.ts";

const inBackticks = (name: string): string => `concat('\`', replace(${name}, '\`', '\`\`'), '\`')`;

export const syntax: SqlSyntax = {
  columns: `
    select ${inBackticks("table_name")} as owner, ${inBackticks("column_name")} as name, data_type as type
    from information_schema.columns where table_schema = database() order by 1, ordinal_position`,
  asText: (column) => `cast(${column} as char)`,
  inJson: (column, pointer) => {
    const steps = stepsOf(pointer).map((step) => (/^\d+$/.test(step) ? `[${step}]` : `.${JSON.stringify(step)}`));
    return `json_unquote(json_extract(${column}, ${sqlText(`$${steps.join("")}`)}))`;
  },
};
