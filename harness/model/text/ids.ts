/** Recognises ids by their form, or by the name of their field. */
import { startsWithDate } from "./dates.ts";

/** The source of a pattern for a UUID. It needs the flag `i` to match upper case. */
export const UUID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";
export const UUID_CHARACTERS = 36;
/** Matches a UUID or a hexadecimal hash. */
export const RANDOM_ID = new RegExp(String.raw`${UUID}|(?=\d*[a-f])[\da-f]{20,}`, "gi");
/** Matches one long word with a digit. Such a recorded value is treated as an id, and replaced by a fresh one. */
export const RANDOM_WORD = /^(?!\d{4}-\d\d-\d\d)(?=.*\d)[\w.:-]{16,}$/;
/** Matches one word that has a digit or at least 16 characters. Excludes dates, URLs, decimals, and short numbers. */
export const CLIENT_MADE_ID = /^(?!\d{4}-\d\d-\d\d|[\d.-]{0,8}$|\d+\.\d+$|\w+:\/\/)(?=.*\d|.{16})[\w.:/+=|#-]{4,255}$/;
/** A value with a digit that is not a time, an amount, or a sentence. It may be an email address. */
export const ID_IN_CALL = /^(?!\d{4}-\d\d-\d\d|[\d.]+$)(?=.*\d)[\w.:@-]{8,200}$/;
/** An opaque id, as opposed to a time, an amount, or a word. */
export const ID_IN_RESPONSE = /^(?!.*\d\d:\d\d)(?=.*\d)(?=.*[a-z])\S{8,}$/i;
const WHOLE_UUID = new RegExp(`^${UUID}$`, "i");

export function isUuid(text: string): boolean {
  return WHOLE_UUID.test(text);
}

/** Puts the dashes of a UUID into 32 hexadecimal digits. Any other text stays as it is. */
export function withUuidDashes(hex: string): string {
  return hex.replace(/^([\da-f]{8})([\da-f]{4})([\da-f]{4})([\da-f]{4})([\da-f]{12})$/i, "$1-$2-$3-$4-$5");
}

/** Whether the text is one long word of letters and digits, which does not occur twice by chance. */
export function isOpaqueId(text: string, charactersMin: number): boolean {
  return text.length >= charactersMin && /^(?=.*\d)(?=.*[a-z])[\w-]+$/i.test(text) && !startsWithDate(text);
}

/** Whether the name looks like an id column, such as `id`, `host_id`, or `hostId`. */
export function isIdColumn(name: string): boolean {
  return /(^|_)(uu)?id$/i.test(name) || /[a-z]Id$/.test(name);
}

/** Wider than `isIdColumn`: it also accepts `userid` and `/order/id`, but therefore `paid` too. */
export function mayNameId(name: string): boolean {
  return /id$/i.test(name);
}
