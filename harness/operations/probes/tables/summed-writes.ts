/** Sums the row changes of one operation or one transaction, table by table. */

import { grouped } from "../../../core/grouped.ts";
import { STEP_DIGITS } from "../../../model/run/tolerances.ts";
import { nameOfWrite, type Write } from "../../../model/run/writes.ts";
import { numberOf } from "../../../service/stores/changes/cell-values.ts";
import type { Commit, OwnedChange, RowChange, TableShape } from "../../../service/stores/changes/change-log.ts";
import { type Lives, wasPassing } from "../../../service/stores/changes/row-lives.ts";
import type { AmountColumns } from "./amounts.ts";
import { differencesOf } from "./differences.ts";
import { type StateColumns, statesOf } from "./row-state.ts";

export interface SummedWrite {
  readonly write: Write;
  /** The changes that make up this write. */
  readonly changes: readonly OwnedChange[];
  /** For inserted rows (kind `rows`): their updates in later transactions, which `write.updates` counts. */
  readonly later?: readonly OwnedChange[];
}

/** Facts derived from the whole change log, which are needed to summarise the changes of one operation. */
export interface Knowledge {
  /** The numeric columns that some update has changed. The sum of any other column follows from its rows. */
  readonly changedColumns: ReadonlySet<string>;
  readonly stateColumns: StateColumns;
  /**
   * For each table, the columns in which new rows copy an amount from the request. If omitted, amounts are not summed.
   */
  readonly amountColumns?: AmountColumns;
  readonly lives: Lives;
  /** Whether a timer made this update. Such an update is not progress of an operation. */
  isByTimer(update: RowChange): boolean;
}

export function addChangedColumns(names: Set<string>, commits: readonly Commit[]): void {
  for (const { changes, atMs, isMerged } of commits) {
    const inserted = new Set(changes.flatMap(({ kind, table }) => (kind === "insert" && !isMerged ? table.name : [])));
    for (const change of changes) {
      if (change.kind !== "update") continue;
      for (const { column, step } of differencesOf(change, atMs)) {
        // Skip an update that only completes a new row, for example with the balance after a transfer.
        if (change.before?.[column] === null && inserted.has(change.table.name)) continue;
        if (step !== null) names.add(nameOfWrite({ table: change.table.name, column })).add(change.table.name);
      }
    }
  }
}

export function summedWrites(owned: readonly OwnedChange[], known: Knowledge): SummedWrite[] {
  const lasting = owned.filter(({ change }) => !wasPassing(change, known.lives));
  return [...grouped(lasting, ({ change }) => change.table.name).values()].flatMap((all) => {
    const { table } = all[0].change;
    const inserts = all.filter(({ change }) => change.kind === "insert");
    const own = new Set(inserts.map(({ change }) => known.lives.get(change)));
    const ofOthers = all.filter(({ change }) => !own.has(known.lives.get(change)));
    const inserting = new Set(inserts.map(({ commit }) => commit));
    const updates = all
      .filter(({ change }) => change.kind === "update" && own.has(known.lives.get(change)))
      .filter(({ change, commit }) => !inserting.has(commit) && !known.isByTimer(change));
    const found = [
      ...insertedRows(table, inserts, updates, known),
      ...deletedRows(table, ofOthers),
      ...sums(table, all, known),
      ...changedStates(table, ofOthers, known),
    ];
    return table.isTemporary ? found.map((one) => ({ ...one, write: { ...one.write, isTemporary: true } })) : found;
  });
}

function insertedRows(
  table: TableShape,
  changes: readonly OwnedChange[],
  updates: readonly OwnedChange[],
  known: Knowledge,
): SummedWrite[] {
  if (changes.length === 0) return [];
  const left = changes.map(({ change }) => known.lives.get(change)?.last ?? null).filter((last) => last !== null);
  const deleted = changes.length - left.length;
  const states = statesOf(table, left, known.stateColumns);
  const write = { table: table.name, kind: "rows", net: left.length, commits: commitsOf(changes) } as const;
  const later = { ...(deleted > 0 && { deleted }), ...(updates.length > 0 && { updates: commitsOf(updates) }) };
  const columns = known.amountColumns?.get(table.name) ?? [];
  const copied = changes.flatMap(({ change }) =>
    columns.map((column) => Math.abs(numberOf(change.after?.[column] ?? null) ?? 0)),
  );
  const amount = columns.length > 0 && { amount: sumOf(copied) };
  return [{ write: { ...write, ...later, ...amount, states }, changes, later: updates }];
}

function deletedRows(table: TableShape, all: readonly OwnedChange[]): SummedWrite[] {
  const changes = all.filter(({ change }) => change.kind === "delete");
  const write = { table: table.name, kind: "deleted", net: changes.length, commits: commitsOf(changes) } as const;
  return changes.length === 0 ? [] : [{ write, changes }];
}

function sums(table: TableShape, all: readonly OwnedChange[], { changedColumns, lives }: Knowledge): SummedWrite[] {
  if (!changedColumns.has(table.name)) return [];
  const steps = all.flatMap((owned) => {
    const life = lives.get(owned.change);
    if (owned.change.kind === "insert" && life?.last === null) return [];
    return differencesOf(owned.change, owned.commit.atMs).flatMap(({ column, step }) =>
      step !== null && changedColumns.has(nameOfWrite({ table: table.name, column }))
        ? { column, step, owned, life }
        : [],
    );
  });
  return [...grouped(steps, ({ column }) => column)].map(([column, same]) => {
    const ofRows = [...grouped(same, ({ life }) => life).values()].map((some) => sumOf(some.map(({ step }) => step)));
    // If the increments cancel out, as in a transfer between two rows, use the transferred amount instead.
    const net = sumOf(ofRows) || sumOf(ofRows.filter((step) => step > 0));
    const changes = same.map(({ owned }) => owned);
    return { write: { table: table.name, column, kind: "sum", net, commits: commitsOf(changes) }, changes };
  });
}

function sumOf(steps: readonly number[]): number {
  const sum = steps.reduce((total, step) => total + step, 0);
  const isNoise = steps.some((step) => Math.abs(sum) < Math.abs(step) * 10 ** -STEP_DIGITS);
  return isNoise ? 0 : Number(sum.toPrecision(STEP_DIGITS));
}

/** Returns the state changes of rows that existed before the operation, such as the payment that it captures. */
function changedStates(table: TableShape, all: readonly OwnedChange[], known: Knowledge): SummedWrite[] {
  const replaced = all.flatMap((owned) =>
    differencesOf(owned.change, owned.commit.atMs).flatMap((one) => (one.step === null ? { ...one, owned } : [])),
  );
  const lifeOf = ({ change }: OwnedChange) => known.lives.get(change);
  const lastValues = new Map(all.map((owned) => [lifeOf(owned), owned.change.after]));
  return [...grouped(replaced, ({ column }) => column)].map(([column, same]) => {
    const rows = [...grouped(same, ({ owned }) => lifeOf(owned))].flatMap(([life, ofRow]) =>
      ofRow[0].from === ofRow.at(-1)?.to ? [] : [lastValues.get(life) ?? {}],
    );
    const changes = same.map(({ owned }) => owned);
    const states = statesOf(table, rows, known.stateColumns);
    return {
      write: { table: table.name, column, kind: "state", net: rows.length, commits: commitsOf(changes), states },
      changes,
    };
  });
}

function commitsOf(changes: readonly OwnedChange[]): number {
  return new Set(changes.map(({ commit }) => commit)).size;
}
