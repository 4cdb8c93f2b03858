/** Reads from the stored rows whether two credentials belong to one user, whatever the names of the columns. */

import { createHash } from "node:crypto";
import { isNumeric } from "../../../../model/run/state-changes.ts";
import type { TableState } from "../../../../model/run/store-state.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../../play/state/checkpoint.ts";
import { LONG_ID_CHARACTERS } from "../../../play/state/references.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { credentialsOf } from "./variants.ts";

/** Whether the rows of both credentials refer to the same owners, and a new row of `one` refers to such an owner. */
export function storesOwnerOfBoth(one: JourneyRequest, other: JourneyRequest, records: readonly string[]): boolean {
  const [ours, theirs] = [ownersOf(one, one.before), ownersOf(other, one.before)];
  if (ours.length === 0 || String(ours) !== String(theirs)) return false;
  const tables = [...tablesIn(one.before).values()];
  const rows = changedRows(one.before, one.settled).filter(({ before, place }) => !before && !records.includes(place));
  return rows.some(({ table, after = {} }) =>
    Object.entries(after).some(
      ([column, cell]) => cell !== null && ours.includes(cell) && isReference(tables, table, column, cell),
    ),
  );
}

/** The references in the rows that hold a token of the request, or its hash. */
function ownersOf(request: JourneyRequest, checkpoint: Checkpoint): readonly string[] {
  const words = credentialsOf(request).flatMap(([, value]) => value.split(/[\s;]+|=(?=[^=])/));
  const tokens = words.filter((word) => word.length >= LONG_ID_CHARACTERS);
  const stored = new Set(tokens.flatMap((token) => [token, createHash("sha256").update(token).digest("hex")]));
  const tables = [...tablesIn(checkpoint).values()];
  return tables.flatMap((table) =>
    [...table.rows.values()]
      .filter((row) => Object.values(row).some((cell) => cell !== null && stored.has(cell)))
      .flatMap((row) => Object.entries(row))
      .flatMap(([column, cell]) => (cell !== null && isReference(tables, table, column, cell) ? cell : [])),
  );
}

/** A number is the id of some row by chance, so it counts only in a foreign key. */
function isReference(
  tables: readonly TableState[],
  { key, types = {} }: TableState,
  column: string,
  cell: string,
): boolean {
  if (key.includes(column)) return false;
  return types[column] === "id" || (!isNumeric(cell) && tables.some(({ rows }) => rows.has(cell)));
}
