/** The result of one source, such as the `effects` query. `columns` is set even if there are no rows. */
import { Failure } from "../../core/fail.ts";

export interface Reading {
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** Set if the result may be incomplete. The text gives the reason. */
  readonly partial?: string;
}

/** Runs all queries read-only on one database snapshot. Throws `QueryFailed` if a query fails. */
export type QueryReader = (
  url: string,
  queries: readonly string[],
  signal: AbortSignal,
  timeoutMs: number,
) => Promise<readonly Reading[]>;

export type Row = Readonly<Record<string, unknown>>;

/** The size limits for a query result. A larger result is an error, so that it cannot fill the memory. */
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
