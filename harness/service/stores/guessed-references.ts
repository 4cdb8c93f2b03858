/**
 * Guesses foreign keys from column names, because many schemas declare none: `order_id` and `order` refer to `orders`.
 */
import { baseNameOf } from "../../model/run/writes.ts";
import type { TableShape } from "./changes/change-log.ts";

/** Adds guessed foreign keys to a table. `tables` lists all table names in the database. */
export function withGuessedReferences(shape: TableShape, tables: readonly string[]): TableShape {
  const others = tables.filter((name) => name !== shape.name);
  const guessed = Object.keys(shape.columns).flatMap((column) =>
    tableNamedBy(column, others).map((table) => [column, table]),
  );
  return { ...shape, references: { ...Object.fromEntries(guessed), ...shape.references } };
}

function tableNamedBy(column: string, tables: readonly string[]): readonly string[] {
  const noun = column.replace(/(_id|Id)$/, "").toLowerCase();
  // A column such as `credits` or `balance` is an amount and not a foreign key, even if a table has that name.
  if (noun === column && /s$|balance|amount|stock|price|total|credit|fee|tax/.test(noun)) return [];
  const forms = [noun, `${noun}s`, `${noun}es`, noun.replace(/y$/, "ies")];
  return tables.filter((table) => forms.includes(baseNameOf(table))).slice(0, 1);
}
