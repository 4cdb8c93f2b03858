/**
 * Looks for signs that the service caps its number of keys. The cap may be higher than any trial can reach. Such a sign
 * withholds a tick, but never fails a route.
 */

import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import { type ChangedRow, changedRows } from "../../../play/state/checkpoint.ts";
import { keyColumnsOf, storedFormsOf } from "../../../record/stored-evidence.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import { cleanupsOf, sweepsOf } from "./aged-key.ts";
import { deleteStatementsIn, deletesByCount } from "./cleanup-in-code.ts";
import { tablesOfKey } from "./key-tables.ts";

/** Matches the Redis commands that measure or trim a collection, also under the names that clients give them. */
const SIZES_COLLECTION = /\b([lx]trim|[lhx]len|[sz]card|zpop(min|max)|zremrangebyrank)\b/i;
/** Matches a number that is too small for a Unix time. */
const POSITION = /^\d{1,9}$/;

/** A row in which a request has stored its key. */
export interface KeyRow {
  readonly table: string;
  readonly cells: Readonly<Record<string, string | null>>;
  /** Empty if the service stores a hash that we cannot compute. */
  readonly keyColumns: readonly string[];
}

export async function hasCountedCleanup(route: JourneyRoute): Promise<boolean> {
  const { request, run, baselines, service } = route;
  const statements = [
    ...(await baselines.of([route.name])).points.flatMap(({ at }) => at.statement?.name ?? []),
    ...(await sweepsOf(route)).map(({ name }) => name),
    ...cleanupsOf(route).flatMap(({ statements }) => statements),
  ];
  const code = [...statements, ...(service.target.texts?.() ?? []).map(({ text }) => text)];
  const rows = changedRows(request.before, request.settled);
  const records = rows
    .filter(({ place }) => run.facts.evidence?.keyRecords.includes(place) && !isInRedis({ table: place }))
    .map((row) => ({ table: baseNameOf(row.place), cells: row.after ?? {}, keyColumns: keyColumnsOf(row, request) }));
  // A service may trim only now and then, so its source counts too.
  const statementsOn = ({ table }: KeyRow) => [...statements, ...code.flatMap((one) => deleteStatementsIn(one, table))];
  const caches = run.facts.evidence?.replayed ?? [];
  const isCollected = rows.some((row) => !caches.includes(row.place) && collectsKey(row, request.key ?? ""));
  return (
    tablesOfKey(route).some((table) => code.some((text) => deletesByCount(text, table))) ||
    records.some((row) => statementsOn(row).some((one) => ranksKeys(one, row))) ||
    (isCollected && code.some((text) => SIZES_COLLECTION.test(text)))
  );
}

/** Whether a statement counts or skips the rows of other keys, or deletes or overwrites rows by their position. */
export function ranksKeys(statement: string, { table, cells, keyColumns }: KeyRow): boolean {
  const sql = statement.replaceAll(/["`]/g, "");
  const columnsBefore = (operator: RegExp): readonly string[] =>
    [...sql.matchAll(operator)].map(([, column = ""]) => column.toLowerCase());
  const isAmong = (columns: readonly string[], column: string): boolean => columns.includes(column.toLowerCase());
  if (!sql.split(/\W+/).includes(table)) return false;
  const hasPosition = (columns: readonly string[]): boolean =>
    Object.entries(cells).some(([column, value]) => isAmong(columns, column) && POSITION.test(value ?? ""));
  const equal = columnsBefore(/(\w+) ?(?:=|in ?\()/g);
  const slot = columnsBefore(/on conflict ?\( ?(\w+) ?\) do update/g);
  if (hasPosition(slot) && keyColumns.some((one) => isAmong(equal, one))) return true;
  if (keyColumns.length > 0 ? keyColumns.some((one) => isAmong(equal, one)) : equal.length > 0) return false;
  if (/\bcount ?\(|\boffset\b/.test(sql)) return true;
  return /\bdelete\b/.test(sql) && hasPosition(columnsBefore(/(\w+) ?<(?!>)/g));
}

/** Whether the idempotency key is inside a Redis value that other keys share, such as a list. */
export function collectsKey({ place, after = {} }: Pick<ChangedRow, "place" | "after">, key: string): boolean {
  const hasKey = (text: string): boolean => storedFormsOf(key).some((form) => text.includes(form));
  return isInRedis({ table: place }) && !hasKey(after["key"] ?? "") && hasKey(JSON.stringify(after));
}
