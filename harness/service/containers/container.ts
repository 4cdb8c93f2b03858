/**
 * Starts a server in a dedicated container.
 *
 * A helper process starts the container and forwards its log, so that an interrupted run does not wait for a download.
 * The reaper removes every container with the run's label, even if Idemproof is killed. Ryuk, the cleanup container of
 * testcontainers, is off because it needs another image and waits ten seconds. `TESTCONTAINERS_RYUK_DISABLED=false`
 * turns it on.
 */
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Failure } from "../../core/fail.ts";
import { type KeptProcess, lastLines, ownEnvironment, type Reaper } from "../process/reaper.ts";
import type { ServerOptions } from "../server.ts";

/** The timeout for starting a container. Docker may first have to download an image of several hundred megabytes. */
const START_MS = 300_000;
const BETWEEN_LOOKS_MS = 25;

/** The label of every container that a run starts. Its value is unique to the run. */
export const LABEL = "idemproof.run";
/** The variable that tells the helper process what to start. An argument would expose the password to other users. */
export const REQUEST_VARIABLE = "IDEMPROOF_CONTAINER";

export interface ContainerServer {
  readonly image: string;
  /** The environment variable with which the user can override `image`. */
  readonly imageVariable: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  /** The port at which the server listens in the container. */
  readonly port: number;
  /** A shell command that succeeds in the container when the server is ready. */
  readonly readyCommand: string;
}

export interface ContainerRequest {
  readonly server: ContainerServer;
  readonly label: string;
  /** The folder in which the helper process writes `answer.json` and `engine-found`. */
  readonly directory: string;
}

export type ContainerResponse = { readonly host: string; readonly port: number } | { readonly reason: string };

export interface ContainerOptions extends ServerOptions {
  /** The command-line option that requested the container. Error messages mention it. */
  readonly option: string;
  /** The file for the container's log. */
  readonly log: string;
}

export interface StartedContainer {
  readonly host: string;
  readonly port: number;
  /** The helper process, which exits when the container exits. */
  readonly process: KeptProcess;
}

/** `logs` is the folder for the reaper's log of what it could not remove. */
export async function startContainer(
  reaper: Reaper,
  logs: string,
  server: ContainerServer,
  { option, log, secrets, signal }: ContainerOptions,
): Promise<StartedContainer> {
  const directory = await reaper.makeDirectory("idemproof-container-");
  const label = randomUUID();
  // Register the cleanup first, so that a run that is killed at any moment leaves no container behind.
  await reaper.runAtEnd({
    file: process.execPath,
    args: [fileURLToPath(new URL("./remove-containers-process.js", import.meta.url)), label, directory],
    env: environmentIn(directory),
    log: join(logs, "left-behind.log"),
    otherwise: `a container; run: docker rm -f -v $(docker ps -aq --filter label=${LABEL}=${label})`,
  });
  const order: ContainerRequest = { server, label, directory };
  const started = await reaper.start({
    file: process.execPath,
    args: [fileURLToPath(new URL("./container-process.js", import.meta.url))],
    env: { ...environmentIn(directory), [REQUEST_VARIABLE]: JSON.stringify(order) },
    directory: process.cwd(),
    log,
    secrets,
    stopSignal: "SIGTERM",
  });
  const response = await responseOf(started, directory, signal);
  if ("reason" in response) {
    throw new Failure("not-ready", `${option} container: ${response.reason}, or leave ${option} out`);
  }
  return { ...response, process: started };
}

function environmentIn(directory: string): Record<string, string> {
  const name = "TESTCONTAINERS_RYUK_DISABLED";
  // Set `TMPDIR`, because testcontainers leaves a lock file there.
  return { ...ownEnvironment(), [name]: process.env[name] ?? "true", TMPDIR: directory };
}

async function responseOf(started: KeptProcess, directory: string, signal: AbortSignal): Promise<ContainerResponse> {
  const end = performance.now() + START_MS;
  for (;;) {
    // Check for an exit before reading the file. Otherwise the process could respond and exit between the two checks.
    const hasEnded = started.exit !== null;
    const text = await readFile(join(directory, "answer.json"), "utf8").catch(() => "");
    if (text !== "") return JSON.parse(text) as ContainerResponse;
    if (hasEnded) {
      return { reason: `it does not start; its last lines:\n${await lastLines(started.log)}\ncheck the image` };
    }
    if (performance.now() > end) {
      return { reason: `it was not ready within ${START_MS} ms: pull its image before the run` };
    }
    await sleep(BETWEEN_LOOKS_MS, undefined, { signal });
  }
}
