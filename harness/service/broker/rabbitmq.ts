/**
 * Provides RabbitMQ for services that need it: an existing broker at a given URL, an installed program, or a container.
 */
import { existsSync } from "node:fs";
import { readdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { Failure } from "../../core/fail.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { hasImage, startDockerRun } from "../containers/docker-run.ts";
import { givenUrl } from "../databases/given-server.ts";
import { checkListening, freePort } from "../network/port.ts";
import { endInWords } from "../process/exit-in-words.ts";
import { type KeptProcess, ownEnvironment, type Reaper } from "../process/reaper.ts";
import type { RunningServer, ServerOptions } from "../server.ts";
import { startOnFreePort } from "../start/start-on-free-port.ts";
import { definitionsOf } from "./definitions.ts";
import { FAST_START } from "./erlang-start.ts";

/** RabbitMQ needs several seconds of CPU time to start, which can take much longer on a busy machine. */
const READY_MS = 90_000;
const IMAGE = "rabbitmq:4-alpine";
export const VARIABLE = "IDEMPROOF_AMQP_URL";

/** Whether the target consumes from an existing broker that the user provides. */
export function usesGivenBroker({ deliveries = {} }: TargetFile): boolean {
  return Boolean(process.env[VARIABLE]) && Object.values(deliveries).some(({ queue }) => queue !== undefined);
}

export interface RabbitmqOptions extends ServerOptions {
  /** Each virtual host has its own queues. */
  readonly virtualHosts: readonly string[];
}

export interface RunningRabbitmq extends RunningServer {
  /** True for an existing broker that the user provides. Idemproof cannot create virtual hosts there. */
  readonly isGiven: boolean;
}

/** `logs` is the folder for the broker's log. The URL names no user, and clients then log in as `guest`. */
export async function startRabbitmq(reaper: Reaper, logs: string, options: RabbitmqOptions): Promise<RunningRabbitmq> {
  const given = await givenUrl({ variable: VARIABLE, title: "RabbitMQ", protocols: ["amqp"], port: 5672 });
  if (given !== null) return { url: given, isGiven: true, ended: () => null };
  const run = await starter(reaper, logs, options);
  const { port, process } = await startOnFreePort({
    name: "RabbitMQ",
    start: async (port) => ({ port, process: await run(port) }),
    check: ({ port }) => checkListening(port),
    readyMs: READY_MS,
    signal: options.signal,
  });
  return { url: `amqp://127.0.0.1:${port}`, isGiven: false, ended: () => endInWords("RabbitMQ", process) };
}

type Run = (port: number) => Promise<KeptProcess>;

async function starter(reaper: Reaper, logs: string, options: RabbitmqOptions): Promise<Run> {
  const program = await findProgram();
  if (program !== null) return installed(reaper, program, logs, options);
  if (await hasImage(IMAGE)) return container(reaper, logs, options);
  throw new Failure(
    "unavailable",
    `the service needs RabbitMQ, and none was found: give its URL in ${VARIABLE}, put rabbitmq-server on PATH (Debian: apt-get install rabbitmq-server), or pull the image ${IMAGE} for a running Docker engine`,
  );
}

/** Debian's wrapper runs the broker only as its own system user. The real program in this folder runs as any user. */
const DEBIAN = "/usr/lib/rabbitmq/lib";

async function findProgram(): Promise<string | null> {
  const folders = (process.env["PATH"] ?? "").split(delimiter).filter((folder) => folder !== "");
  // Also search `sbin`, where Debian installs the command. That folder is not on the PATH of ordinary users.
  const places = folders.flatMap((folder) => [folder, join(dirname(folder), "sbin")]);
  const found = places.map((folder) => join(folder, "rabbitmq-server")).find((file) => existsSync(file));
  if (found === undefined) return null;
  const versions = await readdir(DEBIAN).catch(() => []);
  const [version] = found === "/usr/sbin/rabbitmq-server" ? versions : [];
  return version === undefined ? found : join(DEBIAN, version, "sbin", "rabbitmq-server");
}

async function installed(
  reaper: Reaper,
  program: string,
  logs: string,
  { secrets, virtualHosts }: RabbitmqOptions,
): Promise<Run> {
  const directory = await reaper.makeDirectory("idemproof-rabbitmq-");
  const file = (name: string): string => join(directory, name);
  await writeFile(file("definitions.json"), definitionsOf(virtualHosts));
  await writeFile(file("rabbitmq.conf"), `load_definitions = ${file("definitions.json")}\n`);
  await writeFile(file("plugins"), "[].");
  const namesPort = String(await freePort());
  const env = {
    ...ownEnvironment(),
    ...FAST_START,
    HOME: directory,
    ERL_EPMD_ADDRESS: "127.0.0.1",
    ERL_EPMD_PORT: namesPort,
    RABBITMQ_NODENAME: "idemproof@localhost",
    RABBITMQ_NODE_IP_ADDRESS: "127.0.0.1",
    RABBITMQ_MNESIA_BASE: file("data"),
    RABBITMQ_LOG_BASE: directory,
    RABBITMQ_LOGS: "-",
    RABBITMQ_ENABLED_PLUGINS_FILE: file("plugins"),
    RABBITMQ_CONFIG_FILE: file("rabbitmq"),
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: "-kernel inet_dist_use_interface {127,0,0,1}",
  };
  const common = { directory, secrets, stopSignal: "SIGKILL" } as const;
  // Start `epmd` through the reaper. If Erlang started it, it would keep running after the run.
  await reaper.start({ ...common, file: "epmd", args: [], env, log: join(logs, "epmd.log") });
  return async (port) => {
    const ports = { RABBITMQ_NODE_PORT: String(port), RABBITMQ_DIST_PORT: String(await freePort()) };
    return reaper.start({
      ...common,
      file: program,
      args: [],
      env: { ...env, ...ports },
      log: join(logs, "rabbitmq.log"),
    });
  };
}

function container(reaper: Reaper, logs: string, { secrets, virtualHosts }: RabbitmqOptions): Run {
  const env = { ...ownEnvironment(), DEFINITIONS: definitionsOf(virtualHosts) };
  const prepared = [
    'echo "$DEFINITIONS" > /tmp/definitions.json',
    "echo 'load_definitions = /tmp/definitions.json' > /etc/rabbitmq/conf.d/90-idemproof.conf",
    "exec docker-entrypoint.sh rabbitmq-server",
  ].join(" && ");
  return async (port) => {
    const args = ["--publish", `127.0.0.1:${port}:5672`, "--env", "DEFINITIONS", IMAGE, "sh", "-c", prepared];
    return startDockerRun(reaper, { server: "rabbitmq", env, logs, secrets }, args);
  };
}
