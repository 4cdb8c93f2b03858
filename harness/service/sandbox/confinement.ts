/**
 * The Linux sandbox, which runs in the reaper process. A thread with a seccomp filter spawns the processes, and a
 * `Guard` allows or denies their system calls.
 */
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { Worker } from "node:worker_threads";
import { deferred } from "../deferred.ts";
import type { Launched } from "../process/launch.ts";
import type { Exit, StartCommand } from "../process/reaper-messages.ts";
import type { FromThread, ToThread } from "./confined-thread.ts";
import { Guard } from "./guard.ts";
import { adoptOrphans, reapOrphans } from "./orphans.ts";
import type { OnBlock } from "./policy.ts";
import { supervise } from "./seccomp.ts";

export class Confinement {
  /** Collects orphaned processes that have exited. Call this on SIGCHLD. */
  readonly reapOrphans = reapOrphans;
  readonly #thread: Worker;
  readonly #guard: Guard;
  readonly #receivers = new Map<number, (message: FromThread) => void>();

  private constructor(thread: Worker, guard: Guard) {
    this.#thread = thread;
    this.#guard = guard;
    thread.on("message", (message: FromThread) => this.#receivers.get(message.id)?.(message));
  }

  /** Starts the sandbox. Throws if this system does not support the seccomp filter. */
  static async open(onBlock: OnBlock): Promise<Confinement> {
    const thread = new Worker(new URL("./confined-thread.js", import.meta.url));
    const [listener] = await once(thread, "message");
    const guard = new Guard(onBlock);
    adoptOrphans();
    supervise(listener, (call) => guard.decide(call));
    return new Confinement(thread, guard);
  }

  /**
   * Call it before the reaper exits. The thread may write files as it ends, as with NODE_V8_COVERAGE, and the guard
   * cannot allow them while `process.exit` waits for the thread.
   */
  async close(): Promise<void> {
    await this.#thread.terminate();
  }

  /** Call it when all processes have ended. */
  saveLeftFiles(): void {
    this.#guard.files.left.save();
  }

  launch(command: StartCommand): Promise<Launched> {
    if (command.policy !== undefined) this.#guard.add(command.policy);
    const id = this.#receivers.size;
    const outputs = [new PassThrough(), new PassThrough()];
    const { promise: exited, resolve: onExit } = deferred<Exit>();
    return new Promise((resolve, reject) => {
      this.#receivers.set(id, (message) => {
        if ("pid" in message && command.sender !== undefined) this.#guard.serviceGroups.add(message.pid);
        if ("pid" in message) resolve({ pid: message.pid, outputs, exited });
        else if ("error" in message) reject(new Error(message.error));
        else if ("exit" in message) onExit(message.exit);
        else if (message.chunk === null) outputs[message.output]?.end();
        else outputs[message.output]?.write(message.chunk);
      });
      this.#thread.postMessage({ id, command } satisfies ToThread);
    });
  }
}
