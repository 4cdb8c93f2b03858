/** What a database session is doing. It is used to show the progress of a slow start. */
import type { QueryReader } from "../stores/reading.ts";

export interface SessionStatement {
  readonly text: string;
  /** An id that stays the same while this statement runs. Null if the statement has ended or waits for a lock. */
  readonly runningId: string | null;
}

/** Reads the current or last statement of every database session except the reader's own. */
export type StatementReader = (
  url: string,
  signal: AbortSignal,
  timeoutMs: number,
) => Promise<readonly SessionStatement[]>;

/** `sql` must return a row for each session, with the text as `query` and the `runningId` as `id`. */
export function statementReader(read: QueryReader, sql: string): StatementReader {
  return async (url, signal, timeoutMs) => {
    const [reading] = await read(url, [sql], signal, timeoutMs);
    return (reading?.rows ?? []).map(({ query, id }) => ({ text: String(query), runningId: id ? String(id) : null }));
  };
}
