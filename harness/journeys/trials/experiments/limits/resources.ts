/**
 * Lists the stored numbers that a request may use up: a stock that it lowers, a capacity that it fills, and the sum of
 * a ledger. Such a "resource" is test data. What is left of it is its "headroom".
 * measure-resources.ts confirms each guess.
 */

import { rounded } from "../../../../core/rounded.ts";
import type { Row, TableState } from "../../../../model/run/store-state.ts";
import { WHOLE_TIME } from "../../../../model/text/dates.ts";
import type { ChangedRow } from "../../../play/state/checkpoint.ts";
import { numberIn, numbersOf, stepIn } from "./moves.ts";

export interface StoredRows {
  readonly tables: ReadonlyMap<string, TableState>;
  /**
   * Returns the id of the row that stands in for a recorded row, such as a new order in place of the recorded one.
   * `place` is the row's table. It defaults to the table of the object whose states are being explored.
   */
  idOf(id: string, place?: string): string;
}

export interface Resource {
  readonly kind: "stock" | "capacity" | "ledger";
  readonly place: string;
  readonly column: string;
  /** The table and the column, such as `products.stock`. */
  readonly site: string;
  /** How much the recorded request uses up, such as 2 items of the stock. */
  readonly need: number;
  /** Returns how much is left, and the row to edit to change that amount. Undefined if that row does not exist. */
  levelIn(rows: StoredRows): Level | undefined;
}

export interface Level {
  readonly id: string;
  readonly value: number;
  readonly headroom: number;
}

/** One way to measure how much of a capacity is in use, such as counting an event's bookings. */
interface Usage {
  readonly need: number;
  usedIn(rows: StoredRows): number;
}

/**
 * Lists the numbers in `rows` that a request may use up, such as a stock or a capacity. A capacity gets one entry for
 * each way to measure its use, such as counting bookings or summing their seats. These entries are sorted by how much
 * the request uses, smallest first.
 */
export function resourcesAmong(rows: readonly ChangedRow[], tables: StoredRows["tables"]): readonly Resource[] {
  const kept = rows.filter(({ before, after }) => before && after);
  const inserted = rows.filter(({ before }) => !before);
  const ofCells = kept.flatMap((row) =>
    quantitiesIn(row).flatMap((column) => {
      const step = stepIn(row, column);
      if (step !== 0) return step < 0 ? resourceOf("stock", row, column, { need: -step, usedIn: () => 0 }) : [];
      return [...[row, ...kept].flatMap(countersOf), ...inserted.flatMap((one) => countsOf(one, [row, ...kept]))]
        .sort((one, other) => one.need - other.need)
        .map((usage) => resourceOf("capacity", row, column, usage));
    }),
  );
  return [...ofCells, ...inserted.flatMap(ledgersOf)].filter(
    (one) => (one.levelIn({ tables, idOf: (id) => id })?.headroom ?? 0) >= one.need,
  );
}

function resourceOf(
  kind: Resource["kind"],
  { place, id }: ChangedRow,
  column: string,
  { need, usedIn }: Usage,
): Resource {
  const levelIn = (rows: StoredRows): Level | undefined => {
    const value = storedIn(rows, place, id, column);
    const headroom = rounded(value - usedIn(rows));
    return Number.isNaN(headroom) ? undefined : { id: rows.idOf(id, place), value, headroom };
  };
  return { kind, place, column, site: `${place}.${column}`, need, levelIn };
}

function countersOf(row: ChangedRow): readonly Usage[] {
  return quantitiesIn(row)
    .filter((column) => stepIn(row, column) > 0)
    .map((column) => ({ need: stepIn(row, column), usedIn: (rows) => storedIn(rows, row.place, row.id, column) }));
}

/**
 * Lists ways to measure how much of a capacity is in use. If `row` is a new booking for an event, one way counts that
 * event's bookings, and the others sum a column such as `seats`. Each column of `row` that equals the event's id is
 * tried as the foreign key, because a small id such as 1 may match several columns by chance.
 */
function countsOf(row: ChangedRow, owners: readonly ChangedRow[]): readonly Usage[] {
  const { after = {} } = row;
  const references = owners.flatMap(({ id }) => columnsOf(row).filter((column) => after[column] === id));
  return [...new Set(references)].flatMap((reference) => [
    { need: 1, usedIn: (rows: StoredRows) => siblingsOf(row, reference, rows).length },
    ...amountsOf(row).map((column) => ({
      need: Math.abs(Number(after[column])),
      usedIn: (rows: StoredRows) =>
        Math.abs(siblingsOf(row, reference, rows).reduce((sum, [, one]) => sum + Number(one[column]), 0)),
    })),
  ]);
}

/**
 * Lists the ways in which a new row could be a debit in a ledger, where the balance is the sum of an account's rows.
 * A debit has either a negative amount, or a type such as "debit" that the account's credits do not have.
 */
function ledgersOf(row: ChangedRow): readonly Resource[] {
  const { place, table, after = {} } = row;
  const isReference = (column: string): number => Number(table.types?.[column] === "id");
  return amountsOf(row).flatMap((column) => {
    const others = columnsOf(row).filter((one) => one !== column && after[one] !== null);
    const words = Number(after[column]) < 0 ? [undefined] : others.filter((one) => /^[a-z_]+$/i.test(after[one] ?? ""));
    const ledgerOf = (account: string, word: string | undefined): Resource => {
      const signed = (one: Row): number => Number(one[column]) * (word && one[word] === after[word] ? -1 : 1);
      const levelIn = (rows: StoredRows): Level | undefined => {
        const entries = siblingsOf(row, account, rows);
        const [id, credit] = entries.find(([, one]) => signed(one) > 0) ?? [];
        const headroom = rounded(entries.reduce((sum, [, one]) => sum + signed(one), 0));
        return id === undefined ? undefined : { id, value: Number(credit?.[column]), headroom };
      };
      const need = Math.abs(Number(after[column]));
      return { kind: "ledger", place, column, site: `${place}.${column}`, need, levelIn };
    };
    return others
      .sort((one, other) => isReference(other) - isReference(one))
      .flatMap((account) => words.map((word) => ledgerOf(account, word)));
  });
}

function siblingsOf({ place, after = {} }: ChangedRow, reference: string, { tables, idOf }: StoredRows) {
  const owner = idOf(after[reference] ?? "");
  return [...(tables.get(place)?.rows ?? [])].filter(([, one]) => one[reference] === owner);
}

function storedIn({ tables, idOf }: StoredRows, place: string, id: string, column: string): number {
  return numberIn(tables.get(place)?.rows.get(idOf(id, place)), column);
}

function columnsOf({ table, after = {} }: ChangedRow): readonly string[] {
  return Object.keys(after).filter((column) => column !== table.key.join());
}

/** Lists the columns of a row that may hold a quantity. It excludes codes and times. */
function quantitiesIn({ table, after }: ChangedRow): readonly string[] {
  return [...numbersOf(table, after)].flatMap(([column, value]) =>
    table.types?.[column] === "label" || WHOLE_TIME.test(String(value)) ? [] : column,
  );
}

function amountsOf(row: ChangedRow): readonly string[] {
  return quantitiesIn(row).filter((column) => Boolean(Number(row.after?.[column])));
}
