/** The columns, keys, and references of the tables in a SQLite file, and how a row is written as one text. */
import { grouped } from "../../../core/grouped.ts";
import type { TableShape, Values } from "../changes/change-log.ts";
import { withGuessedReferences } from "../guessed-references.ts";
import type { WatchedFile } from "./watched-file.ts";

export interface StoredTable {
  readonly shape: TableShape;
  /** The column names, in the order that `rowText` uses. */
  readonly columns: readonly string[];
  /** The columns of the primary key, and of each unique index that is not partial. */
  readonly uniqueKeys: readonly (readonly string[])[];
}

/** Lists only ordinary tables, because virtual tables and their shadow tables cannot have triggers. */
export const TABLES = String.raw`select name from pragma_table_list
  where schema = 'watched' and type = 'table' and name not like 'sqlite\_%' escape '\' and name <> 'idemproof_writes'`;
export const VIRTUAL_TABLES = "select name from watched.sqlite_schema where type = 'table' and rootpage = 0";
export const COLUMNS = `select t.name, c.name, lower(c.type), c.pk
  from (${TABLES}) t, pragma_table_info(t.name, 'watched') c order by t.name, c.cid`;
const REFERENCES = `select t.name, f."from", f."table" from (${TABLES}) t, pragma_foreign_key_list(t.name, 'watched') f`;
const UNIQUE = `select t.name, i.name, c.name
  from (${TABLES}) t, pragma_index_list(t.name, 'watched') i, pragma_index_info(i.name, 'watched') c
  where i."unique" and not i.partial and i.origin <> 'pk'`;

export async function storedTables(file: WatchedFile): Promise<readonly StoredTable[]> {
  const found = await file.read([COLUMNS, REFERENCES, UNIQUE]);
  const [columns, references, unique] = found.map((rows) => grouped(rows, ([table]) => String(table)));
  const names = [...(columns?.keys() ?? [])];
  return [...(columns ?? [])].map(([name, own]) => {
    const declared = {
      name,
      columns: Object.fromEntries(own.map(([, column, type]) => [column, kindOf(type ?? "")])),
      primaryKey: own.flatMap(([, column, , place]) => (place === "0" ? [] : String(column))),
      references: Object.fromEntries(references?.get(name)?.map(([, column, table]) => [column, table]) ?? []),
    };
    const all = own.map(([, column]) => String(column));
    const indexes = grouped(unique?.get(name) ?? [], ([, index]) => index).values();
    // Skip indexes on expressions or generated columns.
    const uniqueKeys = [declared.primaryKey, ...[...indexes].map((rows) => rows.map((row) => row[2] ?? ""))].filter(
      (key) => key.length > 0 && key.every((column) => all.includes(column)),
    );
    return { shape: withGuessedReferences(declared, names), columns: all, uniqueKeys };
  });
}

function kindOf(type: string): TableShape["columns"][string] {
  if (/bool/.test(type)) return "boolean";
  if (/date|time/.test(type)) return "time";
  return /int|real|floa|doub|num|dec/.test(type) ? "number" : "other";
}

export function quoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/**
 * An SQL expression that joins a row's values as comma-separated literals. It avoids JSON functions, which the
 * service's SQLite may lack.
 */
export function rowText({ columns }: StoredTable, row: string): string {
  return columns.map((column) => `quote(${row}.${quoted(column)})`).join(" || ',' || ");
}

const LITERAL = /'([^']*(?:''[^']*)*)'|X'([^']*)'|[^,]+/g;

/** Reads what `rowText` wrote. A blob is in hexadecimal. */
export function valuesOf({ columns }: StoredTable, text: string): Values {
  const texts = [...text.matchAll(LITERAL)].map(([literal, string, hex]) => {
    if (string !== undefined || hex !== undefined) return string?.replaceAll("''", "'") ?? hex?.toLowerCase();
    // Normalise real numbers, because SQLite prints some with extra digits.
    return literal === "NULL" ? null : literal.includes(".") ? String(Number(literal)) : literal;
  });
  return Object.fromEntries(columns.map((column, index) => [column, texts[index] ?? null]));
}
