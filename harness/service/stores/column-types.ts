/** Classifies SQL columns by their declared type, as ids, decimals, or labels. */
import type { ColumnType } from "../../model/run/role-evidence.ts";

export interface TypedColumn {
  readonly name: string;
  /** The SQL type as the database reports it, such as `numeric(10,2)`. */
  readonly type: string;
  /** The column is a foreign key. */
  readonly isReference: boolean;
}

const DECIMAL = /^(numeric|decimal|money|real|double|float)/i;
const LABEL = /char|text|clob|enum|^bool|^(tinyint|bit)\(1\)|^year/i;

export function typesOf(columns: readonly TypedColumn[]): Readonly<Record<string, ColumnType>> {
  return Object.fromEntries(
    columns.flatMap(({ name, type, isReference }) => {
      const kind = isReference ? "id" : DECIMAL.test(type) ? "decimal" : LABEL.test(type) ? "label" : undefined;
      return kind ? [[name, kind]] : [];
    }),
  );
}
