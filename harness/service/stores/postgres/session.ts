/** A session with a PostgreSQL server. Only this file opens one. */
import { Socket } from "node:net";
import pg from "pg";
import { Failure, messageOf } from "../../../core/fail.ts";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { placeOf } from "../../network/address.ts";

export type { QueryResult, QueryResultRow } from "pg";
/** `DatabaseError` means that the server rejected a statement. Any other error means that the session is lost. */
export { DatabaseError } from "pg";

const CONNECT_MS = 5_000;
/** Extra time for the server to end a slow statement itself. After that, the client times out. */
const RESPONSE_MS = 500;
/** The timeout for ending a session, because a hung server never confirms the end. */
const END_MS = 1_000;

export interface SessionOptions {
  readonly connectMs?: number;
  /**
   * The client-side timeout for each statement. Default: none. The server keeps running the statement, unless
   * `statementLimit` is used too.
   */
  readonly statementMs?: number;
  /** The name of the session in `pg_stat_activity`. */
  readonly name?: string;
  /** Ends the session at once when aborted, also while it connects or waits for rows. */
  readonly signal?: AbortSignal;
  /** If true, the session does not keep the Node.js process alive. */
  readonly isBackground?: boolean;
}

/** `await using session = await PostgresSession.open(url)` ends the session whatever happens. */
export class PostgresSession extends pg.Client implements AsyncDisposable {
  readonly #socket: Socket;

  private constructor(url: string, options: SessionOptions, socket: Socket) {
    super(configurationOf(url, options, socket));
    this.#socket = socket;
    this.query = oneAtATime(this);
  }

  /** Connects to the server. On failure, throws a `Failure` with the host and port, but not the password. */
  static async open(url: string, options: SessionOptions = {}): Promise<PostgresSession> {
    const { signal } = options;
    signal?.throwIfAborted();
    const socket = new Socket();
    const session = new PostgresSession(url, options, socket);
    // Ignore the event, because the next query reports a broken connection.
    session.on("error", () => undefined);
    const cut = (): void => void socket.destroy();
    signal?.addEventListener("abort", cut, { once: true });
    session.once("end", () => signal?.removeEventListener("abort", cut));
    try {
      await session.connect();
      if (options.isBackground) socket.unref();
      return session;
    } catch (error) {
      await session[Symbol.asyncDispose]();
      signal?.throwIfAborted();
      throw new Failure("not-ready", `could not connect to PostgreSQL at ${placeOf(url)} (${messageOf(error)})`, {
        cause: error,
      });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const late = setTimeout(() => this.#socket.destroy(), END_MS);
    await this.end().catch(() => undefined);
    clearTimeout(late);
  }
}

/**
 * Returns SQL that sets the statement timeout for the current transaction. A session-wide setting would stay on a
 * pooler's connection, which the target gets next. Poolers also reject it as a startup parameter.
 */
export function statementLimit(ms: number): string {
  return `set local statement_timeout = ${Math.ceil(ms)}`;
}

/**
 * Makes a session run its queries one at a time, because the queue of the `pg` driver is deprecated. A query object
 * with a `submit` method, such as a cursor, returns no promise and so bypasses our queue. Its caller must make sure
 * that the session is idle.
 */
function oneAtATime(session: PostgresSession): pg.Client["query"] {
  const queue = new SerialQueue();
  return new Proxy(session.query, {
    apply(_target, _self, parameters) {
      const send = () => Reflect.apply(PostgresSession.prototype.query, session, parameters);
      return parameters[0]?.submit ? send() : queue.run(send);
    },
  });
}

function configurationOf(url: string, options: SessionOptions, socket: Socket): pg.ClientConfig {
  const { connectMs = CONNECT_MS, statementMs, name } = options;
  return {
    connectionString: url,
    stream: () => socket,
    connectionTimeoutMillis: connectMs,
    ...(name === undefined ? {} : { application_name: name }),
    ...(statementMs === undefined ? {} : { query_timeout: statementMs + RESPONSE_MS }),
  };
}
