/** Provides Redis to a target: an existing server given by URL, a program on PATH, or a container. */
import { join } from "node:path";
import { Failure } from "../../../core/fail.ts";
import { hasImage, startDockerRun } from "../../containers/docker-run.ts";
import { givenUrl } from "../../databases/given-server.ts";
import { outputOf } from "../../machine/program.ts";
import { checkListening } from "../../network/port.ts";
import { type KeptProcess, ownEnvironment, type Reaper } from "../../process/reaper.ts";
import { restartable } from "../../restartable.ts";
import type { RunningServer, ServerOptions } from "../../server.ts";
import { startOnFreePort } from "../../start/start-on-free-port.ts";
import { evictionOf } from "./faults.ts";
import { fallBehind } from "./replica.ts";
import { checkLoaded, redisSnapshots } from "./snapshots.ts";

const READY_MS = 10_000;
const IMAGE = "redis:7-alpine";
export const VARIABLE = "IDEMPROOF_REDIS_URL";
const PROGRAMS = ["redis-server", "valkey-server"] as const;
/** The first major Redis version that can change its port without a restart. */
const MOVES_FROM = 7;

/** `logs` is the folder for the server's log. */
export async function startRedis(reaper: Reaper, logs: string, options: ServerOptions): Promise<RunningServer> {
  const given = await givenUrl({ variable: VARIABLE, title: "Redis", protocols: ["redis", "rediss"], port: 6379 });
  if (given !== null) return { url: given, ended: () => null };
  const program = await installedServer();
  const start = (port: number, settings: readonly string[] = []): Promise<KeptProcess> =>
    program === null
      ? startContainer(reaper, port, logs, options)
      : reaper.start({
          file: program.file,
          args: [...settingsFor(port), "--bind", "127.0.0.1", ...settings],
          env: ownEnvironment(),
          directory: "/",
          log: join(logs, "redis.log"),
          secrets: options.secrets,
          stopSignal: "SIGTERM",
        });
  const folder = await reaper.makeDirectory("idemproof-redis-");
  const { port, process: started } = await startOnFreePort({
    name: "Redis",
    start: async (port) => ({ port, process: await start(port, ["--dir", folder]) }),
    check: ({ port }) => checkListening(port),
    readyMs: READY_MS,
    signal: options.signal,
  });
  const url = `redis://127.0.0.1:${port}`;
  const primary = restartable({
    name: "Redis",
    process: started,
    start: () => start(port),
    check: () => checkLoaded(url),
    readyMs: READY_MS,
    signal: options.signal,
  });
  const replica = { port, primary, start, readyMs: READY_MS, signal: options.signal };
  const reload = (): Promise<void> => primary.replaceBy(() => start(port, ["--dir", folder]));
  return {
    url,
    ...(program && { snapshots: redisSnapshots({ url, version: program.version, folder, reload }) }),
    ended: primary.ended,
    store: {
      restart: primary.restart,
      evict: evictionOf(url),
      ...(program?.canMove ? { fallBehind: () => fallBehind(replica) } : {}),
    },
  };
}

interface InstalledServer {
  readonly file: string;
  readonly version: string;
  /** Whether the server can change its port without a restart. */
  readonly canMove: boolean;
}

async function installedServer(): Promise<InstalledServer | null> {
  for (const file of PROGRAMS) {
    const version = await outputOf(file, ["--version"]);
    if (version !== null) return { file, version, canMove: Number(/\bv=(\d+)/.exec(version)?.[1]) >= MOVES_FROM };
  }
  return null;
}

/** The server's arguments. They turn persistence off, and let replication start without waiting for more replicas. */
function settingsFor(port: number): readonly string[] {
  const replication = ["--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0"];
  return ["--port", String(port), "--save", "", "--appendonly", "no", ...replication];
}

async function startContainer(
  reaper: Reaper,
  port: number,
  logs: string,
  { secrets }: ServerOptions,
): Promise<KeptProcess> {
  if (!(await hasImage(IMAGE))) {
    throw new Failure(
      "unavailable",
      `the service needs Redis, and none was found: give its URL in ${VARIABLE}, put redis-server or valkey-server on PATH (Debian: apt-get install redis-server), or pull the image ${IMAGE} for a running Docker engine`,
    );
  }
  const args = ["--publish", `127.0.0.1:${port}:${port}`, IMAGE, "redis-server", ...settingsFor(port)];
  return startDockerRun(reaper, { server: "redis", env: ownEnvironment(), logs, secrets }, args);
}
