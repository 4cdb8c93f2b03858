/** Proposes the query that reads the table in which the service stores its idempotency keys. */
import { hash } from "node:crypto";
import { ranked } from "../../../http/samples/sample.ts";
import type { SqlSyntax } from "../../../service/stores/sql-syntax.ts";
import { bare, type Cell, holds, type WrittenRow } from "../../../service/stores/written-row.ts";

export interface Records {
  /** Null if a run could not find its keys in the records. */
  readonly query: { readonly sql: string; readonly completed: readonly string[] } | null;
  /** True if the record was seen to complete in the same transaction as the effect, which a run requires. */
  readonly isAtomic: boolean;
  readonly seen: string;
}

const KEYS = /idempot|key|dedup|request/i;
const RESPONSE = /response|answer|result|reply|status|body/i;

/** The forms in which a service may store a key: unchanged, or as a common hash. */
export function traces(key: string): readonly string[] {
  const hashes = ["sha256", "sha1", "md5"].map((name) => hash(name, key, "hex"));
  return [key, ...hashes, hash("sha256", key, "base64url"), hash("sha256", key, "base64")];
}

/** `effect` is the row that the same request wrote as its effect. */
export function recordsIn(rows: readonly WrittenRow[], key: string, effect: WrittenRow, dialect: SqlSyntax): Records {
  const none = (seen: string): Records => ({ query: null, isAtomic: false, seen });
  const keyed = rows.filter((row) => holds(row, traces(key)));
  const own = keyed.filter(({ table }) => table !== effect.table && !/outbox|audit|(\b|_)logs?\b/i.test(table));
  const [first] = ranked(
    own,
    ({ table, cells }) => -2 * Number(KEYS.test(table)) - Number(cells.some(({ column }) => RESPONSE.test(column))),
  );
  if (first === undefined) {
    const isBesideEffect = keyed.some(({ table }) => table === effect.table);
    return none(
      isBesideEffect
        ? `the key is stored with the effect, in ${effect.table}`
        : "no table of keys has the key or a plain hash of it",
    );
  }
  const last = own.findLast(({ table }) => table === first.table) ?? first;
  const column = last.cells.find(({ text }) => text === key)?.column;
  if (column === undefined) {
    return none(
      `${last.table} has the key only ${holds(last, [key]) ? "inside a longer text" : "as a hash"}, so a run cannot find its keys there`,
    );
  }
  const [state, completed] = stateOf(first, last);
  const isTogether = ({ transaction }: WrittenRow): boolean =>
    transaction !== null && transaction === effect.transaction;
  const isAtomic = isTogether(last) && (state !== "'completed'" || isTogether(first));
  const named = (sql: string, name: string): string => (sql === name ? sql : `${sql} as ${name}`);
  return {
    query: {
      sql: `select ${named(column, dialect.key)}, ${named(state, "state")} from ${last.table}`,
      completed: [completed],
    },
    isAtomic,
    seen: `the key is in ${last.table}, ${isAtomic ? "and its record was completed together with the effect" : "but its record was not seen to be completed together with the effect, which a run then demands"}`,
  };
}

/** Returns the SQL expression for a key record's state, and the value that means "completed". */
function stateOf(first: WrittenRow, last: WrittenRow): readonly [sql: string, completed: string] {
  const words = last.cells.filter(({ text }) => /^[a-z_ -]{1,20}$/i.test(text ?? ""));
  const before = ({ column }: Cell): string | null => first.cells.find((one) => one.column === column)?.text ?? null;
  const state =
    words.find(({ column }) => /^(state|status|phase|recovery_?point)$/i.test(bare(column))) ??
    words.find((cell) => ![null, cell.text].includes(before(cell)));
  if (state !== undefined) return [state.column, state.text ?? ""];
  const filled = last.cells.filter(({ text }) => text !== null);
  const response =
    first === last
      ? filled.find(({ column }) => RESPONSE.test(column) && !/request/i.test(column))
      : filled.find((cell) => before(cell) === null);
  return [
    response === undefined ? "'completed'" : `case when ${response.column} is null then 'started' else 'completed' end`,
    "completed",
  ];
}
