/** Replaces texts in the rows that the service has written, also in their primary keys. */

import { differingIds, firstOf, withEdits } from "../../../model/run/layered-rows.ts";
import type { Row, StoreState, TableState } from "../../../model/run/store-state.ts";
import { withRowMap } from "../../../model/run/table-state.ts";
import type { Rename } from "../service/renaming.ts";
import type { Checkpoint } from "./checkpoint.ts";

/** Changes only the rows that differ from `since`. `known` has the tables that were renamed before. */
export function renamedStates(
  states: readonly StoreState[],
  since: Checkpoint,
  rename: Rename,
  known = new WeakMap<TableState, TableState>(),
): readonly StoreState[] {
  return states.map((state, at) => {
    const tables = [...state.tables].map(([place, table]) => {
      if (!known.has(table)) known.set(table, renamedTable(table, since.states[at]?.tables.get(place), rename));
      return [place, known.get(table) ?? table] as const;
    });
    return { ...state, tables: new Map(tables) };
  });
}

function renamedTable(table: TableState, seed: TableState | undefined, rename: Rename): TableState {
  const edits = differingIds(seed?.rows, table.rows).flatMap((id): (readonly [string, Row | undefined])[] => {
    const row = table.rows.get(id);
    if (row === undefined) return [];
    const cells = Object.entries(row).map(([column, value]) => [column, value && rename(value)]);
    return [
      [id, undefined],
      [rename(id), Object.fromEntries(cells)],
    ];
  });
  const rows = withEdits(table.rows, edits);
  if (edits.every(([id]) => rows.has(id)) || firstOf(rows) !== rows) return withRowMap(table, rows);
  // Some stores find a row with a new key by its position.
  return withRowMap(table, new Map([...table.rows].map(([id, row]) => [rename(id), rows.get(rename(id)) ?? row])));
}
