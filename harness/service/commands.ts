/**
 * Runs operations that are shell commands. Each run uses the folder, variables, addresses, and sandbox of one replica.
 */

import { appendFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { type Exchange, exchangeOf } from "../http/burst/exchange.ts";
import { Settlement } from "../http/burst/settlement.ts";
import { gistOf, outcomeOfExit } from "../model/target/command.ts";
import { excerpt, type Outcome } from "../model/target/operation.ts";
import { exitInWords } from "./process/exit-in-words.ts";
import { LOG_BYTES_MAX } from "./process/process-log.ts";
import type { KeptProcess, Reaper } from "./process/reaper.ts";
import { sparePorts, withConfigFiles } from "./start/config-files.ts";
import { endOfLog } from "./start/likely-fix.ts";
import { type CommandOptions, type Names, targetCommand } from "./start/target-command.ts";

/** The name of the log with the output of all runs. */
export const COMMANDS_LOG = "commands";
/** The minimum timeout of a command, even if replicas and requests have shorter ones. */
const LIMIT_MS = 60_000;
/** The history keeps this many characters from the end of a command's output. */
const OUTPUT_CHARACTERS = 2_000;
/** The wait for a command's next statement: `times` the duration of its first run, and at least `leastMs`. */
const PATIENCE = { leastMs: 5_000, times: 4 };

interface Options extends CommandOptions {
  readonly logs: string;
}

interface Run {
  readonly replica: number;
  readonly process: KeptProcess;
}

export class Commands {
  readonly #reaper: Reaper;
  readonly #options: Options;
  readonly #names: readonly Names[];
  readonly #log: string;
  readonly #runs = new Set<Run>();
  /** The duration of each command's first run, in which no statement is held. */
  readonly #firstRunMs = new Map<string, number>();
  #count = 0;
  #lastOutput = "";
  #lastRun: Promise<void> | undefined;

  /** `names` holds the placeholder values of each replica. */
  constructor(reaper: Reaper, options: Options, names: readonly Names[]) {
    this.#reaper = reaper;
    this.#options = options;
    this.#names = names;
    this.#log = join(options.logs, `${COMMANDS_LOG}.log`);
  }

  get processes(): readonly KeptProcess[] {
    return [...this.#runs].map(({ process }) => process);
  }

  /** The command starts when the exchange is released. It is killed after an abort or a timeout. */
  exchange(command: string, replica: number, timeoutMs: number, hasLineHook = false): Exchange {
    const stop = new AbortController();
    const settlement = new Settlement(() => stop.abort());
    const start = (): void => {
      if (stop.signal.aborted) return;
      this.#lastRun = this.#run(command, replica, stop.signal, hasLineHook)
        .catch(refusalOf)
        .then((outcome) => settlement.settle(outcome));
    };
    const limit = { timeoutMs: this.limitMs(timeoutMs) };
    return exchangeOf(settlement, limit, { atBarrier: Promise.resolve(), wake: () => undefined, sendRest: start });
  }

  /** Returns a command's timeout: a replica's startup timeout plus `requestMs`, but at least `LIMIT_MS`. */
  limitMs(requestMs: number): number {
    return Math.max(LIMIT_MS, this.#options.start.readyMs + requestMs);
  }

  /** Starts one more process of the service, on separate ports. The process is killed when the signal `stop` aborts. */
  async startExtra(command: string, replica: number, stop: AbortSignal) {
    const { start } = this.#options;
    const given = { ...this.#names[replica], ...(await sparePorts(start)), replica: String(replica) };
    const names = await withConfigFiles(this.#reaper, start, given);
    return { port: Number(names["port"]), ended: this.#run(command, replica, stop, true, names).catch(refusalOf) };
  }

  /** Starts a journey's test. Its `${port}` is the recorder's port, so that every request is recorded. */
  async startTest(command: string, recorder: URL, variables: Names): Promise<{ process: KeptProcess; log: string }> {
    const { start, logs } = this.#options;
    const [ofReplica = {}] = this.#names;
    const names = { ...ofReplica, port: recorder.port, recorder: recorder.origin };
    const options = { ...this.#options, start: { ...start, env: { ...start.env, ...variables } } };
    const log = join(logs, `journey-${++this.#count}.log`);
    return { process: await this.#reaper.start(targetCommand(options, command, names, log)), log };
  }

  /** If a command sends nothing for this long, it is no longer starting up but blocked, for example by a file lock. */
  patienceMs(command: string): number {
    return Math.max(PATIENCE.leastMs, PATIENCE.times * (this.#firstRunMs.get(command) ?? 0));
  }

  /** Kills the commands that run as this replica, and their child processes. Resolves to true if any was running. */
  async kill(replica: number): Promise<boolean> {
    const runs = [...this.#runs].filter((run) => run.replica === replica && run.process.exit === null);
    await Promise.all(runs.map(({ process }) => process.signal("SIGKILL").then(() => process.exited)));
    return runs.length > 0;
  }

  /** Summarises the output of the last command for a one-line error message. */
  async endInWords(): Promise<string> {
    await this.#lastRun;
    const gist = gistOf(this.#lastOutput);
    return gist === "" ? "it wrote nothing" : `it wrote "${excerpt(gist)}" (its output is in ${this.#log})`;
  }

  async #run(
    command: string,
    replica: number,
    stop: AbortSignal,
    hasLineHook: boolean,
    names = this.#names[replica] ?? {},
  ): Promise<Outcome> {
    const [number, from] = [++this.#count, performance.now()];
    // Each run gets its own log, because concurrent runs would mix their lines.
    const log = join(this.#options.logs, `command-${number}.log`);
    const start = targetCommand(this.#options, command, names, log);
    const process = await this.#reaper.start({ ...start, ...(hasLineHook && { sender: {} }) });
    const run = { replica, process };
    this.#runs.add(run);
    // Ignore a failed signal. It fails only if the reaper has ended, which is reported elsewhere.
    const kill = (): void => void process.signal("SIGKILL").catch(() => undefined);
    stop.addEventListener("abort", kill);
    if (stop.aborted) kill();
    const exit = await process.exited;
    stop.removeEventListener("abort", kill);
    this.#runs.delete(run);
    if (!this.#firstRunMs.has(command)) this.#firstRunMs.set(command, performance.now() - from);
    const output = await endOfLog(log);
    this.#lastOutput = output;
    await this.#keep(`[run ${number}, as replica ${replica}, ended with ${exitInWords(exit)}]\n${output}`);
    await rm(log, { force: true });
    if (exit.code === null) return { kind: "indeterminate", reason: "killed", detail: exitInWords(exit) };
    return outcomeOfExit(exit.code, output.trim().slice(-OUTPUT_CHARACTERS));
  }

  async #keep(text: string): Promise<void> {
    const { size } = await stat(this.#log).catch(() => ({ size: 0 }));
    if (size < LOG_BYTES_MAX) await appendFile(this.#log, text);
  }
}

function refusalOf({ message }: Error): Outcome {
  return { kind: "refused", reason: message };
}
