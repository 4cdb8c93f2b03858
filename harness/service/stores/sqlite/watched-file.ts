/** Gives repeated access to a SQLite file through a long-lived child process, because the driver blocks its thread. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { SerialQueue } from "../../../core/serial-queue.ts";
import { newCopyPath } from "./file-copy.ts";
import type { FileJob, FileOptions, FileResult, TextRow } from "./file-process.ts";

/** The limit for one job. A process that takes longer is stuck. */
const JOB_MS = 300_000;

export class WatchedFile implements AsyncDisposable {
  readonly #path: string;
  readonly #copy = newCopyPath();
  readonly #child = fork(new URL("./file-process.js", import.meta.url), { execArgv: [], stdio: "ignore" });
  readonly #exited = new AbortController();
  readonly #signal: AbortSignal;
  readonly #options: FileOptions;
  readonly #queue = new SerialQueue();

  constructor(path: string, signal: AbortSignal, options: FileOptions = {}) {
    this.#options = options;
    this.#path = path;
    this.#signal = signal;
    const end = (): void => this.#exited.abort();
    this.#child.on("error", end).on("exit", end);
  }

  /**
   * Runs the queries in one transaction, and returns the rows of each. They must refer to the file as the schema
   * `watched`.
   */
  read(queries: readonly string[]): Promise<readonly (readonly TextRow[])[]> {
    return this.#run(queries, false);
  }

  async write(statements: readonly string[]): Promise<void> {
    await this.#run(statements, true);
  }

  #run(statements: readonly string[], isWrite: boolean): Promise<readonly (readonly TextRow[])[]> {
    return this.#queue.run(async () => {
      this.#child.send({ ...this.#options, path: this.#path, copy: this.#copy, statements, isWrite } satisfies FileJob);
      const signal = AbortSignal.any([this.#signal, this.#exited.signal]);
      const timer = setTimeout(() => this.#child.kill("SIGKILL"), JOB_MS);
      const [result]: FileResult[] = await once(this.#child, "message", { signal }).catch(() => []);
      clearTimeout(timer);
      this.#signal.throwIfAborted();
      if (result === undefined || "error" in result)
        throw new Error(result?.error ?? "the SQLite driver crashed or hung");
      return result.rows;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.kill("SIGKILL")) await once(this.#child, "exit");
    await rm(this.#copy, { force: true });
  }
}
