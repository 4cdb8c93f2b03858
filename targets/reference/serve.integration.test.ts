import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { freePort } from "../../harness/service/network/port.ts";
import { type KeptProcess, ownEnvironment, Reaper } from "../../harness/service/process/reaper.ts";
import { startOnFreePort } from "../../harness/service/start/start-on-free-port.ts";
import { Database } from "./testing/database.ts";
import { TestFailpoints } from "./testing/failpoints.ts";
import { Processor } from "./testing/processor.ts";
import { headersOf, orderNamed } from "./testing/service.ts";

/** A generous timeout for expected events, because the machine may be busy. */
const PATIENCE = { timeout: 30_000 };

let database: Database;
beforeAll(async () => {
  database = await Database.start();
});
afterAll(async () => {
  await database[Symbol.asyncDispose]();
});

interface Started {
  readonly url: string;
  readonly server: KeptProcess;
}

/** Starts the service as a process, and waits until it is ready. */
async function startServer(reaper: Reaper, settings: Readonly<Record<string, string>>): Promise<Started> {
  const directory = await reaper.makeDirectory("reference-test-");
  const { port, process: server } = await startOnFreePort({
    name: "the service",
    start: async (free) => {
      const env = {
        ...ownEnvironment(),
        PORT: String(free),
        DATABASE_URL: database.url,
        CALLERS: "alice-token=alice",
        LAB: "on",
        ...settings,
      };
      const started = await reaper.start({
        file: process.execPath,
        args: [join(import.meta.dirname, "server.js")],
        env,
        directory: "/",
        log: join(directory, "server.log"),
        secrets: [],
        stopSignal: "SIGTERM",
      });
      return { port: free, process: started };
    },
    check: async (started) => expect((await fetch(`http://127.0.0.1:${started.port}/health`)).status).toBe(200),
    readyMs: PATIENCE.timeout,
    signal: new AbortController().signal,
  });
  return { url: `http://127.0.0.1:${port}`, server };
}

test("after SIGTERM, the process finishes requests in flight and exits with 0", async () => {
  await using reaper = new Reaper();
  const { url, server } = await startServer(reaper, { HTTP2_PORT: String(await freePort()) });
  const key = randomUUID();
  const headers = { ...headersOf(key), "lab-work-ms": "1000" };
  const answered = fetch(`${url}/orders`, { method: "POST", headers, body: JSON.stringify(orderNamed(key)) });
  await vi.waitFor(async () => {
    const { rows } = await database.pool.query("select from idempotency_keys where key = $1", [key]);
    expect(rows).toHaveLength(1);
  }, PATIENCE);
  await server.signal("SIGTERM");
  const answer = await answered;
  expect(answer.status).toBe(201);
  expect(await answer.json()).toMatchObject({ reference: key });
  expect(await server.exited).toEqual({ code: 0, signal: null });
});

test("if a process is killed between its call and its record, another one finishes the charge without a second call", async () => {
  await using reaper = new Reaper();
  await using processor = await Processor.start();
  await using failpoints = await TestFailpoints.start();
  const settings = { PROCESSOR_URL: processor.url, FAILPOINTS_URL: failpoints.url, LEASE_MS: "1000" };
  const first = await startServer(reaper, { ...settings, REPLICA: "0" });
  const second = await startServer(reaper, { ...settings, REPLICA: "1" });
  const key = randomUUID();
  const headers = { ...headersOf(key), "lab-failpoints": "downstream-called" };
  const charge = { method: "POST", headers, body: JSON.stringify(orderNamed(key)) };
  failpoints.strike(key, "downstream-called", async () => {
    await first.server.signal("SIGKILL");
    await first.server.exited;
    return { do: "go" };
  });
  await expect(fetch(`${first.url}/charges`, charge)).rejects.toThrow();
  await vi.waitFor(async () => {
    expect((await fetch(`${second.url}/charges`, charge)).status).toBe(201);
  }, PATIENCE);
  expect(processor.chargesOf(key)).toHaveLength(1);
  expect(processor.callsFor(key)).toEqual(["charge", "query"]);
});
