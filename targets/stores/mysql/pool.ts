/**
 * Wraps MySQL in the part of the node-postgres API that the reference uses, so that its routes run unchanged.
 * Parameters are written `$1`, and `returning id` gives the id of the inserted row.
 */
import { EventEmitter } from "node:events";
import mysql from "mysql2/promise";
import type { Pool } from "pg";
import type { PoolOptions } from "../../reference/pool.ts";

interface Result {
  readonly rows: readonly object[];
  readonly rowCount: number;
}

/** `OpenTransaction` knows by this code that the database ended a transaction that was idle for a whole lease. */
const IDLE_IN_TRANSACTION = "25P03";
/** Only MariaDB has a time limit for idle transactions. */
const UNKNOWN_VARIABLE = "ER_UNKNOWN_SYSTEM_VARIABLE";

export function openMysqlPool({ databaseUrl, poolSize, leaseMs }: PoolOptions): Pool {
  const pool = mysql.createPool({
    uri: databaseUrl,
    connectionLimit: poolSize,
    supportBigNumbers: true,
    bigNumberStrings: true,
  });
  const settings = [
    // Under the default, REPEATABLE READ, a cleanup would also lock the gaps in which other requests insert.
    "set session transaction isolation level read committed",
    "set session innodb_lock_wait_timeout = 1",
    // A transaction that is idle for a whole lease belongs to a process that has stopped. It would keep its locks.
    `set session idle_transaction_timeout = ${Math.ceil(leaseMs / 1000)}`,
  ];
  pool.pool.on("connection", (connection) => {
    for (const setting of settings) {
      connection.query(setting, (error) => {
        if (error && error.code !== UNKNOWN_VARIABLE) connection.destroy();
      });
    }
  });
  const own = {
    query: (text: string, values?: readonly unknown[]) => run(pool, text, values),
    connect: async () => new Client(await pool.getConnection(), leaseMs),
    end: () => pool.end(),
  };
  return own as unknown as Pool;
}

class Client extends EventEmitter {
  readonly #connection: mysql.PoolConnection;
  readonly #leaseMs: number;
  readonly #startedAt = performance.now();
  readonly #onError = (error: Error): void => void this.emit("error", this.#explained(error));

  constructor(connection: mysql.PoolConnection, leaseMs: number) {
    super();
    this.#connection = connection;
    this.#leaseMs = leaseMs;
    connection.connection.on("error", this.#onError);
  }

  async query(text: string, values?: readonly unknown[]): Promise<Result> {
    try {
      return await run(this.#connection, text, values);
    } catch (error) {
      throw error instanceof Error ? this.#explained(error) : error;
    }
  }

  release(lost?: Error): void {
    this.#connection.connection.off("error", this.#onError);
    if (lost === undefined) this.#connection.release();
    else this.#connection.destroy();
  }

  /** MySQL closes the connection without an error code. */
  #explained(error: Error & { fatal?: boolean }): Error {
    const wasIdle = error.fatal === true && performance.now() - this.#startedAt >= this.#leaseMs;
    return wasIdle ? Object.assign(new Error(error.message, { cause: error }), { code: IDLE_IN_TRANSACTION }) : error;
  }
}

async function run(place: Pick<mysql.Pool, "query">, text: string, values: readonly unknown[] = []): Promise<Result> {
  const given: unknown[] = [];
  const sql = text.replace(/\s+returning id\s*$/, "").replaceAll(/\$(\d+)/g, (_, number: string) => {
    const value = values[Number(number) - 1];
    given.push(typeof value === "object" && value !== null ? JSON.stringify(value) : value);
    return "?";
  });
  const [result] = await place.query<mysql.RowDataPacket[] | mysql.ResultSetHeader>(sql, given);
  if (Array.isArray(result)) return { rows: result, rowCount: result.length };
  return { rows: result.insertId ? [{ id: String(result.insertId) }] : [], rowCount: result.affectedRows };
}
