/** Finds timestamps in a table cell, including inside JSON, and shifts them without changing their format. */

const DATE = /(\d{4}-\d\d-\d\d)([ T])(\d\d:\d\d:\d\d)(\.\d+)?( ?(?:Z|[+-]\d\d(?::?\d\d)?))?/;
/** Seconds, milliseconds, microseconds, or nanoseconds since 1970. */
const EPOCH = /(?<![\w.-])(\d{10})((?:\d{3}){0,3}(?:\.\d+)?)(?![\w-])/;
const TIME = new RegExp(`${DATE.source}|${EPOCH.source}`, "g");
/** A number further than this from the time of the write is an id or an amount. */
const NUMBER_WITHIN_MS = 400 * 86_400_000;
/** A timestamp this close to the write is assumed to record the time of that write. */
const NOW_WITHIN_MS = 5_000;

export interface WrittenTime {
  readonly text: string;
  /** Milliseconds since 1970. */
  readonly ms: number;
}

/** Finds all timestamps in a cell. `writtenMs` is the time at which the cell was written. */
export function timesIn(cell: string, writtenMs: number): readonly WrittenTime[] {
  return [...cell.matchAll(TIME)].flatMap(([text, day, , clock, fraction = "", zone, seconds, rest = ""]) => {
    if (seconds !== undefined) {
      const ms = Number(`${seconds}.${rest.replace(".", "")}`) * 1000;
      return Math.abs(ms - writtenMs) < NUMBER_WITHIN_MS ? { text, ms } : [];
    }
    const plain = `${day}T${clock}${fraction}`;
    const ms = zone === undefined ? withoutZone(plain, writtenMs) : Date.parse(plain + fullZone(zone.trim()));
    return Number.isNaN(ms) ? [] : { text, ms };
  });
}

/** Returns the cell's text with each timestamp in `times` moved back by `seconds`, a whole number. */
export function withEarlierTimes(cell: string, times: readonly WrittenTime[], seconds: number): string {
  return cell.replace(TIME, (text, day, between, clock, fraction = "", zone = "", epoch, rest) => {
    if (!times.some((one) => one.text === text)) return text;
    if (epoch !== undefined) return `${Number(epoch) - seconds}${rest}`;
    const earlier = new Date(Date.parse(`${day}T${clock}Z`) - seconds * 1000).toISOString();
    return `${earlier.slice(0, 10)}${between}${earlier.slice(11, 19)}${fraction}${zone}`;
  });
}

/**
 * A time without a zone may be UTC or local. Prefer the interpretation that ends a claim sooner, because it cannot
 * cause a false alarm.
 */
function withoutZone(plain: string, writtenMs: number): number {
  const readings = [Date.parse(`${plain}Z`), Date.parse(plain)].sort((one, other) => one - other);
  return readings.find((ms) => ms > writtenMs - NOW_WITHIN_MS) ?? Math.max(...readings);
}

function fullZone(zone: string): string {
  return zone === "Z" ? zone : `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : "00"}`;
}
