/** The servers of the load benchmark: a trivial server, and the reference service with a real PostgreSQL. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { Failure } from "../../core/fail.ts";
import type { Target } from "../../model/target/target.ts";
import { Reaper } from "../../service/process/reaper.ts";
import { startReplicas } from "../../service/replicas/replicas.ts";
import { startPostgres } from "../../service/stores/postgres/postgres.ts";
import { parseTarget, readTarget } from "../../target-file/target-file.ts";

export interface LoadServer extends AsyncDisposable {
  readonly name: string;
  readonly url: URL;
  readonly pid: number;
  readonly target: Target;
  /** The URL of the server's PostgreSQL database, if any. */
  readonly database?: string;
}

export async function startTrivialServer(): Promise<LoadServer> {
  const child = fork(fileURLToPath(new URL("./trivial-server-process.js", import.meta.url)));
  const exited = once(child, "exit");
  const [port] = (await once(child, "message")) as [number];
  const url = new URL(`http://127.0.0.1:${port}`);
  const body = { amount: 1999, currency: "usd", item: "book", reference: "${operation}" };
  const file = {
    name: "trivial",
    urls: [url.href],
    callers: { alice: { headers: { authorization: "Bearer alice-token" } } },
    operations: { "create-order": { request: { method: "POST", path: "/orders", body }, success: [201], outcome: [] } },
  };
  return {
    name: "trivial server",
    url,
    pid: child.pid ?? 0,
    target: parseTarget(file, ".", (complaints) => new Failure("usage", JSON.stringify(complaints))),
    async [Symbol.asyncDispose]() {
      child.disconnect();
      await exited;
    },
  };
}

/** The reference service runs as in production: without test hooks, and without the extra work that provokes races. */
const REFERENCE_ENV = { PORT: "${port}", DATABASE_URL: "${postgres}", CALLERS: "alice-token=alice,bob-token=bob" };

export async function startReference(logs: string): Promise<LoadServer> {
  const { file, contract, directory } = await readTarget(
    fileURLToPath(new URL("../../../../targets/reference", import.meta.url)),
  );
  const { start } = file;
  if (start === undefined) throw new Error("the target file of the reference has no start");
  const reaper = new Reaper();
  try {
    const shared = { secrets: [], signal: new AbortController().signal };
    const postgres = await startPostgres(reaper, logs, { ...shared, showsChanges: true });
    const [replica] = await startReplicas(reaper, {
      ...shared,
      start: { ...start, env: REFERENCE_ENV, beside: {}, replicas: 1 },
      directory,
      logs,
      hasHttp2: false,
      onStep: () => undefined,
      names: { postgres: postgres.url },
    });
    if (replica === undefined) throw new Error("one replica was started");
    // The service is already running, so its target file needs only the URL.
    const { start: _, http2: __, effects: ___, records: ____, ...running } = file;
    return {
      name: "reference",
      url: replica.url,
      pid: replica.process.pid,
      database: postgres.url,
      target: { file: { ...running, urls: [replica.url.href] }, contract, directory },
      [Symbol.asyncDispose]: () => reaper[Symbol.asyncDispose](),
    };
  } catch (error) {
    await reaper[Symbol.asyncDispose]();
    throw error;
  }
}
