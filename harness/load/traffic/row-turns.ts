/** Gives each operation of a load its row of the data file. Each shard has rows of its own. */

import type { Shard } from "../../model/run/shard.ts";
import type { RowAmounts } from "../../model/target/operation.ts";
import { columnNamesIn, type Rows, type Slot, secretsOfRow, withRow } from "../../model/target/rows.ts";
import { keepToken } from "../../model/target/secrets.ts";
import type { Target } from "../../model/target/target.ts";
import type { OperationMix } from "./operation-mix.ts";
import { baselineOf } from "./operation-variants.ts";

export interface TakenRow {
  /** The target, filled with the values of the row. */
  readonly target: Target;
  readonly caller: string;
  readonly amounts: RowAmounts;
  /** The row's index among the rows of this shard, from 0. */
  readonly position: number;
  /** How often this shard has gone through all its rows before. */
  readonly round: number;
}

/** Provides the data rows for one operation of the target file. */
export class RowTurns {
  readonly #mix: OperationMix;
  readonly #name: string;
  readonly #rows: Rows;
  readonly #shard: Shard;
  /** The number of rows that belong to this shard. */
  readonly #own: number;
  /** The values of the numeric columns that the operation uses. */
  readonly #numbers: readonly (readonly unknown[])[];

  private constructor(mix: OperationMix, name: string, rows: Rows, shard: Shard) {
    this.#mix = mix;
    this.#name = name;
    this.#rows = rows;
    this.#shard = shard;
    this.#own = Math.ceil((rows.count - shard.index + 1) / shard.count);
    this.#numbers = numbersOf(rows, mix.target.file.redact ?? []);
  }

  /** Returns null if the operation's request is the same for every row. */
  static of(mix: OperationMix, name: string, shard: Shard): RowTurns | null {
    const rows = rowsOfOperation(mix.target, name);
    return rows && new RowTurns(mix, name, rows, shard);
  }

  /** `count` numbers the operations with this name, from 1. After the last row, the rows start again from the first. */
  take(count: number): TakenRow {
    const { target, caller, baseline } = this.#mix;
    const taken = Math.max(0, count - 1);
    const position = taken % this.#own;
    const index = position * this.#shard.count + this.#shard.index - 1;
    const round = Math.floor(taken / this.#own);
    if (round === 0) for (const secret of secretsOfRow(this.#rows, index)) keepToken(secret);
    const filled = withRow(target.file, this.#rows, index);
    const file =
      baseline === null
        ? filled
        : { ...filled, operations: { ...filled.operations, ...baselineOf(filled, this.#name) } };
    const amountsAt = (row: number): number[] => this.#numbers.map((values) => Number(values[row]) || 0);
    const amounts = { amounts: amountsAt(index), first: amountsAt(0) };
    return { target: { ...target, file }, amounts, caller: this.#rows.callers?.[index] ?? caller, position, round };
  }
}

/** The rows, with only the slots that this operation uses. Returns null if its request is the same for every row. */
function rowsOfOperation({ rows, file, deliveryContract }: Target, name: string): Rows | null {
  if (rows === undefined) return null;
  const hasCaller = deliveryContract === undefined || file.deliveries?.[name] === undefined;
  const slots = rows.slots.filter(({ path }) => (path[0] === "callers" ? hasCaller : path[1] === name));
  const callers = hasCaller ? rows.callers : null;
  return slots.length === 0 && callers === null ? null : { ...rows, slots, callers };
}

/** The values of the numeric columns. They are written to the history, so secrets and personal data are excluded. */
function numbersOf({ slots, columns }: Rows, redact: readonly string[]): readonly (readonly unknown[])[] {
  const isPersonal = ({ path, place }: Slot): boolean =>
    place === "body" ? redact.length > 0 : redact.some((pointer) => `/${path.join("/")}/`.includes(`${pointer}/`));
  const namesIn = (some: readonly Slot[]): string[] => some.flatMap(({ text }) => columnNamesIn(text));
  const personal = namesIn(slots.filter(isPersonal));
  return [...new Set(namesIn(slots))].flatMap((name) => {
    const column = personal.includes(name) ? undefined : columns.get(name);
    return column !== undefined && !column.isSecret && typeof column.values[0] === "number" ? [column.values] : [];
  });
}
