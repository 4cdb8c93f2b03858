/** Reads and moves the times in stored values. A lease that is made older runs out without a wait. */
import { differingIds, withEdits } from "../../../model/run/layered-rows.ts";
import type { Row, StoreState, TableState } from "../../../model/run/store-state.ts";
import { withRowMap } from "../../../model/run/table-state.ts";

/** ISO 8601 or SQL, or a count of seconds or their parts since 1970. */
export const TIME =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?|(?<![\dA-Za-z.])[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?(?![\dA-Za-z])/g;
export const WHOLE_TIME = new RegExp(`^(?:${TIME.source})$`);
const TIME_IN_JSON = new RegExp(`(?<=":\\s?"?)(?:${TIME.source})(?="?\\s*[,}])`, "g");
const DATE_AND_SECONDS = "2000-01-01 00:00:00".length;
const SECONDS_DIGITS = 10;
const FIELD_CHARACTERS_MAX = 40;
/** In every time zone, an hour begins at a multiple of this. */
const QUARTER_HOUR_MS = 900_000;

export interface TimeShift {
  readonly seconds: number;
  /** Values that this state has too stay as they are. */
  readonly since: StoreState | undefined;
  /** Also the times inside JSON move. */
  readonly isDeep: boolean;
  /** `site`: such as `jobs.run_at`, or `jobs.data/until` inside a document. */
  moves(epochMs: number, site: string): boolean;
}

/** To the second. */
export function epochMsOf(time: string): number {
  if (!time.includes(":")) return Number(time.slice(0, SECONDS_DIGITS)) * 1000;
  const [, hours = "+00", minutes = "00"] = /([+-]\d\d):?(\d\d)?$/.exec(time.slice(DATE_AND_SECONDS)) ?? [];
  return Date.parse(`${time.slice(0, DATE_AND_SECONDS).replace(" ", "T")}${hours}:${minutes}`);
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
      const pattern = shift.isDeep && value.startsWith("{") ? TIME_IN_JSON : WHOLE_TIME;
      const moved = value.replace(pattern, (time, at: number) => {
        const moves = !isEdgeOfPeriod(time) && shift.moves(epochMsOf(time), `${name}.${column}${fieldAt(value, at)}`);
        return moves ? shifted(time, shift.seconds) : time;
      });
      return moved === value ? [] : [[column, moved] as const];
    });
    return cells.length === 0 ? [] : [[id, { ...row, ...Object.fromEntries(cells) }]];
  });
  return withRowMap(table, withEdits(table.rows, changed));
}

/** Empty unless a field of a document has its value there. A name with digits may be data. */
function fieldAt(text: string, at: number): string {
  const [, field] = /"([a-z_]+)":\s?"?$/i.exec(text.slice(Math.max(0, at - FIELD_CHARACTERS_MAX), at)) ?? [];
  return field === undefined ? "" : `/${field}`;
}

/** The service finds a row by such a column, so another value there makes it another row. */
function isIdentity({ key, unique, types }: TableState, column: string): boolean {
  return key.includes(column) || unique?.includes(column) === true || types?.[column] === "id";
}

/** A full hour or a midnight, or the last moment before it, names a period. No clock reading is so round. */
function isEdgeOfPeriod(time: string): boolean {
  const fraction = time.includes(":") ? (/\.(\d+)/.exec(time)?.[1] ?? "") : time.slice(SECONDS_DIGITS).replace(".", "");
  const ms = epochMsOf(time) % QUARTER_HOUR_MS;
  return (ms === 0 && /^0*$/.test(fraction)) || (ms === QUARTER_HOUR_MS - 1000 && /^9*0*$/.test(fraction));
}

/** The form, the fraction, and the zone stay. */
function shifted(time: string, seconds: number): string {
  if (!time.includes(":")) return `${Number(time.slice(0, SECONDS_DIGITS)) + seconds}${time.slice(SECONDS_DIGITS)}`;
  const moved = new Date(epochMsOf(time.slice(0, DATE_AND_SECONDS)) + seconds * 1000).toISOString();
  return moved.slice(0, DATE_AND_SECONDS).replace("T", time.includes("T") ? "T" : " ") + time.slice(DATE_AND_SECONDS);
}
