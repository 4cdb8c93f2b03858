/** Adds the old values to logged updates and deletes. By default, the log has old values only for the key columns. */
import QuickLRU from "quick-lru";
import { identityOf, type RowChange, type Values } from "../changes/change-log.ts";
import type { Cell } from "../written-row.ts";
import type { DecodedChange } from "./decoded-change.ts";
import { plainValue } from "./plain-values.ts";
import type { StoredTable } from "./table-shapes.ts";

/** During a load test, memory is limited, but at least this many of the most recently changed rows are kept. */
const LATEST_ROWS = 20_000;

export class RowMemory {
  /** The tables in which a row was updated whose old values are unknown. */
  readonly unknown = new Set<string>();
  /** The latest known values of each row, by table and primary key. */
  readonly #rows: QuickLRU<string, Values>;

  constructor(isEndless = false) {
    this.#rows = new QuickLRU({ maxSize: isEndless ? LATEST_ROWS : Infinity });
  }

  /** Remembers a row that existed before the log began. */
  remember({ shape, forms }: StoredTable, cells: readonly Cell[]): void {
    const values = valuesOf(cells, forms);
    this.#rows.set(identityOf(shape, values), values);
  }

  completed({ shape: table, forms, logsOldRows, added }: StoredTable, decoded: DecodedChange): RowChange {
    const { kind } = decoded;
    const [logged = null, written = null] = [decoded.before, decoded.after].map(
      (cells) => cells && valuesOf(cells, forms),
    );
    const hasKey = table.primaryKey.length > 0;
    const identity = hasKey ? identityOf(table, logged ?? written ?? {}) : "";
    const whole = logsOldRows && logged !== null ? { ...nullsOf(table.columns), ...logged } : undefined;
    const last = this.#rows.peek(identity);
    const remembered = last && added.length > 0 ? { ...last, ...lackedBy(last, valuesOf(added, forms)) } : last;
    const before = kind === "insert" ? null : (whole ?? remembered ?? (kind === "delete" ? logged : null));
    if (kind === "update" && before === null) this.unknown.add(table.name);
    const after = written && (before === null ? written : { ...before, ...written });
    if (hasKey && after === null) this.#rows.delete(identity);
    if (hasKey && after !== null && !logsOldRows) this.#rows.set(identityOf(table, after), after);
    return { table, kind, before, after };
  }
}

/** Returns the column name without quotes. */
export function columnOf({ column }: Cell): string {
  return column.startsWith('"') ? column.slice(1, -1).replaceAll('""', '"') : column;
}

function lackedBy(row: Values, values: Values): Values {
  return Object.fromEntries(Object.entries(values).filter(([column]) => !(column in row)));
}

function valuesOf(cells: readonly Cell[], forms: StoredTable["forms"]): Values {
  const values: Record<string, string | null> = {};
  for (const cell of cells) {
    const [name, { text }] = [columnOf(cell), cell];
    const form = forms.get(name);
    values[name] = text === null || form === undefined ? text : plainValue(text, form);
  }
  return values;
}

function nullsOf(columns: Readonly<Record<string, unknown>>): Values {
  return Object.fromEntries(Object.keys(columns).map((column) => [column, null]));
}
