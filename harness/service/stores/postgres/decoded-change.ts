/** Reads a line of `test_decoding`, such as `table public.orders: INSERT: id[bigint]:1 name[text]:'O''Hara'`. */
import { afterQuotes, nextMatch } from "../../../core/quoted.ts";
import type { Cell } from "../written-row.ts";

export interface DecodedChange {
  /** The table name with its schema, quoted as in SQL. */
  readonly table: string;
  readonly kind: "insert" | "update" | "delete";
  /** The old row without its null columns, or null if the line has no old row. */
  readonly before: readonly Cell[] | null;
  /** The new row, without long values that an update did not change. */
  readonly after: readonly Cell[] | null;
}

/** The pattern for a quoted identifier. PostgreSQL limits names to 63 bytes. */
const QUOTED = '"(?:[^"]|""){1,63}"';
const NAME = `(?:${QUOTED}|[^ ".:,[]{1,63})`;
const HEAD = new RegExp(String.raw`^table (${NAME}\.${NAME})(?:: (INSERT|UPDATE|DELETE):|: TRUNCATE:|, )`);
const TRUNCATED = new RegExp(String.raw`(?:^table |, )(${NAME}\.${NAME})`, "gy");
/** A type may have a schema and brackets, as in `app."My Type"[]`. */
const TYPE = String.raw`(?:${NAME}\.)?(?:${QUOTED}|[^"[\]]{1,200})(?:\[\])?`;
const CELL = new RegExp(String.raw` (old-key:|new-tuple:|\(no-tuple-data\))| (${NAME})\[(${TYPE})\]:('|[^ ]+)`, "y");
const KINDS = { INSERT: "insert", UPDATE: "update", DELETE: "delete" } as const;

/**
 * Returns null if the line is not a row change. Throws if a row change cannot be parsed, so that no change is missed
 * silently.
 */
export function decodedChange(line: string): DecodedChange | null {
  if (!line.startsWith("table ")) return null;
  const [head = "", table, verb] = HEAD.exec(line) ?? [];
  if (table === undefined) throw unreadable("a table");
  if (verb === undefined) return null;
  const kind = KINDS[verb as keyof typeof KINDS];
  let before: Cell[] | null = null;
  let cells: Cell[] = [];
  for (let at = head.length; at < line.length; ) {
    const [part, mark, column, type = "", value = ""] = nextMatch(CELL, line, at) ?? [];
    const from = at + (part?.length ?? 0);
    at = value === "'" ? afterQuotes(line, from - 1) : from;
    if (part === undefined || at < 0) throw unreadable(table);
    if (mark === "new-tuple:") [before, cells] = [cells, []];
    if (column === undefined || value === "unchanged-toast-datum") continue;
    const text = value === "'" ? line.slice(from, at - 1).replace(/''/g, "'") : value;
    cells.push({ column, type, text: value === "null" ? null : text });
  }
  if (kind !== "delete") return { table, kind, before, after: cells };
  return { table, kind, before: cells.length === 0 ? null : cells, after: null };
}

/** The tables of a line such as `table public.a, public.b: TRUNCATE: cascade`. Empty for any other line. */
export function truncatedTables(line: string): readonly string[] {
  const [head = "", , verb] = HEAD.exec(line) ?? [];
  if (head === "" || verb !== undefined) return [];
  return [...line.matchAll(TRUNCATED)].map(([, table = ""]) => table);
}

/** The error omits the line, which may contain secrets. */
function unreadable(table: string): Error {
  return new Error(`PostgreSQL logged a change of ${table} in a form that Idemproof cannot read`);
}
