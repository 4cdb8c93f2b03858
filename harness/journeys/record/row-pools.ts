/**
 * Finds the tables from which a request takes the next free row with `skip locked`, such as a stock of coupons.
 * Which row it gets depends on the locks of other requests, and so do the values that it copies from that row.
 */
import type { RowPools } from "../../model/run/role-evidence.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import type { ObservedStep } from "../plans/route-plans.ts";
import type { ChangedRow } from "../play/state/checkpoint.ts";
import { cellsOf } from "../play/state/row-cells.ts";

/** A shorter value may be a part of another text by chance. */
const QUOTED_CHARACTERS_MIN = 6;

/** `points` and `rows` are the steps and the changed rows of one request. */
export function rowPoolsOf(points: readonly ObservedStep[], rows: readonly ChangedRow[]): RowPools {
  const picked = points.flatMap(({ at, tables }) =>
    !at.isLate && /\bskip locked\b/.test(at.statement?.name ?? "") ? tables : [],
  );
  const taken = rows.filter(({ place, before }) => before !== undefined && picked.includes(baseNameOf(place)));
  return Object.fromEntries(
    taken.map(({ place }) => {
      const values = taken.filter((one) => one.place === place).flatMap(ownValuesOf);
      return [place, [...new Set(rows.flatMap((row) => copiesIn(row, values)))]];
    }),
  );
}

/** The values that tell a row from all others in its table, such as its id and its code. */
function ownValuesOf({ table, id, before = {} }: ChangedRow): readonly string[] {
  const others = [...table.rows].flatMap(([other, row]) => (other === id ? [] : [row]));
  return Object.entries(before).flatMap(([column, value]) =>
    value !== null && others.every((row) => row[column] !== value) ? value : [],
  );
}

/** Leaves out a cell that had a value before, because a balance may come to equal an id by chance. */
function copiesIn({ place, before = {}, after = {} }: ChangedRow, values: readonly string[]): readonly string[] {
  const old = cellsOf(before);
  const isCopy = (cell: string): boolean =>
    values.some((value) => cell === value || (value.length >= QUOTED_CHARACTERS_MIN && cell.includes(value)));
  return Object.entries(cellsOf(after)).flatMap(([column, cell]) =>
    cell !== null && !old[column] && isCopy(cell) ? `${place}.${column}` : [],
  );
}
