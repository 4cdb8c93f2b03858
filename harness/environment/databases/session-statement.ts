/** What a session of a database is doing. A slow start shows its progress there. */

export interface SessionStatement {
  readonly text: string;
  /** The same as long as this statement runs. Null: it has ended, or waits for a lock. */
  readonly runningId: string | null;
}

/** Reads the current or last statement of each other session. */
export type StatementReader = (
  url: string,
  signal: AbortSignal,
  timeoutMs: number,
) => Promise<readonly SessionStatement[]>;
