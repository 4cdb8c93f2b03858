/** Starts one process, from the reaper's main thread or from the thread of its sandbox. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable } from "node:stream";
import type { Exit, StartCommand } from "./reaper-messages.ts";

export interface Launched {
  readonly pid: number;
  readonly outputs: readonly Readable[];
  readonly exited: Promise<Exit>;
}

export async function launch(command: StartCommand): Promise<Launched> {
  const child = spawn(command.file, command.args, {
    cwd: command.directory,
    env: command.env,
    stdio: ["ignore", "pipe", "pipe"],
    // Start a new process group, so that signals also reach the children of a shell.
    detached: true,
    ...command.owner,
  });
  const exited = new Promise<Exit>((resolve) => child.once("exit", (code, signal) => resolve({ code, signal })));
  await once(child, "spawn");
  if (child.pid === undefined) throw new Error(`${command.file} did not start`);
  return { pid: child.pid, outputs: [child.stdout, child.stderr], exited };
}
