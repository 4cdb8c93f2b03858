/** Recognises dates and times in text. */

/** Matches a timestamp in ISO 8601 or SQL form, or a Unix time in seconds down to nanoseconds. */
export const TIME =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?|(?<![\dA-Za-z.])[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?(?![\dA-Za-z])/g;
export const WHOLE_TIME = new RegExp(`^(?:${TIME.source})$`);
export const WHOLE_DATE = /^\d{4}-\d\d-\d\d$/;
/** Matches the Unix time of a signature. The group is set if it is in milliseconds. */
export const SIGNED_TIME = /\b[12]\d{9}(\d{3})?\b/;
export const DATE_AND_SECONDS = "2000-01-01 00:00:00".length;
export const SECONDS_DIGITS = 10;

export function startsWithDate(text: string): boolean {
  return /^\d{4}-\d\d-\d\d/.test(text);
}

/** Whether the text starts with a date, or is a Unix time. */
export function isDateOrTime(text: string): boolean {
  return startsWithDate(text) || WHOLE_TIME.test(text);
}

/** Parses a timestamp, and drops fractions of a second. */
export function epochMsOf(time: string): number {
  if (!time.includes(":")) return Number(time.slice(0, SECONDS_DIGITS)) * 1000;
  const [, hours = "+00", minutes = "00"] = /([+-]\d\d):?(\d\d)?$/.exec(time.slice(DATE_AND_SECONDS)) ?? [];
  return Date.parse(`${time.slice(0, DATE_AND_SECONDS).replace(" ", "T")}${hours}:${minutes}`);
}
