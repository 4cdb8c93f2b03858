/**
 * Finds the tables that a statement uses without naming them, for example through a view or a trigger. A query on a
 * view then gets the same trials as an equal query on the table.
 */

import { type Catalogue, linkedTables } from "../../../service/store-proxy/catalogue.ts";
import type { Statement } from "../../../service/store-proxy/statement.ts";
import { ANY_TABLE } from "../background/polls.ts";

/** Matches SQL functions that only take a lock, and use no table. */
const LOCKS = /^(pg_(try_)?advisory_\w+|(get|release)_lock|hashtext(extended)?)$/;

/**
 * Lists the tables that a statement uses through views, triggers, and cascades.
 * The list contains `*` if the statement may use unknown tables, for example because it calls a stored function.
 */
export function unnamedTablesOf(statement: Statement, catalogue: Catalogue): readonly string[] {
  const { reads, writes, namesKeys, touchesAll, calls = [] } = statement;
  if (namesKeys) return [];
  const onlyLocks = calls.length > 0 && calls.every((name) => LOCKS.test(name));
  const used = new Set([
    ...linkedTables(catalogue, "reads", [...reads, ...writes]),
    ...linkedTables(catalogue, "writes", writes),
    ...(touchesAll && !onlyLocks ? [ANY_TABLE] : []),
  ]);
  return [...used].filter((table) => !reads.includes(table) && !writes.includes(table));
}
