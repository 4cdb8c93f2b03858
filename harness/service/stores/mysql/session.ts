/** A session with a MySQL or MariaDB server. Only this file opens one. */
import { type Connection, createConnection, type FieldPacket } from "mysql2";
import { Failure, messageOf } from "../../../core/fail.ts";
import { withTimeLimit } from "../../../http/burst/time-limit.ts";
import type { Reading, Row } from "../reading.ts";

const CONNECT_MS = 5_000;
/** The timeout for ending a session, because a hung server never confirms the end. */
const END_MS = 1_000;
/** Keeps a batch far below `max_allowed_packet`. A longer statement is sent alone. */
const BATCH_CHARACTERS = 100_000;

/** With these options, the driver returns times and JSON as the server's own text. */
export const EXACT_VALUES = { dateStrings: true, jsonStrings: true, timezone: "Z" };

export interface MysqlSessionOptions {
  /** Whether to use `EXACT_VALUES`. */
  readonly isExact?: boolean;
  /** Whether the session may use `batch`. Never set this for a session that runs SQL of the user. */
  readonly isBatching?: boolean;
  readonly connectMs?: number;
  /** The timeout for each statement. Default: none. */
  readonly statementMs?: number;
  /** Ends the session at once when aborted. */
  readonly signal?: AbortSignal;
}

/** Called after each row. It throws if the result is too large. */
type Check = (row: Row, rows: number) => void;

/** `await using session = await MysqlSession.open(url)` ends the session whatever happens. */
export class MysqlSession implements AsyncDisposable {
  readonly #connection: Connection;
  readonly #options: MysqlSessionOptions;
  readonly #cut = (): void => {
    this.#options.signal?.removeEventListener("abort", this.#cut);
    this.#connection.destroy();
  };

  private constructor(url: string, options: MysqlSessionOptions) {
    this.#options = options;
    this.#connection = createConnection({
      uri: url,
      connectTimeout: options.connectMs ?? CONNECT_MS,
      // Return numbers above 2^53 as strings, so that they stay exact.
      supportBigNumbers: true,
      ...(options.isBatching && { multipleStatements: true }),
      ...(options.isExact && EXACT_VALUES),
    });
    // Ignore the event, because queries report a broken connection.
    this.#connection.on("error", () => undefined);
  }

  /** Connects to the server. On failure, throws a `Failure` with the host and port, but not the password. */
  static async open(url: string, options: MysqlSessionOptions = {}): Promise<MysqlSession> {
    const { signal } = options;
    signal?.throwIfAborted();
    const session = new MysqlSession(url, options);
    signal?.addEventListener("abort", session.#cut, { once: true });
    try {
      await new Promise<void>((resolve, reject) =>
        session.#connection.connect((error) => (error ? reject(error) : resolve())),
      );
      return session;
    } catch (error) {
      session.#cut();
      signal?.throwIfAborted();
      throw new Failure("not-ready", `could not connect to MySQL at ${mysqlPlaceOf(url)} (${messageOf(error)})`, {
        cause: error,
      });
    }
  }

  /** Rejects when the server refuses the statement, and when it takes too long. */
  async query(sql: string, check: Check = () => undefined): Promise<Reading> {
    const results = await this.#send(sql, check);
    return { columns: results.at(-1)?.columns ?? [], rows: results.flatMap(({ rows }) => rows) };
  }

  /** Runs the statements in as few round trips as their size allows, and returns the rows of each. An error ends the batch. */
  async batch(statements: readonly string[]): Promise<readonly (readonly Row[])[]> {
    const texts: string[] = [];
    for (const sql of statements)
      texts.push((texts.at(-1)?.length ?? Infinity) + sql.length < BATCH_CHARACTERS ? `${texts.pop()};${sql}` : sql);
    const results: Reading[] = [];
    for (const text of texts) results.push(...(await this.#send(text, () => undefined)));
    return results.map(({ rows }) => rows);
  }

  async #send(sql: string, check: Check): Promise<readonly Reading[]> {
    const { statementMs, signal } = this.#options;
    let lost = (_: Error): void => undefined;
    const abort = (): void => lost(signal?.reason);
    try {
      return await new Promise((resolve, reject) => {
        // Listen for connection errors too, because `mysql2` does not report a lost connection to the query.
        lost = reject;
        this.#connection.on("error", lost);
        signal?.addEventListener("abort", abort, { once: true });
        const results: Reading[] = [];
        let rows: Row[] = [];
        this.#connection
          .query({ sql, ...(statementMs === undefined ? {} : { timeout: statementMs }) })
          .on("error", reject)
          .on("fields", (fields: FieldPacket[] | undefined) => {
            rows = [];
            results.push({ columns: (fields ?? []).map(({ name }) => name), rows });
          })
          .on("result", (row) => {
            rows.push(row as Row);
            try {
              check(row as Row, rows.length);
            } catch (error) {
              this.#cut();
              reject(error);
            }
          })
          .on("end", () => resolve(results));
      });
    } finally {
      this.#connection.off("error", lost);
      signal?.removeEventListener("abort", abort);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await withTimeLimit(new Promise((resolve) => this.#connection.end(resolve)), END_MS);
    this.#cut();
  }
}

/** Returns only the host and port, because the rest of the URL may be secret. */
export function mysqlPlaceOf(url: string): string {
  const { hostname, port } = new URL(url);
  return `${hostname}:${port || "3306"}`;
}
