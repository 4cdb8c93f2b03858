/** Turns the commits of a change log into rows whose table and column names can be used in SQL. */

import type { Commit } from "../../../service/stores/changes/change-log.ts";
import type { Row } from "../../../service/stores/reading.ts";
import type { WrittenRow } from "../../../service/stores/written-row.ts";

/** A table from the database catalogue. Table and column names are quoted for use in SQL. */
export interface Table {
  readonly table: string;
  readonly columns: readonly Row[];
}

export interface LoggedRow extends WrittenRow {
  /** A deleted row has its cells from before the deletion, as far as they are known. */
  readonly isDeleted: boolean;
}

/** Skips changes that belong to no table in `tables`, such as a logical replication message. */
export function loggedRows(commits: readonly Commit[], tables: readonly Table[]): readonly LoggedRow[] {
  const byName = new Map(tables.map((one) => [unquoted(one.table), one]));
  return commits.flatMap(({ position, isMerged, changes }) =>
    changes.flatMap(({ table: { name }, kind, before, after }): readonly LoggedRow[] => {
      // Also look up the name without its schema, because the catalogue omits a schema that is in the search path.
      const found = byName.get(name) ?? byName.get(name.slice(name.indexOf(".") + 1));
      if (found === undefined) return [];
      const cells = found.columns.map((column) => ({
        column: String(column["name"]),
        type: String(column["type"]),
        text: (after ?? before)?.[unquoted(String(column["name"]))] ?? null,
      }));
      const transaction = isMerged ? null : String(position);
      return [{ table: found.table, isNew: kind === "insert", isDeleted: kind === "delete", transaction, cells }];
    }),
  );
}

function unquoted(name: string): string {
  return name.replaceAll(/(["`])((?:\1\1|(?!\1).)*)\1/gs, (_, quote: string, text: string) =>
    text.replaceAll(quote + quote, quote),
  );
}
