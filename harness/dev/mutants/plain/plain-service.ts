/**
 * Starts a mutant with a real PostgreSQL and a fake provider that deduplicates calls by idempotency key. It uses none
 * of Idemproof's proxies, mocks, or judges.
 */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import pg from "pg";
import { freePort } from "../../../service/network/port.ts";
import type { Reaper } from "../../../service/process/reaper.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import { until } from "../../../service/until.ts";
import type { Mutant } from "../mutant.ts";

export interface Provider {
  /**
   * Maps each idempotency key to the path of its successful call. Calls without a key are omitted, because they may be
   * lost or repeated.
   */
  readonly effects: Map<string, string>;
  /** If true, the next call gets a 503 and has no effect. */
  fails: boolean;
}

export interface PlainService extends AsyncDisposable {
  readonly url: string;
  readonly database: pg.Client;
  readonly provider: Provider;
}

const START_MS = 60_000;

export async function startPlainly({ service }: Mutant, directory: string, reaper: Reaper): Promise<PlainService> {
  const postgres = await startPostgres(reaper, await reaper.makeDirectory("idemproof-plain-"));
  const provider: Provider = { effects: new Map(), fails: false };
  const server = providerServer(provider).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  const providerUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const filled = (value: string): string =>
    value.replace(/\$\{dependency\.\w+\}/, providerUrl).replace("${postgres}", postgres.url);
  const variables = Object.fromEntries(Object.entries(service.env).map(([name, value]) => [name, filled(value)]));
  const PORT = String(await freePort());
  const env = { PATH: process.env["PATH"] ?? "", PORT, DATABASE_URL: postgres.url, ...variables };
  const [log, command] = [`${directory}.plain.txt`, `${service.migrate ?? "true"} && ${service.start}`];
  await reaper.start({ file: "sh", args: ["-c", command], env, directory, log, secrets: [], stopSignal: "SIGKILL" });
  const url = `http://127.0.0.1:${PORT}`;
  if (!(await until(() => fetch(`${url}/health`).then(Boolean, () => false), START_MS, 50)))
    throw new Error(`the service did not start: see ${log}`);
  const database = new pg.Client(postgres.url);
  await database.connect();
  const close = (): Promise<void> => {
    server.close();
    return database.end();
  };
  return { url, database, provider, [Symbol.asyncDispose]: close };
}

/** Returns the calls that took effect and the rows of the queries, as a text to compare. */
export async function effectsOf({ database, provider }: PlainService, queries: readonly string[]): Promise<string> {
  const tables = [[...provider.effects.values()]];
  for (const text of queries) tables.push((await database.query({ text, rowMode: "array" })).rows.map(String));
  return JSON.stringify(tables.map((rows) => rows.sort()));
}

function providerServer(provider: Provider) {
  return createServer(async (request, response) => {
    await text(request);
    const key = request.headers["idempotency-key"];
    const status = provider.fails ? 503 : 200;
    provider.fails = false;
    if (status === 200 && key !== undefined) provider.effects.set(String(key), request.url ?? "");
    response
      .writeHead(status, { "content-type": "application/json" })
      .end(JSON.stringify(status === 200 ? { id: key } : {}));
  });
}
