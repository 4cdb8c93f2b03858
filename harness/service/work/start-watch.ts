/**
 * Aborts the start if a command of `start.beside` cannot run. Otherwise its supervisor would silently restart it
 * forever.
 */
import { setMaxListeners } from "node:events";
import { Failure } from "../../core/fail.ts";
import { warn } from "../../core/warning.ts";
import { exitInWords } from "../process/exit-in-words.ts";
import { failedLines } from "../process/log-excerpt.ts";
import type { Exit, KeptProcess } from "../process/reaper.ts";
import type { SupervisedProcess } from "../process/supervised-process.ts";
import { endOfLog, fixLine, likelyFix } from "../start/likely-fix.ts";

/** The shell's exit codes for a program that is not executable or not found. */
export const CANNOT_RUN = [126, 127];
/**
 * A worker counts as broken after this many failures in a row. It may fail once or twice before its tables or broker
 * exist.
 */
const FAILURES_MAX = 3;

export class StartWatch {
  /** Aborted when a worker command is broken, or when the constructor's `signal` is aborted. */
  readonly signal: AbortSignal;
  readonly #failed = new AbortController();
  #stage: "replicas" | "seed" | "over" = "replicas";
  readonly #countsFailures: boolean;

  /** Set `countsFailures` if no faults will be injected. A command that keeps failing is then reported as broken. */
  constructor(signal: AbortSignal, countsFailures: boolean) {
    this.signal = AbortSignal.any([signal, this.#failed.signal]);
    setMaxListeners(0, this.signal);
    this.#countsFailures = countsFailures;
  }

  follow(name: string, supervised: SupervisedProcess): void {
    let failures = 0;
    const judge = (ended: KeptProcess, exit: Exit): void => {
      // Do not count failures until the replicas are ready, because a worker may need what they create.
      failures = exit.code === 0 || this.#stage === "replicas" ? 0 : failures + 1;
      const how = `ended with ${exitInWords(exit)}`;
      if (this.#stage !== "over" && CANNOT_RUN.includes(exit.code ?? 0)) void this.#report(name, how, ended);
      else if (this.#countsFailures && failures === FAILURES_MAX)
        void this.#report(name, `keeps failing, and last ${how}`, ended);
    };
    supervised.onEnd = (ended) => void ended.exited.then((exit) => judge(ended, exit));
    if (supervised.process.exit !== null) judge(supervised.process, supervised.process.exit);
  }

  reach(stage: "seed" | "over"): void {
    this.signal.throwIfAborted();
    this.#stage = stage;
  }

  async #report(name: string, how: string, ended: KeptProcess): Promise<void> {
    const lines = await failedLines(ended);
    const fix = likelyFix(await endOfLog(ended.log)) ?? undefined;
    const message = `start.beside.${name} ${how}; its last lines:\n${lines}${fixLine(fix?.text)}`;
    if (this.#stage === "over") warn(message);
    else
      this.#failed.abort(new Failure("not-ready", message, { service: { at: "step" }, worker: name, log: lines, fix }));
  }
}
