/**
 * The router and database helpers of studio-server.ts. SQL marks tables with `@@` and columns with `@`. The environment
 * variable `NAMES` selects other names for them, except for those listed in `OWN_NAMES`.
 */
import { createServer, type ServerResponse } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";
import { type Naming, renamer } from "./other-names.ts";

export interface Call {
  readonly id: string;
  /** The request's path and raw body as one string. Routes use it as the request fingerprint. */
  readonly sent: string;
  readonly key: string;
  readonly body: Readonly<Record<string, string | number>>;
  readonly response: ServerResponse;
}

export type Routes = Readonly<Record<string, (call: Call) => Promise<unknown>>>;
/** Resolves to the values of the first row. */
export type Query = (sql: string, ...values: readonly unknown[]) => Promise<readonly unknown[] | undefined>;

const { DATABASE_URL, NAMES = "own", OWN_NAMES = "", PORT } = process.env;
const names = renamer(NAMES as Naming, OWN_NAMES.split(","));
const pool = new pg.Pool({ connectionString: DATABASE_URL });
pool.on("error", console.error).on("connect", (client) => client.on("error", console.error));

function queryOn(db: pg.Pool | pg.PoolClient): Query {
  return async (sql, ...values) => {
    const renamed = sql.replace(/(@@?)(\w+)/g, (_, mark, name) => (mark === "@@" ? names.table : names.column)(name));
    return (await db.query({ text: renamed, values: [...values], rowMode: "array" })).rows?.[0];
  };
}

export const query = queryOn(pool);

export async function transaction<Value>(work: (query: Query) => Promise<Value>): Promise<Value> {
  const client = await pool.connect();
  try {
    await client.query("begin");
    const value = await work(queryOn(client));
    await client.query("commit");
    client.release();
    return value;
  } catch (error) {
    client.release(true);
    throw error;
  }
}

export function refusal(status: number): Error {
  return Object.assign(new Error("refused"), { status });
}

/** `before` runs for each request except the readiness check. */
export function serve(routes: Routes, before: () => Promise<unknown>): void {
  createServer(async (request, response) => {
    const reply = (status: number, value: unknown = {}) =>
      response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(value));
    if (request.url === "/health") return reply(200);
    try {
      await before();
      const sent = await text(request);
      const body = sent.startsWith("{") ? JSON.parse(sent) : Object.fromEntries(new URLSearchParams(sent));
      const id = /\d+/.exec(request.url ?? "")?.[0] ?? "";
      const handle = routes[`${request.method} ${request.url?.replace(/\d+/, ":id")}`];
      if (handle === undefined) throw refusal(404);
      const value = await handle({
        id,
        sent: `${request.url} ${sent}`,
        key: String(request.headers["idempotency-key"]),
        body,
        response,
      });
      return response.headersSent || reply(200, value);
    } catch (error) {
      return reply((error as { status?: number }).status ?? 500);
    }
  }).listen(Number(PORT), "127.0.0.1");
}
