/** Shifts the dates of a recorded request, so that a booking for tomorrow is still for tomorrow on each replay. */
import { DAY_MS } from "../../../core/duration.ts";
import type { SetupRequest } from "../../../model/target/setup.ts";

/**
 * The ways to shift dates, in the order in which they are tried. The alternatives help if the hour has passed, the
 * weekday matters, or seed data has the recorded date.
 */
export const MOVES = ["days", "one-more-day", "weeks", "none"] as const;
export type Move = (typeof MOVES)[number];

export interface Shift {
  readonly recordedMs: number;
  readonly nowMs: number;
  readonly move: Move;
}

/**
 * Only dates in this range are shifted. An older date is fixed, such as a birthday. A number further ahead is not a
 * timestamp.
 */
const DAYS_MAX = { back: 31, ofNumber: 400, ofDate: 3_650 };
/** A time this close to the recording means "now", so it becomes the current time. */
const NOW_MS = 120_000;
const INSTANT = String.raw`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?=(?:\.\d+)?(Z|[+-]\d\d:\d\d))`;
const DAY = String.raw`20\d\d([-/]|%2F)\d\d\2\d\d|\d\d?([-./]|%2F)\d\d?\3(?:20\d\d)`;
const DATE = new RegExp(String.raw`(?<![\w.-])(?:${INSTANT}|(?:${DAY})(?!\d)|[12]\d{9}(?:\d{3})?(?![\w-]))`, "g");

/** Replaces each possible date in the request with the result of `change`, which also gets the date's time zone. */
export function withDates(request: SetupRequest, change: (date: string, zone?: string) => string): SetupRequest {
  // Skips versions, because many APIs name their versions by dates.
  const isVersion = (before: string): boolean => /version\W{1,6}$/i.test(before);
  const text = JSON.stringify(request);
  return JSON.parse(
    text.replace(DATE, (date, zone, _, __, at: number) =>
      isVersion(text.slice(Math.max(0, at - 16), at)) ? date : change(date, zone),
    ),
  );
}

export function hasDates(request: SetupRequest, recordedMs: number): boolean {
  const later = withDates(request, (date, zone) =>
    movedDate(date, zone, { recordedMs, nowMs: recordedMs + 2 * DAY_MS, move: "days" }),
  );
  return JSON.stringify(later) !== JSON.stringify(request);
}

/** Shifts a date and keeps its format. */
export function movedDate(date: string, zone: string | undefined, shift: Shift): string {
  const { recordedMs, nowMs } = shift;
  const isNumber = /^\d+$/.test(date);
  if (!isNumber && zone === undefined) return movedDay(date, shift);
  const ms = isNumber ? Number(date.padEnd(13, "0")) : Date.parse(date + zone);
  if (!isNear(ms - recordedMs, isNumber ? DAYS_MAX.ofNumber : DAYS_MAX.ofDate)) return date;
  const byMs = Math.abs(ms - recordedMs) < NOW_MS ? nowMs - recordedMs : daysOf(shift) * DAY_MS;
  return (isNumber ? String(ms + byMs) : new Date(Date.parse(`${date}Z`) + byMs).toISOString()).slice(0, date.length);
}

/** An ambiguous date such as 03/04/2027 is read as the day that is nearer to the recording. */
function movedDay(date: string, shift: Shift): string {
  const [separator = ""] = /%2F|\D/.exec(date) ?? [];
  const parts = date.split(separator);
  const orders = parts[0]?.length === 4 ? ["ymd"] : separator === "." ? ["dmy"] : ["mdy", "dmy"];
  const [found] = orders
    .map((order) => ({
      order,
      ms: Date.parse(`${[..."ymd"].map((one) => parts[order.indexOf(one)]?.padStart(2, "0")).join("-")}T00:00Z`),
    }))
    .filter(({ ms }) => isNear(ms - shift.recordedMs, DAYS_MAX.ofDate))
    .sort((one, other) => Math.abs(one.ms - shift.recordedMs) - Math.abs(other.ms - shift.recordedMs));
  if (found === undefined) return date;
  const moved = new Date(found.ms + daysOf(shift) * DAY_MS).toISOString().split(/[-T]/);
  return [...found.order]
    .map((one, at) => String(Number(moved["ymd".indexOf(one)])).padStart(parts[at]?.length ?? 0, "0"))
    .join(separator);
}

function isNear(aheadMs: number, daysMax: number): boolean {
  return aheadMs > -DAYS_MAX.back * DAY_MS && aheadMs < daysMax * DAY_MS;
}

function daysOf({ recordedMs, nowMs, move }: Shift): number {
  const midnightOf = (ms: number): number => new Date(ms).setHours(0, 0, 0, 0);
  const days = Math.round((midnightOf(nowMs) - midnightOf(recordedMs)) / DAY_MS);
  return { days, "one-more-day": days + 1, weeks: 7 * Math.ceil((days + 1) / 7), none: 0 }[move];
}
