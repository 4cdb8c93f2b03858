/** Reads a line of `test_decoding`, such as `table public.orders: INSERT: id[bigint]:1 name[text]:'O''Hara'`. */
import type { Cell } from "../written-row.ts";

export interface DecodedChange {
  /** With its schema, as SQL names it. */
  readonly table: string;
  readonly kind: "insert" | "update" | "delete";
  /** Null: the line does not have the row as it was. Columns that are null are left out. */
  readonly before: readonly Cell[] | null;
  /** Without long values that an update left alone. */
  readonly after: readonly Cell[] | null;
}

const NAME = String.raw`(?:"(?:[^"]|"")*"|[^\s".:[]+)`;
const CHANGE = new RegExp(String.raw`^table (${NAME}\.${NAME}): (INSERT|UPDATE|DELETE):`);
const CELL = new RegExp(String.raw` new-tuple:| (${NAME})\[(.+?)\]:(?:'([^']*(?:''[^']*)*)'|(\S+))`, "gs");
const KINDS = { INSERT: "insert", UPDATE: "update", DELETE: "delete" } as const;

/** Null: the line is not a row change. */
export function decodedChange(line: string): DecodedChange | null {
  const [head = "", table, verb] = CHANGE.exec(line) ?? [];
  if (table === undefined) return null;
  const kind = KINDS[verb as keyof typeof KINDS];
  let before: Cell[] | null = null;
  let cells: Cell[] = [];
  for (const [, column, type = "", quoted, plain = "null"] of line.slice(head.length).matchAll(CELL)) {
    if (column === undefined) [before, cells] = [cells, []];
    else if (quoted !== undefined) cells.push({ column, type, text: quoted.replaceAll("''", "'") });
    else if (plain !== "unchanged-toast-datum") cells.push({ column, type, text: plain === "null" ? null : plain });
  }
  if (kind !== "delete") return { table, kind, before, after: cells };
  return { table, kind, before: cells.length === 0 ? null : cells, after: null };
}
