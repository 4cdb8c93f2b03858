/**
 * Finds the routes that use a database table. The recorded statements are not enough, because a route may use the table
 * only after an error or for a repeated request. So this also searches the source code.
 */
import type { Search } from "./search.ts";
import { mayName, requestsUsing, tablesInCallsOf, tablesInQueries } from "./tables.ts";

/** Selects the requests that used the changed tables, and continues the search at the code that names those tables. */
export function followTables(tables: readonly string[], search: Search): void {
  const { code, runs } = search.evidence;
  search.add(requestsUsing(tables, search.evidence));
  const files = [...runs.loadedFiles].filter((file) => mayName(code.textOf(file), tables));
  for (const piece of files.flatMap((file) => code.piecesOf(file)))
    if (tablesInQueries(piece.strings, tables).length + tablesInCallsOf(piece, tables).length > 0)
      search.follow(piece, { step: "further" });
}
