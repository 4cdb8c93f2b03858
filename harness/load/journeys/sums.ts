/**
 * Summarises the stores as sums that each user changes by the same amount: row counts, column totals, rows per state,
 * and call counts. A `Site` identifies one sum.
 */

import { saysFailed } from "../../journeys/judge/roles/failed-tries.ts";
import { isNumeric, type StateChange } from "../../model/run/state-changes.ts";
import type { Row } from "../../model/run/store-state.ts";
import { isListed } from "../../model/run/writes.ts";

/** The sums by site name. A missing site counts as 0. */
export type Sums = ReadonlyMap<string, number>;

export interface Site {
  /** Such as `orders`, `wallets.balance`, `orders.status = paid`, or `POST /charges at stripe`. */
  readonly name: string;
  readonly kind: "rows" | "amount" | "state" | "calls";
  readonly place: string;
  readonly column?: string;
  readonly dependency?: string;
  /** Only for rows that may record failed tries: the cells that show the failure. */
  readonly states?: Row;
}

export type KindOfColumn = (place: string, column: string) => "state" | "amount" | undefined;

/**
 * The rows of a table that have the same values in their state columns. In `cells`, each amount column holds the sum
 * over these rows.
 */
export interface RowGroup {
  readonly cells: Row;
  readonly count: number;
}

/** The tolerance for comparing sums, because floating-point addition is not exact. */
const TOLERANCE = 1e-4;
const STATE = /^[a-z_. -]{1,32}$/i;

export function isSame(one = 0, other = 0): boolean {
  return Math.abs(one - other) <= TOLERANCE + Math.abs(other) * 1e-10;
}

/** The change of each sum. Omits sites that have not changed. */
export function growth(from: Sums, to: Sums): Sums {
  const all = [...new Map([...from, ...to]).keys()].map((at) => [at, (to.get(at) ?? 0) - (from.get(at) ?? 0)] as const);
  return new Map(all.filter(([, amount]) => !isSame(amount)));
}

/** How much these changes alter the sum of each numeric column, by `table.column`. */
export function movedBy(changes: readonly StateChange[]): Sums {
  const sums = new Map<string, number>();
  for (const { place, cells, was } of changes)
    for (const [column, value] of Object.entries(cells).filter(([, one]) => isNumeric(one))) {
      const site = `${place}.${column}`;
      sums.set(site, (sums.get(site) ?? 0) + Number(value) - Number(was?.[column] ?? 0));
    }
  return sums;
}

export function isNamedIn(names: readonly string[] | undefined, { place, column }: Site): boolean {
  return isListed(names ?? [], { table: place, ...(column !== undefined && { column }) });
}

/**
 * Adds a table to the sums. Rows with a state such as `failed` get a separate sum, which the policy rates, so that they
 * cannot hide a lost row.
 */
export function addTable(
  place: string,
  groups: Iterable<RowGroup>,
  kindOfColumn: KindOfColumn,
  add: (site: Site, amount: number) => void,
): void {
  const kinds = new Map<string, ReturnType<KindOfColumn>>();
  const kindOf = (column: string) => {
    if (!kinds.has(column)) kinds.set(column, kindOfColumn(place, column));
    return kinds.get(column);
  };
  for (const { cells, count } of groups) {
    const states = Object.entries(cells).filter(
      ([column, value]) => kindOf(column) === "state" && STATE.test(value ?? ""),
    );
    for (const [column, value] of states)
      add({ name: `${place}.${column} = ${value}`, kind: "state", place, column }, count);
    const failed = states.filter(([column, value]) => saysFailed({ cells: { [column]: value } }));
    if (failed.length > 0) {
      const name = `${place} with ${failed.map((cell) => cell.join(" = ")).join(" and ")}`;
      add({ name, kind: "rows", place, states: Object.fromEntries(failed) }, count);
      continue;
    }
    add({ name: place, kind: "rows", place }, count);
    for (const [column, value] of Object.entries(cells))
      if (kindOf(column) === "amount" && isNumeric(value))
        add({ name: `${place}.${column}`, kind: "amount", place, column }, Number(value));
  }
}
