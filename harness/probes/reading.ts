/** The rows of one source of the ground truth. The columns are known even without rows. */
import { Failure } from "../core/fail.ts";

export interface Reading {
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** Why rows may be missing. */
  readonly partial?: string;
}

/** Reads the results of all queries as of one moment, and writes nothing. Throws `QueryFailed` for a refused query. */
export type QueryReader = (
  url: string,
  queries: readonly string[],
  signal: AbortSignal,
  timeoutMs: number,
) => Promise<readonly Reading[]>;

/** The values may have any type. */
export type Row = Readonly<Record<string, unknown>>;

/** A query for too many rows is an error and does not fill the memory. */
export const GROUND_TRUTH_ROWS_MAX = 200_000;
export const GROUND_TRUTH_CHARACTERS_MAX = 64 * 1024 * 1024;

export function tooManyRows(): Failure {
  return new Failure(
    "not-ready",
    `found more than ${GROUND_TRUTH_ROWS_MAX} rows or ${GROUND_TRUTH_CHARACTERS_MAX} characters, expected a query that reads the last hours only`,
  );
}

export function checkSize(rows: number, characters: number): void {
  if (rows > GROUND_TRUTH_ROWS_MAX || characters > GROUND_TRUTH_CHARACTERS_MAX) throw tooManyRows();
}
