/** Sums the row changes of one operation, table by table. */
import { grouped } from "../../core/grouped.ts";
import { nameOfWrite, type Write } from "../../model/run/writes.ts";
import {
  type Commit,
  identityOf,
  type OwnedChange,
  type RowChange,
  type TableShape,
  type Values,
} from "./change-log.ts";
import { stateColumnsOf, stateIn, statesOf } from "./row-state.ts";

export interface SummedWrite {
  readonly write: Write;
  /** The changes that made it. */
  readonly changes: readonly OwnedChange[];
}

/** A double has 15 reliable digits. Rounding removes the noise of the subtraction. */
const DIGITS = 10;
const ID = /(^|_)id$|[a-z]I[dD]$/;

/** Is it a number that is not an id? */
export function isAmount({ columns, primaryKey, references }: TableShape, column: string): boolean {
  return columns[column] === "number" && !primaryKey.includes(column) && !references[column] && !ID.test(column);
}

/** Each amount that the change adds to a column of its row, as text. */
export function additionsOf(change: RowChange): readonly string[] {
  const { table, after } = change;
  if (after === null) return [];
  return Object.keys(after).flatMap((column) => {
    const step = isAmount(table, column) ? stepOf(change, column) : 0;
    return step === 0 || Number.isNaN(step) ? [] : `${identityOf(table, after)} ${column} ${step.toPrecision(DIGITS)}`;
  });
}

function stepOf({ kind, before, after }: RowChange, column: string): number {
  return kind === "update" && before === null
    ? Number.NaN
    : Number(after?.[column] ?? 0) - Number(before?.[column] ?? 0);
}

/** Adds the names of the numeric columns that an update changed. The sum of any other column follows from its rows. */
export function addChangedColumns(names: Set<string>, commits: readonly Commit[]): void {
  for (const { changes } of commits) {
    for (const { table, before, after } of changes) {
      if (before === null || after === null) continue;
      for (const column in after) {
        if (after[column] !== before[column] && isAmount(table, column)) {
          names.add(nameOfWrite({ table: table.name, column }));
        }
      }
    }
  }
}

export function summedWrites(owned: readonly OwnedChange[], changedColumns: ReadonlySet<string>): SummedWrite[] {
  return [...grouped(owned, ({ change }) => change.table.name).values()].flatMap((changes) => {
    const { table } = changes[0].change;
    const lives = livesOf(changes);
    const summed = Object.keys(table.columns).filter((column) =>
      changedColumns.has(nameOfWrite({ table: table.name, column })),
    );
    return [
      ...rowsOf(table, changes, lives),
      ...summed.flatMap((column) => sumOf(table, column, changes)),
      ...stateColumnsOf(table).flatMap((column) => stateOf(table, column, changes, lives)),
    ];
  });
}

/** A row before the first change of an operation, and after its last. */
interface Life {
  readonly first: RowChange;
  last: Values | null;
}

function livesOf(changes: readonly OwnedChange[]): readonly Life[] {
  const lives: Life[] = [];
  const living = new Map<string, Life[]>();
  for (const { change } of changes) {
    const { table, kind, before, after } = change;
    const known = kind === "insert" ? undefined : living.get(identityOf(table, before ?? after ?? {}))?.pop();
    const life = known ?? { first: change, last: null };
    if (known === undefined) lives.push(life);
    life.last = after;
    if (after === null) continue;
    const identity = identityOf(table, after);
    living.set(identity, [...(living.get(identity) ?? []), life]);
  }
  return lives;
}

function rowsOf(table: TableShape, all: readonly OwnedChange[], lives: readonly Life[]): SummedWrite[] {
  const changes = all.filter(({ change }) => change.kind === "insert");
  if (changes.length === 0) return [];
  const left = lives.flatMap(({ first, last }) => (first.kind === "insert" && last !== null ? [last] : []));
  const deleted = changes.length - left.length;
  const states = statesOf(table, left);
  const write = { table: table.name, kind: "rows", net: left.length, commits: commitsOf(changes) } as const;
  return [{ write: { ...write, ...(deleted > 0 && { deleted }), states }, changes }];
}

function sumOf(table: TableShape, column: string, all: readonly OwnedChange[]): SummedWrite[] {
  const changes = all.filter(({ change }) => stepOf(change, column) !== 0);
  const net = Number(changes.reduce((sum, one) => sum + stepOf(one.change, column), 0).toPrecision(DIGITS));
  if (changes.length === 0 || !Number.isFinite(net)) return [];
  return [{ write: { table: table.name, column, kind: "sum", net, commits: commitsOf(changes) }, changes }];
}

/** Of rows that existed before the operation, such as the payment that it captures. */
function stateOf(
  table: TableShape,
  column: string,
  all: readonly OwnedChange[],
  lives: readonly Life[],
): SummedWrite[] {
  const differs = (before: Values | null, after: Values | null): after is Values =>
    before !== null && after !== null && stateIn(table, before, column) !== stateIn(table, after, column);
  const rows = lives.flatMap(({ first, last }) => (differs(first.before, last) ? [last] : []));
  if (rows.length === 0) return [];
  const changes = all.filter(({ change }) => differs(change.before, change.after));
  const states = statesOf(table, rows);
  const write = {
    table: table.name,
    column,
    kind: "state",
    net: rows.length,
    commits: commitsOf(changes),
    states,
  } as const;
  return [{ write, changes }];
}

function commitsOf(changes: readonly OwnedChange[]): number {
  return new Set(changes.map(({ commit }) => commit)).size;
}
