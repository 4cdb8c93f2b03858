/**
 * Derives a row's "state" from the columns that have the same value in all sample requests. This distinguishes a row
 * that records a failure from a successful order, without knowing the status column's name.
 */

import { hash, randomUUID } from "node:crypto";
import { grouped } from "../../../core/grouped.ts";
import { STATE_CHANGES_MAX, STATE_VALUES_MAX } from "../../../model/run/tolerances.ts";
import { cellsOf, numberOf, timeOf } from "../../../service/stores/changes/cell-values.ts";
import type { Commit, OwnedChange, TableShape, Values } from "../../../service/stores/changes/change-log.ts";
import type { Lives } from "../../../service/stores/changes/row-lives.ts";
import { differencesOf } from "./differences.ts";

/** For each table and column, whether the exact value counts or only its presence and sign. */
export type StateColumns = ReadonlyMap<string, ReadonlyMap<string, "value" | "presence">>;

/** Without a salt, a reader could use the hash to test guesses of a row's values. */
const SALT = randomUUID();

interface Cell {
  readonly table: string;
  readonly column: string;
  readonly sample: number;
  readonly first: string | null;
  readonly last: string | null;
  readonly isRestless: boolean;
}

/**
 * Chooses the columns that define a row's state. `operations` holds the changes, grouped by operation and then by
 * sample request.
 */
export function stateColumnsIn(
  operations: readonly (readonly (readonly OwnedChange[])[])[],
  commits: readonly Commit[],
  lives: Lives,
): StateColumns {
  const tables = new Map<string, Map<string, "value" | "presence">>();
  for (const samples of operations) {
    const cells = samples.flatMap((changes, sample) => changes.flatMap((one) => cellsIn(one, sample, lives)));
    for (const same of grouped(cells, ({ table, column }) => `${table}\0${column}`).values()) {
      const { table, column } = same[0];
      const columns = tables.get(table) ?? new Map();
      tables.set(table, columns);
      if (isConstant(same, samples.length)) columns.set(column, "value");
      // Require a value only in columns that are filled from the start. An interrupted request leaves other columns
      // empty, and its row must still count.
      else if (!columns.has(column) && same.every(({ first }) => first !== null)) columns.set(column, "presence");
    }
  }
  weakenVarying(tables, commits);
  return tables;
}

/**
 * Lists a change's cells. For an update, only the changed values are used, because the others may differ between rows.
 */
function cellsIn({ change, commit }: OwnedChange, sample: number, lives: Lives): readonly Cell[] {
  const life = lives.get(change);
  if (change.after === null || life === undefined) return [];
  const cell = { table: change.table.name, sample };
  if (change.kind === "update") {
    return differencesOf(change, commit.atMs).flatMap((one) =>
      one.step === null ? { ...cell, column: one.column, first: one.from, last: one.to, isRestless: false } : [],
    );
  }
  const [first, last] = [cellsOf(change.after), cellsOf(life.last ?? change.after)];
  const changed = life.changes.slice(1).flatMap((one) => differencesOf(one, commit.atMs));
  return [...last].map(([column, text]) => ({
    ...cell,
    column,
    first: first.get(column) ?? null,
    last: text,
    isRestless: changed.filter((one) => one.column === column).length > STATE_CHANGES_MAX,
  }));
}

function isConstant(cells: readonly Cell[], samples: number): boolean {
  if (cells.some(({ last, isRestless }) => isRestless || timeOf(last ?? "", Date.now()) !== null)) return false;
  const bySample = [...grouped(cells, ({ sample }) => sample).values()];
  const values = new Set(bySample.map((own) => JSON.stringify([...new Set(own.map(({ last }) => last))].sort())));
  return bySample.length === samples && values.size === 1;
}

function weakenVarying(
  tables: ReadonlyMap<string, Map<string, "value" | "presence">>,
  commits: readonly Commit[],
): void {
  const seen = new Map<string, Set<string | null>>();
  for (const { table, after } of commits.flatMap(({ changes }) => changes)) {
    const columns = tables.get(table.name);
    if (columns === undefined || after === null || ![...columns.values()].includes("value")) continue;
    for (const [column, text] of cellsOf(after)) {
      if (columns.get(column) !== "value") continue;
      const values = seen.get(`${table.name}\0${column}`) ?? new Set();
      seen.set(`${table.name}\0${column}`, values.add(text));
      if (values.size > STATE_VALUES_MAX) columns.set(column, "presence");
    }
  }
}

/** Counts the rows in each state. States are hashed, so that no row content is written to the history. */
export function statesOf(table: TableShape, rows: readonly Values[], known: StateColumns): Record<string, number> {
  const columns = [...(known.get(table.name) ?? [])];
  const states: Record<string, number> = {};
  for (const values of rows) {
    const cells = columns.length === 0 ? undefined : cellsOf(values);
    const parts = columns.map(([column, what]) => {
      const text = cells?.get(column) ?? null;
      return what === "value" || text === null ? text : (numberOf(text) ?? 0) < 0;
    });
    const state = hash("sha256", `${SALT}${JSON.stringify(parts)}`, "hex").slice(0, 6);
    states[state] = (states[state] ?? 0) + 1;
  }
  return states;
}
