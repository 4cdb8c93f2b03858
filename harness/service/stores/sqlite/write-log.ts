/**
 * Triggers log the rowid of each row that is written in a large table, so that a checkpoint need not read that table.
 * The entries commit with the writes. They share the change log's table, which migration tools ignore.
 */
import { sqlText } from "../written-row.ts";
import type { RestoredTable } from "./restored-schema.ts";
import { quoted } from "./table-shapes.ts";
import { CREATE_LOG, LOG } from "./trigger-log.ts";

export const NOTE = "idemproof_note";
const EVENTS = { insert: ["new"], update: ["old", "new"], delete: ["old"] } as const;

/**
 * The last log entry that a read has seen. Its random number proves that the log was not emptied or replaced since
 * then.
 */
export interface Anchor {
  readonly position: string;
  readonly number: string;
}

export const LAST_NOTE = `select position, cast(day as text) from watched.${LOG} where kind = '${NOTE}' order by position desc limit 1`;

export function watching(tables: readonly RestoredTable[]): readonly string[] {
  const noting = (table: string, rowid: string): string =>
    `${LOG} (kind, day, old, new) values ('${NOTE}', random(), ${sqlText(table)}, ${rowid})`;
  const triggers = tables.flatMap(({ name }) =>
    Object.entries(EVENTS).flatMap(([event, rows]) => {
      const trigger = `watched.${quoted(triggerOf(name, event))}`;
      const notes = rows.map((row) => `insert into ${noting(name, `${row}._rowid_`)};`).join(" ");
      return [
        `drop trigger if exists ${trigger}`,
        `create trigger ${trigger} after ${event} on ${quoted(name)} begin ${notes} end`,
      ];
    }),
  );
  return [CREATE_LOG, `insert into watched.${noting("", "null")}`, ...triggers];
}

/** `triggers` maps the name of each trigger in the file to its table. */
export function isWatched({ name }: RestoredTable, triggers: ReadonlyMap<string, string>): boolean {
  return Object.keys(EVENTS).every((event) => triggers.get(triggerOf(name, event)) === name);
}

/** Returns a query that gives one row if the log still has the anchor, and so has no gap. */
export function anchored({ position, number }: Anchor): string {
  return `select 1 from watched.${LOG} where position = ${position} and day = ${number}`;
}

/** Returns a query for the rowids that were written after the anchor. */
export function writtenSince({ position }: Anchor, { name }: RestoredTable): string {
  return `select new from watched.${LOG} where position > ${position} and kind = '${NOTE}' and old = ${sqlText(name)}`;
}

export function forgetting({ position }: Anchor): string {
  return `delete from watched.${LOG} where position < ${position} and kind = '${NOTE}'`;
}

function triggerOf(table: string, event: string): string {
  return `${NOTE}_${event}_${table}`;
}
