/**
 * Starts everything that a run needs through the reaper, a process that outlives Idemproof by seconds. So nothing is
 * left behind, however Idemproof ends.
 */

import { type ChildProcess, fork } from "node:child_process";
import { randomBytes } from "node:crypto";
import { statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { Failure } from "../../core/fail.ts";
import { orElse } from "../../core/or-else.ts";
import { warn } from "../../core/warning.ts";
import { listenForTokens } from "../../model/target/tokens.ts";
import { noteProcesses, watchProcess, withCodeHooks } from "../ran-code/code-notes.ts";
import type { OnBlock } from "../sandbox/policy.ts";
import { type CleanupCommand, cleanUp } from "./cleanup-command.ts";
import { listOf } from "./directory-list.ts";
import { endLeftovers } from "./leftover-processes.ts";
import type { Exit, FromReaper, Owner, StartCommand, ToReaper } from "./reaper-messages.ts";

export { lastLines } from "./log-excerpt.ts";
export type { Exit };

export interface KeptProcess {
  readonly pid: number;
  readonly log: string;
  /** The offset of this process's output in the log, because a restart appends to the same file. */
  readonly logFromByte?: number;
  /** Resolves when the process has ended. */
  readonly exited: Promise<Exit>;
  /** Null while the process runs. */
  readonly exit: Exit | null;
  signal(signal: NodeJS.Signals): Promise<void>;
}

/** A reaper that takes longer to respond or to end is stuck. It is killed, and Idemproof cleans up in its place. */
const STUCK_MS = 60_000;

type Reply = Extract<FromReaper, { ok: true }>;

export class Reaper implements AsyncDisposable {
  /** Called once for each address or file that the sandbox has blocked. */
  onBlock: OnBlock = () => undefined;
  /** If set, returns extra environment variables for each process that is started. */
  addedVariables: ((command: StartCommand) => StartCommand["env"]) | undefined;
  readonly #process: ChildProcess;
  readonly #waiting = new Map<number, { resolve(reply: Reply): void; reject(error: Error): void }>();
  readonly #exits = new Map<number, (exit: Exit) => void>();
  readonly #gone: Promise<void>;
  readonly #marker = randomBytes(12).toString("hex");
  readonly #directories: string[] = [];
  readonly #cleanups: CleanupCommand[] = [];
  #isEnding = false;
  #isGone = false;
  /** True if the reaper exited with code 0, which means that it finished the cleanup. */
  #isDone = false;
  #next = 1;

  constructor() {
    this.#process = fork(fileURLToPath(new URL("./reaper-process.js", import.meta.url)), [this.#marker], {
      detached: true,
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      execArgv: [],
    });
    this.#process.on("message", (message) => this.#receive(message as FromReaper));
    this.#process.on("error", () => undefined);
    this.#gone = new Promise<void>((resolve) => {
      this.#process.once("exit", (code) => {
        this.#isDone = code === 0;
        resolve();
      });
      this.#process.once("error", () => resolve());
    }).then(() => this.#lost());
    // Send each new token to the reaper, so that it can redact the token from the logs that it writes.
    const sent = new Set<string>();
    const stop = listenForTokens((news) => {
      // Most requests repeat a known token, and each message wakes the reaper.
      if ("token" in news && sent.has(news.token)) return;
      if ("token" in news) sent.add(news.token);
      this.#process.send({ do: "note-token", news } satisfies ToReaper, () => undefined);
    });
    void this.#gone.then(stop);
  }

  async start(given: StartCommand): Promise<KeptProcess> {
    const command = withCodeHooks({ ...given, env: { ...given.env, ...this.addedVariables?.(given) } });
    const logFromByte = orElse(() => statSync(command.log).size, 0);
    const id = this.#next;
    const exited = new Promise<Exit>((resolve) => this.#exits.set(id, resolve));
    const { pid } = await this.#ask({ do: "start", id, command });
    const kept = {
      pid: pid ?? 0,
      log: command.log,
      logFromByte,
      exited,
      exit: null as Exit | null,
      signal: async (signal: NodeJS.Signals): Promise<void> => {
        await this.#ask({ do: "signal", id: this.#next, process: id, signal });
      },
    };
    void exited.then((exit) => {
      kept.exit = exit;
    });
    watchProcess(kept, command);
    return kept;
  }

  /** Makes a temporary directory, which is removed at the end. */
  async makeDirectory(prefix: string, owner?: Owner): Promise<string> {
    const { directory } = await this.#ask({ do: "make-directory", id: this.#next, prefix, owner });
    if (directory === undefined) throw reaperLost();
    this.#directories.push(directory);
    return directory;
  }

  /** Registers an existing directory for removal at the end of the run. */
  async removeAtEnd(directory: string): Promise<void> {
    await this.#ask({ do: "remove-at-end", id: this.#next, directory });
    this.#directories.push(directory);
  }

  /** Runs a command when every process of the run has ended. */
  async runAtEnd(command: CleanupCommand): Promise<void> {
    await this.#ask({ do: "run-at-end", id: this.#next, command });
    this.#cleanups.push(command);
  }

  /** True once the reaper accepts no more processes. */
  get isEnding(): boolean {
    return this.#isEnding || this.#isGone;
  }

  /** Ends everything that was started, and resolves when it has ended. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isEnding = true;
    noteProcesses();
    if (this.#process.connected) this.#process.send({ do: "end" } satisfies ToReaper);
    await this.#limited(this.#gone, Math.max(0, ...this.#cleanups.map(({ limitMs = 0 }) => limitMs)));
  }

  #limited<Value>(work: Promise<Value>, extraMs = 0): Promise<Value> {
    const timer = setTimeout(() => this.#process.kill("SIGKILL"), STUCK_MS + extraMs);
    return work.finally(() => clearTimeout(timer));
  }

  #ask(message: ToReaper & { readonly id: number }): Promise<Reply> {
    this.#next += 1;
    if (this.#isGone) return Promise.reject(reaperLost());
    const reply = new Promise<Reply>((resolve, reject) => {
      this.#waiting.set(message.id, { resolve, reject });
      this.#process.send(message, (error) => error && reject(reaperLost()));
    });
    return this.#limited(reply);
  }

  #receive(message: FromReaper): void {
    if ("exited" in message) {
      this.#exits.get(message.exited)?.({ code: message.code, signal: message.signal });
      return;
    }
    if ("blocked" in message) {
      this.onBlock(message.blocked, message.isOfService);
      return;
    }
    if ("left" in message) {
      reportLeft(message.left);
      return;
    }
    const waiting = this.#waiting.get(message.to);
    this.#waiting.delete(message.to);
    if (message.ok) waiting?.resolve(message);
    else waiting?.reject(new Failure("not-ready", message.error));
  }

  /** Runs when the reaper exits. If it was killed, Idemproof does the cleanup itself. */
  async #lost(): Promise<void> {
    this.#isGone = true;
    for (const { reject } of this.#waiting.values()) reject(reaperLost());
    this.#waiting.clear();
    for (const exited of this.#exits.values()) exited({ code: null, signal: "SIGKILL" });
    if (this.#isDone) return;
    await endLeftovers(this.#marker, this.#directories);
    for (const left of await Promise.all(this.#cleanups.map(cleanUp))) if (left !== null) reportLeft(left);
    for (const path of [...this.#directories, listOf(this.#process.pid ?? 0)])
      await rm(path, { recursive: true, force: true });
  }
}

/** Warns about a resource that the user must remove manually. This does not change the run's verdict. */
function reportLeft(left: string): void {
  warn(`left behind: ${left}`);
}

function reaperLost(): Failure {
  return new Failure("target-lost", "the reaper process has ended");
}

/** Idemproof's environment variables, to pass to child processes. */
export function ownEnvironment(): Record<string, string> {
  return Object.fromEntries(
    Object.entries(process.env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
}
