/** A library's server, started as its target file says, and connected directly to a PostgreSQL and a Redis of its own. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../../../service/network/port.ts";
import { type KeptProcess, lastLines, ownEnvironment, type Reaper } from "../../../service/process/reaper.ts";
import { startPostgres } from "../../../service/stores/postgres/postgres.ts";
import type { Library } from "../library.ts";

export interface Service {
  readonly library: Library;
  /** One URL for each replica. */
  readonly urls: readonly string[];
  readonly databaseUrl: string;
  readonly redisUrl: string;
  /** Sends a signal to the first replica. After SIGKILL, waits until the process has exited. */
  signal(name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): Promise<void>;
  /** Starts each replica that is not running, and waits until all are ready. */
  revive(): Promise<void>;
}

const READY_MS = 60_000;
const POLL_MS = 50;

export async function startService(library: Library, reaper: Reaper): Promise<Service> {
  const { start } = library.target.file;
  if (start === undefined) throw new Error(`${library.id} has no \`start\``);
  const scratch = await reaper.makeDirectory("idemproof-library-");
  const log = join(scratch, "service.log");
  const shell = (command: string, directory: string, env = {}): Promise<KeptProcess> =>
    reaper.start({
      file: "sh",
      args: ["-c", command],
      env: { ...ownEnvironment(), ...env },
      directory,
      log,
      secrets: [],
      stopSignal: "SIGKILL",
    });
  await (await shell(start.install ?? "true", library.target.directory)).exited;
  const databaseUrl = (await startPostgres(reaper, scratch)).url.replace(/\?.*/, "");
  const redisPort = await freePort();
  const redisUrl = `redis://127.0.0.1:${redisPort}`;
  await shell(`exec redis-server --bind 127.0.0.1 --port ${redisPort} --save ''`, scratch);

  const ports = await Promise.all(Array.from({ length: start.replicas }, () => freePort()));
  const replicas = new Map<number, KeptProcess>();
  const envAt = (port: number): Record<string, string> => {
    const values: Record<string, string> = { port: String(port), postgres: databaseUrl, redis: redisUrl };
    const filled = (text: unknown): string => String(text).replace(/\$\{(\w+)\}/g, (_, name) => values[name] ?? "");
    return Object.fromEntries(Object.entries(start.env ?? {}).map(([name, text]) => [name, filled(text)]));
  };
  const revive = async (): Promise<void> => {
    for (const port of ports.filter((one) => replicas.get(one)?.exit !== null)) {
      replicas.set(port, await shell(String(start.command), library.target.directory, envAt(port)));
      await untilReady(port, log);
    }
  };
  const signal: Service["signal"] = async (name) => {
    const [first] = replicas.values();
    await first?.signal(name);
    if (name === "SIGKILL") await first?.exited;
  };
  await revive();
  return { library, urls: ports.map((port) => `http://127.0.0.1:${port}`), databaseUrl, redisUrl, signal, revive };
}

async function untilReady(port: number, log: string): Promise<void> {
  for (const end = Date.now() + READY_MS; Date.now() < end; await sleep(POLL_MS)) {
    const response = await fetch(`http://127.0.0.1:${port}/health`).catch(() => null);
    if (response?.ok) return;
  }
  throw new Error(`a replica was not ready after ${READY_MS} ms; its last lines:\n${await lastLines(log)}`);
}
