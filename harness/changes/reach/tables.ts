/** Finds the tables that a text names, and the requests that use them. */
import type { CoveredRecording, CoveredRequest } from "../../model/target/selection.ts";
import { type Piece, piecesIn } from "../syntax/piece.ts";

/** The tables whose exact names are words of the text. */
export function tablesInSql(sql: string, tables: readonly string[]): readonly string[] {
  const words = new Set(sql.toLowerCase().match(/[\p{L}\d_$]+/gu));
  return tables.filter((table) => words.has(plainName(table)));
}

export function tablesInQueriesOf(piece: Piece, tables: readonly string[]): readonly string[] {
  const queries = stringsIn(piece).filter((text) => /\b(from|into|update)\s/i.test(text));
  return tablesInSql(queries.join(" "), tables);
}

/** The tables that an ORM may have named after this model: `OrderLine` gives `order_lines` or `shop_orderline`. */
export function tablesOfModel(model: string, tables: readonly string[]): readonly string[] {
  const stemOf = (name: string): string =>
    name
      .toLowerCase()
      .replaceAll("_", "")
      .replace(/(ies|y|e?s|e)$/, "")
      .replace(/s+$/, "");
  const endsOf = (name: string): readonly string[] =>
    name.split("_").map((_, index, words) => words.slice(index).join(""));
  return stemOf(model) === ""
    ? []
    : tables.filter((table) => endsOf(plainName(table)).some((end) => stemOf(end) === stemOf(model)));
}

export function requestsUsing(
  tables: readonly string[],
  { requests }: Pick<CoveredRecording, "requests">,
): readonly CoveredRequest[] {
  const names = tables.map(plainName);
  // Without a proxy, as for SQLite, the reads of a request are unknown.
  const mayUseAny = (one: CoveredRequest): boolean => one.tables.includes("*") || one.tables.length === 0;
  return names.length === 0
    ? []
    : requests.filter(
        (one) => mayUseAny(one) || [...one.tables, ...one.writes].some((table) => names.includes(plainName(table))),
      );
}

export function stringsIn(piece: Piece): readonly string[] {
  return piecesIn(piece).flatMap(({ strings }) => strings);
}

/** Without its database, its schema, and its quotes. */
function plainName(table: string): string {
  return table
    .toLowerCase()
    .replace(/["`]/g, "")
    .replace(/.*[.: ]/, "");
}
