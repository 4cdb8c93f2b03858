/** Finds the tables that a text names, and the requests that use them. */
import type { CoveredRecording, CoveredRequest } from "../../../model/target/selection.ts";
import { nodesIn, type SyntaxNode } from "../syntax/syntax-node.ts";
import type { Concern } from "./evidence.ts";

/** Lists the tables whose exact names occur as words in the SQL. */
export function tablesInSql(sql: string, tables: readonly string[]): readonly string[] {
  const words = new Set(sql.toLowerCase().match(/[\p{L}\d_$]+/gu));
  return tables.filter((table) => words.has(plainName(table)));
}

/** The tables that an ORM may have named after this model: `OrderLine` gives `order_lines` or `shop_orderline`. */
export function tablesOfModel(model: string, tables: readonly string[]): readonly string[] {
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
  return requests.filter((one) => [...one.tables, ...one.writes].some((table) => names.includes(plainName(table))));
}

/**
 * Selects the requests that use these changed tables. If no proxy sees a request's statements, as with SQLite, only its
 * writes are known. It may still read a changed table, so each route then also gets the first pass.
 */
export function concernOfTables(
  named: Pick<Concern, "change" | "tie">,
  tables: readonly string[],
  recording: CoveredRecording,
): Concern {
  const requests = requestsUsing(tables, recording);
  const mayRead = (one: CoveredRequest): boolean =>
    one.writes.length > 0 && !requests.includes(one) && one.tables.includes("*");
  const isUnclear = tables.length > 0 && recording.requests.some(mayRead);
  return { ...named, requests, ...(isUnclear && { firstPass: "the tables that a route reads are unknown" }) };
}

export function stringsIn(node: SyntaxNode): readonly string[] {
  return nodesIn(node).flatMap(({ strings }) => strings);
}

function stemOf(name: string): string {
  return name
    .toLowerCase()
    .replaceAll("_", "")
    .replace(/(ies|y|e?s|e)$/, "")
    .replace(/s+$/, "");
}

/** Returns the name of a table without its database, its schema, and its quotes. */
function plainName(table: string): string {
  return table
    .toLowerCase()
    .replace(/["`]/g, "")
    .replace(/.*[.: ]/, "");
}
