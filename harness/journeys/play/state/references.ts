/**
 * Numbers the ids of the rows that a play has inserted, and finds the cells that name them.
 * The ids themselves differ in each play, but which row refers to which does not.
 */

import { grouped } from "../../../core/grouped.ts";
import { isLargeCell } from "../../../model/run/large-cells.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { isNumeric } from "../../../model/run/state-changes.ts";
import { WHOLE_TIME } from "../../../model/text/dates.ts";
import { RANDOM_ID } from "../../../model/text/ids.ts";
import type { ChangedRow } from "./checkpoint.ts";
import { cellsOf } from "./row-cells.ts";

/** A shorter text may equal an id by chance. */
export const LONG_ID_CHARACTERS = 8;
/** Limits the rows that one cell names. The items of a large order may all share one part of their key. */
const NAMED_MAX = 16;

/** The columns whose value identifies the row: a primary key of one column, and unique columns with a long value. */
export function idColumnsOf({ table: { key, unique = [] }, after = {} }: ChangedRow): readonly string[] {
  const isLong = (column: string): boolean => (after[column]?.length ?? 0) >= LONG_ID_CHARACTERS;
  return [...key.filter((one) => key.length === 1 || isLong(one)), ...unique.filter(isLong)];
}

/** Returns a function that gives the references of one of these rows, or undefined if it has none. */
export function referencesAmong(rows: readonly ChangedRow[]): (row: ChangedRow) => StateChange["refs"] {
  const inserted = grouped(
    rows.filter(({ before }) => before === undefined),
    ({ place }) => place,
  );
  const numbered = [...inserted].flatMap(([place, all]) =>
    all.flatMap((row, at) =>
      idColumnsOf(row).map((column) => ({ row, id: row.after?.[column], name: `${place}#${at + 1}` })),
    ),
  );
  const byId = grouped(numbered, ({ id }) => id);
  return (row) => {
    if (byId.size === 0) return undefined;
    const before = cellsOf(row.before ?? {});
    const refs = Object.entries(cellsOf(row.after ?? {})).flatMap(([column, value]) => {
      if (value === null || value === before[column] || isLargeCell(value) || WHOLE_TIME.test(value)) return [];
      if (isNumeric(value) && row.table.key.join() === column) return [];
      const named = [value, ...(value.match(RANDOM_ID) ?? [])].flatMap((id) => byId.get(id) ?? []);
      const names = new Set(named.flatMap((one) => (one.row === row ? [] : one.name)));
      return names.size > 0 ? [[column, [...names].slice(0, NAMED_MAX)] as const] : [];
    });
    return refs.length > 0 ? Object.fromEntries(refs) : undefined;
  };
}
