/** What a database session is doing. It is used to show the progress of a slow start. */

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
