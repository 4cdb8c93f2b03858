/** Keeps a process running, as a supervisor does in production: starts it again whenever a fault has ended it. */
import { setTimeout as sleep } from "node:timers/promises";
import type { KeptProcess, Reaper } from "./reaper.ts";
import type { StartCommand } from "./reaper-messages.ts";

const RESTART_AFTER_MS = 250;
const RESTART_AFTER_MS_MAX = 5_000;
/** A process counts as successfully started after it has run for this long. */
const STABLE_MS = 2_000;

export class SupervisedProcess {
  process: KeptProcess;
  /** Called when the process has ended by itself. */
  onEnd: (ended: KeptProcess) => void = () => undefined;
  /** Called when the process has ended by itself with an error. */
  onCrash: (ended: KeptProcess) => void = () => undefined;
  /** The last process that crashed without being killed by a fault, and the `performance.now()` time of the crash. */
  lastFailure: { readonly process: KeptProcess; readonly at: number } | undefined;
  #isKilled = false;

  private constructor(first: KeptProcess) {
    this.process = first;
  }

  /** Starts the process, and resolves once it is spawned. Later restarts happen in the background. */
  static async start(reaper: Reaper, command: StartCommand): Promise<SupervisedProcess> {
    const supervised = new SupervisedProcess(await reaper.start(command));
    // Ignore errors, because a restart fails while the environment is being removed.
    supervised.#supervise(reaper, command).catch(() => undefined);
    return supervised;
  }

  async kill(): Promise<void> {
    const { process } = this;
    this.#isKilled = true;
    await process.signal("SIGKILL");
    await process.exited;
  }

  /** Restarts the process after each exit. The delay doubles while the process keeps exiting soon after its start. */
  async #supervise(reaper: Reaper, command: StartCommand): Promise<void> {
    for (let pauseMs = RESTART_AFTER_MS; ; pauseMs = Math.min(2 * pauseMs, RESTART_AFTER_MS_MAX)) {
      const startedAt = performance.now();
      const { code } = await this.process.exited;
      if (!this.#isKilled && code !== 0) this.lastFailure = { process: this.process, at: performance.now() };
      if (!this.#isKilled && !reaper.isEnding) this.onEnd(this.process);
      if (!this.#isKilled && !reaper.isEnding && code !== 0) this.onCrash(this.process);
      if (this.#isKilled || performance.now() - startedAt > STABLE_MS) pauseMs = RESTART_AFTER_MS;
      if (!this.#isKilled) await sleep(pauseMs, undefined, { ref: false });
      this.#isKilled = false;
      if (reaper.isEnding) return;
      this.process = await reaper.start(command);
    }
  }
}
