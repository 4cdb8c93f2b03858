/**
 * Reads CSV (RFC 4180): fields may be in quotes, and then contain commas, lines, and doubled quotes. A quote within a
 * bare field is text, as `psql --no-align` prints it.
 *
 * `csv-parse` cannot read such output: it joins two rows that each have the field `"x`, and so hides a duplicate.
 */
import { afterQuotes, nextMatch } from "../../core/quoted.ts";

const BARE = /[^,\r\n]*/y;
const SEPARATOR = /,|\r\n?|\n|$/y;

/** Stops after `limit` records. */
export function csvRecords(text: string, limit = Infinity): string[][] {
  const records: string[][] = [];
  let record: string[] = [];
  for (let at = 0; (at < text.length || record.length > 0) && records.length < limit; ) {
    const [field, end] = fieldAt(text, at);
    const [separator = ""] = nextMatch(SEPARATOR, text, end) ?? [];
    record.push(field);
    at = end + separator.length;
    if (separator === ",") continue;
    records.push(record);
    record = [];
  }
  return records;
}

function fieldAt(text: string, from: number): readonly [field: string, end: number] {
  const end = text[from] === '"' ? afterQuotes(text, from) : -1;
  if (end > 0 && nextMatch(SEPARATOR, text, end)) return [text.slice(from + 1, end - 1).replace(/""/g, '"'), end];
  const [bare = ""] = nextMatch(BARE, text, from) ?? [];
  return [bare, from + bare.length];
}
