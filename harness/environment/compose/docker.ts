/** The Docker engine of a stack. testcontainers finds it, and every `docker` command is sent to the same engine. */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure, messageOf } from "../../core/fail.ts";
import type { Variables } from "../../model/run/controls.ts";
import { unlessAborted } from "../abort.ts";
import { lastLines, ownEnvironment, type Reaper } from "../process/reaper.ts";
import { type Engine, engine } from "../testcontainers.ts";

export interface Docker {
  readonly engine: Engine;
  /** The environment of `docker` commands. */
  readonly env: Variables;
}

/** What the commands of one environment share. */
export interface DockerContext extends Docker {
  readonly reaper: Reaper;
  /** The name of our compose project, and the value of the label on all its parts. */
  readonly project: string;
  /** A temporary folder that only this user can read. */
  readonly directory: string;
  readonly logs: string;
  readonly secrets: readonly string[];
  /** `start.prepareMs` */
  readonly limitMs: number;
  readonly signal: AbortSignal;
  readonly onStep: (step: string) => void;
}

/** These variables would add the developer's own files, profiles, or project name to our commands. */
const PROJECT_VARIABLE = /^COMPOSE_(FILE|PROFILES|PROJECT_NAME|ENV_FILES|REMOVE_ORPHANS)$/;

export async function findDocker(): Promise<Docker> {
  const found = await engine().catch((error: unknown) => {
    throw new Failure("not-ready", `start.compose: ${messageOf(error)}`, { cause: error });
  });
  const { socketPath, host, port } = found.modem;
  const own = Object.entries(ownEnvironment()).filter(
    ([name]) => !PROJECT_VARIABLE.test(name) && name !== "DOCKER_CONTEXT",
  );
  const address = host ? (process.env["DOCKER_HOST"] ?? `tcp://${host}:${port}`) : `unix://${socketPath}`;
  return { engine: found, env: { ...Object.fromEntries(own), DOCKER_HOST: address } };
}

/** Runs a command to its end. `what` is the subject of the error message, such as "the build". */
export async function runCommand(
  { reaper, env, directory, secrets, limitMs, signal }: DockerContext,
  what: string,
  [file = "", ...args]: readonly string[],
  log: string,
): Promise<void> {
  const process = await reaper.start({ file, args, env, directory, log, secrets, stopSignal: "SIGTERM" });
  const timer = new AbortController();
  const late = sleep(limitMs, null, { signal: timer.signal }).catch(() => null);
  const exit = await unlessAborted(signal, Promise.race([process.exited, late])).finally(() => timer.abort());
  if (exit?.code === 0) return;
  const how = exit === null ? `was not done within ${limitMs} ms (start.prepareMs)` : "failed";
  throw new Failure("not-ready", `start.compose: ${what} ${how}; its last lines:\n${await lastLines(log)}`);
}
