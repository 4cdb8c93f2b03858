/** The loader's session with PostgreSQL or MySQL. It loads only the driver that it needs. */
import type { PostgresSession } from "../postgres/session.ts";
import type { Dialect } from "./script.ts";

export interface Connection extends AsyncDisposable {
  /** Resolves to all values of the result. `rows` is the input of `copy … from stdin`. */
  run(sql: string, rows?: string): Promise<readonly unknown[]>;
}

/** The methods of the driver's connection that its types lack. */
interface CopyIn {
  sendCopyFromChunk(bytes: Buffer): void;
  endCopyFrom(): void;
}

export async function connect(url: string, dialect: Dialect): Promise<Connection> {
  if (dialect === "mysql") {
    const session = await (await import("../mysql/session.ts")).MysqlSession.open(url);
    // The driver adds IGNORE_SPACE, which forbids a table with the name of a function, such as `position`.
    await session.query("set session sql_mode = @@global.sql_mode");
    return {
      run: async (sql) => (await session.query(sql)).rows.flatMap(Object.values),
      [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
    };
  }
  const session = await (await import("../postgres/session.ts")).PostgresSession.open(url);
  return {
    run: async (text, rows) =>
      rows === undefined
        ? [await session.query({ text, rowMode: "array" })].flat().flatMap((result) => result.rows.flat())
        : copy(session, text, rows),
    [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
  };
}

function copy(session: PostgresSession, sql: string, rows: string): Promise<never[]> {
  return new Promise((resolve, reject) =>
    session.query({
      submit: () => session.connection.query(sql),
      handleCopyInResponse(connection: CopyIn) {
        connection.sendCopyFromChunk(Buffer.from(rows));
        connection.endCopyFrom();
      },
      handleCommandComplete: () => undefined,
      handleReadyForQuery: () => resolve([]),
      handleError: reject,
    }),
  );
}
