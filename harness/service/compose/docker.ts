/** The Docker engine of a stack. testcontainers finds it, and every `docker` command is sent to the same engine. */
import { basename, dirname } from "node:path";
import { Failure, messageOf } from "../../core/fail.ts";
import { withTimeLimit } from "../../http/burst/time-limit.ts";
import type { Variables } from "../../model/run/controls.ts";
import { redacted } from "../../model/target/secrets.ts";
import { unlessAborted } from "../abort.ts";
import { type Engine, engine, testcontainers } from "../containers/testcontainers.ts";
import { lastLines, ownEnvironment, type Reaper } from "../process/reaper.ts";

export interface Docker {
  readonly engine: Engine;
  /** The environment of `docker` commands. */
  readonly env: Variables;
}

/** The settings that all Docker commands of one test environment share. */
export interface DockerContext extends Docker {
  readonly reaper: Reaper;
  /** The name of our compose project, and the value of the label on all its parts. */
  readonly project: string;
  /** A temporary folder that only this user can read. */
  readonly directory: string;
  readonly logs: string;
  readonly secrets: readonly string[];
  /** The timeout of a command, from `start.prepareMs` in the target file. */
  readonly limitMs: number;
  readonly signal: AbortSignal;
  readonly onStep: (step: string) => void;
}

/**
 * Matches the variables to remove, because they would add the developer's files, profiles, or project name to our
 * commands.
 */
const PROJECT_VARIABLE = /^COMPOSE_(FILE|PROFILES|PROJECT_NAME|ENV_FILES|REMOVE_ORPHANS)$/;

export async function findDocker(): Promise<Docker> {
  const found = await engine().catch((error: unknown) => {
    throw new Failure("not-ready", `start.compose: ${messageOf(error)}`, { cause: error });
  });
  const { socketPath, host, port } = found.modem;
  const own = Object.entries(ownEnvironment()).filter(
    ([name]) => !PROJECT_VARIABLE.test(name) && name !== "DOCKER_CONTEXT",
  );
  const address = host ? process.env["DOCKER_HOST"] || `tcp://${host}:${port}` : `unix://${socketPath}`;
  return { engine: found, env: { ...Object.fromEntries(own), DOCKER_HOST: address } };
}

/** Creates the network, the volumes, and the containers of a compose file, and starts no container. */
export async function createStack({ env, project, secrets, signal }: DockerContext, file: string): Promise<void> {
  const { DockerComposeEnvironment } = await testcontainers();
  signal.throwIfAborted();
  const created = new DockerComposeEnvironment(dirname(file), basename(file))
    .withProjectName(project)
    .withEnvironment({ ...env, DOCKER_CONTEXT: "" })
    // The reaper removes the stack. Ryuk, the cleanup container of testcontainers, would need an extra image.
    .withAutoCleanup(false)
    .withClientOptions({ commandOptions: ["--no-start"] })
    .up()
    .catch((error: unknown) => {
      const reason = redacted(messageOf(error), secrets).trim().split("\n").at(-1);
      throw new Failure("not-ready", `start.compose: cannot create the containers: ${reason}`);
    });
  await unlessAborted(signal, created);
}

/** Runs a command to its end. `what` is the subject of the error message, such as "the build". */
export async function runCommand(
  { reaper, env, directory, secrets, limitMs, signal }: DockerContext,
  what: string,
  [file = "", ...args]: readonly string[],
  log: string,
): Promise<void> {
  const process = await reaper.start({ file, args, env, directory, log, secrets, stopSignal: "SIGTERM" });
  const exit = await withTimeLimit(unlessAborted(signal, process.exited), limitMs);
  if (exit?.code === 0) return;
  const how = exit === null ? `was not done within ${limitMs} ms (start.prepareMs)` : "failed";
  throw new Failure("not-ready", `start.compose: ${what} ${how}; its last lines:\n${await lastLines(log)}`);
}
