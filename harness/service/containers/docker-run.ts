/** A `docker run` command. The reaper removes its container at the end of the run. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { outputOf } from "../machine/program.ts";
import type { KeptProcess, Reaper } from "../process/reaper.ts";

export interface DockerRunOptions {
  /** The name of the server, as a part of the container's name. */
  readonly server: string;
  readonly env: Readonly<Record<string, string>>;
  /** The folder for the reaper's log of what it could not remove. */
  readonly logs: string;
}

/** `args` are the arguments of `docker run`: its options, the image, and the command. */
export async function dockerRun(
  reaper: Reaper,
  { server, env, logs }: DockerRunOptions,
  args: readonly string[],
): Promise<{ readonly file: string; readonly args: readonly string[] }> {
  const name = `idemproof-${server}-${randomUUID()}`;
  // Remove the container explicitly. `docker run` stops it on a normal stop signal, but not when it is killed.
  const remove = ["rm", "--force", "--volumes", name];
  const otherwise = `a container; run: docker ${remove.join(" ")}`;
  await reaper.runAtEnd({ file: "docker", args: remove, env, log: join(logs, "left-behind.log"), otherwise });
  return { file: "docker", args: ["run", "--rm", "--name", name, ...args] };
}

export async function hasImage(image: string): Promise<boolean> {
  return (await outputOf("docker", ["image", "inspect", image])) !== null;
}

/** Starts the command from `dockerRun`. Its output goes to a log named after the server. */
export async function startDockerRun(
  reaper: Reaper,
  options: DockerRunOptions & { readonly secrets: readonly string[] },
  args: readonly string[],
): Promise<KeptProcess> {
  const { server, env, logs, secrets } = options;
  const command = await dockerRun(reaper, options, args);
  const log = join(logs, `${server}.log`);
  return reaper.start({ ...command, env, directory: "/", log, secrets, stopSignal: "SIGTERM" });
}
