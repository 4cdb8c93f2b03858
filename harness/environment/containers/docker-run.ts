/** A `docker run` command. The reaper removes its container at the end of the run. */
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { outputOf } from "../machine/program.ts";
import type { KeptProcess, Reaper } from "../process/reaper.ts";

export interface DockerRunOptions {
  /** The name of the server, as a part of the container's name. */
  readonly server: string;
  readonly env: Readonly<Record<string, string>>;
  /** The folder in which the reaper says what it could not remove. */
  readonly logs: string;
}

/** `args` are the arguments of `docker run`: its options, the image, and the command. */
export async function dockerRun(
  reaper: Reaper,
  { server, env, logs }: DockerRunOptions,
  args: readonly string[],
): Promise<{ readonly file: string; readonly args: readonly string[] }> {
  const name = `idemproof-${server}-${randomUUID()}`;
  // `docker run` ends its container when it is asked to end. When it is killed, the container continues.
  const remove = ["rm", "--force", "--volumes", name];
  const otherwise = `a container; run: docker ${remove.join(" ")}`;
  await reaper.runAtEnd({ file: "docker", args: remove, env, log: join(logs, "left-behind.log"), otherwise });
  return { file: "docker", args: ["run", "--rm", "--name", name, ...args] };
}

export async function hasImage(image: string): Promise<boolean> {
  return (await outputOf("docker", ["image", "inspect", image])) !== null;
}

/** Runs that command. Its output goes to the log with the name of the server. */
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
