/**
 * The reaper's worker thread that spawns the service's processes. A seccomp filter applies to one thread and its child
 * processes. So they need no wrapper program, and the unfiltered main thread can supervise them.
 */
import { parentPort } from "node:worker_threads";
import { messageOf } from "../../core/fail.ts";
import { launch } from "../process/launch.ts";
import type { Exit, StartCommand } from "../process/reaper-messages.ts";
import { installFilter } from "./seccomp.ts";

export interface ToThread {
  readonly id: number;
  readonly command: StartCommand;
}

/**
 * Messages about a spawned process. `chunk` is null at the end of an output stream. Before these, the thread sends the
 * seccomp listener's file descriptor.
 */
export type FromThread = { readonly id: number } & (
  | { readonly pid: number }
  | { readonly error: string }
  | { readonly output: number; readonly chunk: Uint8Array | null }
  | { readonly exit: Exit }
);

parentPort?.postMessage(installFilter());
parentPort?.on("message", async ({ id, command }: ToThread) => {
  const tell = (message: FromThread): void => parentPort?.postMessage(message);
  try {
    const { pid, outputs, exited } = await launch(command);
    tell({ id, pid });
    for (const [output, stream] of outputs.entries()) {
      stream.on("data", (chunk: Buffer) => tell({ id, output, chunk }));
      stream.on("error", () => undefined).once("close", () => tell({ id, output, chunk: null }));
    }
    tell({ id, exit: await exited });
  } catch (error) {
    tell({ id, error: messageOf(error) });
  }
});
