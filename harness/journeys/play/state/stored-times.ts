/** Parses and shifts the timestamps in stored values. Backdating a lease makes it expire without a real wait. */

import { differingIds, withEdits } from "../../../model/run/layered-rows.ts";
import type { Row, StoreState, TableState } from "../../../model/run/store-state.ts";
import { withRowMap } from "../../../model/run/table-state.ts";
import {
  DATE_AND_SECONDS,
  epochMsOf,
  SECONDS_DIGITS,
  TIME,
  WHOLE_DATE,
  WHOLE_TIME,
} from "../../../model/text/dates.ts";
import { isMoney } from "./unix-times.ts";

const TIME_IN_JSON = new RegExp(`(?<=":\\s?"?)(?:${TIME.source})(?="?\\s*[,}])`, "g");
const FIELD_CHARACTERS_MAX = 40;
/** In every time zone, an hour begins at a multiple of this. */
const QUARTER_HOUR_MS = 900_000;

export interface TimeShift {
  readonly seconds: number;
  /** An earlier state. Values that have not changed since then are not shifted. */
  readonly since: StoreState | undefined;
  /** Whether timestamps inside JSON values are shifted too. */
  readonly isDeep: boolean;
  /**
   * Whether to also shift plain dates, such as a bill's due date, and timestamps with a round time such as 09:00:00.
   */
  readonly movesDates?: boolean;
  /** Decides whether to shift a timestamp. `site` is its column, such as `jobs.run_at`, or `jobs.data/until` inside JSON. */
  moves(epochMs: number, site: string): boolean;
}

export function withShiftedTimes(state: StoreState, shift: TimeShift): StoreState {
  if (shift.seconds === 0) return state;
  const tables = [...state.tables].map(
    ([name, table]) => [name, shiftedTable(name, table, shift.since?.tables.get(name), shift)] as const,
  );
  return { ...state, tables: new Map(tables), ...(shift.seconds < 0 && { agedMs: -shift.seconds * 1000 }) };
}

function shiftedTable(name: string, table: TableState, old: TableState | undefined, shift: TimeShift): TableState {
  if (table === old || table.dependency !== undefined) return table;
  const changed = differingIds(old?.rows, table.rows).flatMap((id): (readonly [string, Row])[] => {
    const row = table.rows.get(id) ?? {};
    const cells = Object.entries(row).flatMap(([column, value]) => {
      if (value === null || value === old?.rows.get(id)?.[column] || isIdentity(table, column)) return [];
      if (shift.movesDates && WHOLE_DATE.test(value) && shift.moves(Date.parse(value), `${name}.${column}`))
        return [[column, shifted(`${value}T12:00:00`, shift.seconds).slice(0, value.length)] as const];
      const pattern = shift.isDeep && value.startsWith("{") ? TIME_IN_JSON : WHOLE_TIME;
      const moved = value.replace(pattern, (time, at: number) => {
        const site = `${name}.${column}${fieldAt(value, at)}`;
        const moves =
          (shift.movesDates || !isEdgeOfPeriod(time)) && !isMoney(site, time) && shift.moves(epochMsOf(time), site);
        return moves ? shifted(time, shift.seconds) : time;
      });
      return moved === value ? [] : [[column, moved] as const];
    });
    return cells.length === 0 ? [] : [[id, { ...row, ...Object.fromEntries(cells) }]];
  });
  return withRowMap(table, withEdits(table.rows, changed));
}

/**
 * The name of the JSON field whose value starts at `at`, or an empty string.
 * Names with digits are skipped, because they may be data.
 */
function fieldAt(text: string, at: number): string {
  const [, field] = /"([a-z_]+)":\s?"?$/i.exec(text.slice(Math.max(0, at - FIELD_CHARACTERS_MAX), at)) ?? [];
  return field === undefined ? "" : `/${field}`;
}

/** Whether the column is part of a primary, unique, or foreign key. Shifting its value would change the row's identity. */
function isIdentity({ key, unique, types }: TableState, column: string): boolean {
  return key.includes(column) || unique?.includes(column) === true || types?.[column] === "id";
}

/**
 * Whether a timestamp is on or just before a quarter hour.
 * A time that round is the boundary of a period, and not a clock reading.
 */
function isEdgeOfPeriod(time: string): boolean {
  const fraction = time.includes(":") ? (/\.(\d+)/.exec(time)?.[1] ?? "") : time.slice(SECONDS_DIGITS).replace(".", "");
  const ms = epochMsOf(time) % QUARTER_HOUR_MS;
  return (ms === 0 && /^0*$/.test(fraction)) || (ms === QUARTER_HOUR_MS - 1000 && /^9*0*$/.test(fraction));
}

/** Adds seconds to a timestamp, and keeps its format, fraction, and time zone. */
export function shifted(time: string, seconds: number): string {
  if (!time.includes(":")) return `${Number(time.slice(0, SECONDS_DIGITS)) + seconds}${time.slice(SECONDS_DIGITS)}`;
  const moved = new Date(epochMsOf(time.slice(0, DATE_AND_SECONDS)) + seconds * 1000).toISOString();
  return moved.slice(0, DATE_AND_SECONDS).replace("T", time.includes("T") ? "T" : " ") + time.slice(DATE_AND_SECONDS);
}
