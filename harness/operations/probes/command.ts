/**
 * Reads effect rows by running a shell command from the target file. Used for databases that Idemproof does not
 * support.
 */
import { isMap, parseJson } from "../../core/json.ts";
import { filledIn } from "../../core/placeholder.ts";
import { excerpt } from "../../model/target/operation.ts";
import { GROUND_TRUTH_ROWS_MAX, type Reading, tooManyRows } from "../../service/stores/reading.ts";
import { outputOf } from "./command-output.ts";
import { csvRecords } from "./csv.ts";

/** One extra line for the column names, and one to detect too many rows. */
const LINES_MAX = GROUND_TRUTH_ROWS_MAX + 2;

export interface CommandPlace {
  /** The folder of the target file. */
  readonly directory: string;
  /** The values of the command's placeholders, such as `${postgres}`. */
  readonly names: Readonly<Record<string, string>>;
}

export async function readCommand(
  command: string,
  { directory, names }: CommandPlace,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<Reading> {
  const reading = rowsIn(await outputOf(filledIn(command, names), directory, signal, timeoutMs));
  if (reading.rows.length > GROUND_TRUTH_ROWS_MAX) throw tooManyRows();
  return reading;
}

/** Parses rows from a JSON array of objects, from JSON Lines, or from CSV with a header line. */
export function rowsIn(text: string): Reading {
  const trimmed = text.trim();
  if (trimmed.startsWith("[") || trimmed.startsWith("{")) return jsonRows(trimmed);
  const [columns = [], ...records] = csvRecords(trimmed, LINES_MAX);
  const rows = records.map((fields) => Object.fromEntries(columns.map((name, index) => [name, fields[index] ?? ""])));
  return { columns, rows };
}

function jsonRows(text: string): Reading {
  const whole = parseJson(text);
  const found = Array.isArray(whole) ? whole : text.split("\n", LINES_MAX).map((line) => parseJson(line));
  if (!found.every(isMap)) {
    throw new Error(
      `the command printed ${excerpt(text)}, expected JSON objects, or CSV with the names of its columns`,
    );
  }
  // Assume the expected columns, because empty JSON names none.
  const columns = found.length === 0 ? ["operation", "key", "state"] : Object.keys(found[0] ?? {});
  return { columns, rows: found };
}
