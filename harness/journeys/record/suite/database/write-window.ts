/** Tells the writes of one request from those of tests that run in parallel on the same database. */

/** The table after a verb that writes, with or without its schema and quotes. */
const WRITTEN_TABLE =
  /\b(?:insert\s+into|update|delete\s+from|merge\s+into)\s+(?:only\s+)?((?:"[^"]+"|[\w$]+)(?:\.(?:"[^"]+"|[\w$]+))?)/gi;

export interface SessionName {
  /** The `application_name` of the connection. The hooks set it, but some drivers do not send it. */
  readonly process: string;
  readonly database: string;
}

/** What happened on the server while one request of a test was open. */
export interface WriteWindow {
  readonly process: string;
  /** A statement that may belong to the request has changed rows. */
  hasWritten: boolean;
  /** Another request was open too, and its statements may have been counted for this one. */
  hasOverlap: boolean;
  /** The tables that the writing statements of the request name, in lower case and without quotes. */
  readonly tables: Set<string>;
  /** The databases to which other test processes have sent statements. */
  readonly usedByOthers: Set<string>;
  close(): void;
}

export class WriteWindows {
  readonly #open = new Set<WriteWindow>();
  readonly #processes = new Set<string>();

  open(process: string): WriteWindow {
    const close = (): void => void this.#open.delete(window);
    const window: WriteWindow = {
      process,
      hasWritten: false,
      hasOverlap: false,
      tables: new Set(),
      usedByOthers: new Set(),
      close,
    };
    for (const other of this.#open) if (other.process === process) [other.hasOverlap, window.hasOverlap] = [true, true];
    this.#open.add(window);
    this.#processes.add(process);
    return window;
  }

  /** The server has completed this statement. */
  note(session: SessionName, sql: string, hasChangedRows: boolean): void {
    for (const window of this.#open) {
      if (isNamedByHook(session) && session.process !== window.process) {
        window.usedByOthers.add(session.database);
        continue;
      }
      window.hasOverlap ||= !isNamedByHook(session) && this.#processes.size > 1;
      window.hasWritten ||= hasChangedRows;
      for (const [, table = ""] of sql.matchAll(WRITTEN_TABLE))
        window.tables.add(table.replaceAll('"', "").toLowerCase());
    }
  }
}

export function isNamedByHook({ process }: SessionName): boolean {
  return process.startsWith("idemproof-");
}
