/** Detects that a starting process makes progress: new log lines, new statements, and CPU time. */

import type { StatementReader } from "../databases/session-statement.ts";
import { shapeOf } from "../process/log-errors.ts";
import { logText } from "../process/log-excerpt.ts";
import { cpuMsOfGroup } from "../process/process-group.ts";
import type { KeptProcess } from "../process/reaper.ts";

/**
 * The share of a core that counts as work. Waiting or retrying a connection uses less, and real work gets more even on
 * a busy machine.
 */
const WORKING_SHARE = 0.05;
/** The timeout for reading a database's current statements. */
const STATEMENTS_MS = 2_000;
const SHOWN_CHARACTERS = 120;
/** If a line with these words repeats, the process is in a retry loop. */
const TROUBLE = /error|exception|fatal|panic|fail|refused|retry|trying|restart|waiting|unavailable|unable|could not/i;

export interface Watched {
  readonly process: KeptProcess;
  readonly databases?:
    | readonly { readonly url: string; readonly store: { readonly statements?: StatementReader } }[]
    | undefined;
  /** Matches log lines that our own readiness checks cause. They do not count as progress. */
  readonly echo?: RegExp | undefined;
}

/** The results of the readiness checks since progress was last checked. */
export interface Checks {
  /**
   * True if the process responds with a status other than 503. Its CPU time and statements may then be normal work, and
   * not startup progress.
   */
  readonly isServing: boolean;
  /** How long the process took to respond to the checks. That much CPU time does not count as progress. */
  readonly respondingMs: number;
}

export class ProgressSigns {
  readonly #watched: Watched;
  /** This much CPU time counts as one sign of progress. */
  readonly #workMs: number;
  readonly #shapes = new Set<string>();
  #linesRead = 0;
  /** An error line has repeated, and nothing new was logged since. */
  #isLooping = false;
  #cpuMs = 0;
  #workedMs = 0;
  #running: readonly string[] = [];

  /** `spanMs` is the interval in which at least one sign of progress is expected. */
  constructor(watched: Watched, spanMs: number) {
    this.#watched = watched;
    this.#workMs = WORKING_SHARE * spanMs;
  }

  /**
   * Describes the progress since the previous call, or since the start for the first call. Returns null if there was
   * none.
   */
  async look({ isServing, respondingMs }: Checks): Promise<string | null> {
    const line = await this.#newLine();
    const statement = isServing ? undefined : await this.#statement();
    const hasWorked = this.#hasWorked(isServing || this.#isLooping ? Infinity : respondingMs);
    if (line !== undefined) return `it logged: ${shortened(line)}`;
    if (statement !== undefined) return `its database runs: ${shortened(statement)}`;
    return hasWorked ? "it uses the processor" : null;
  }

  async #newLine(): Promise<string | undefined> {
    const { process, echo } = this.#watched;
    const all = (await logText(process.log, process.logFromByte)).split("\n").slice(0, -1);
    const lines = all.slice(this.#linesRead).filter((line) => !echo?.test(line));
    this.#linesRead = all.length;
    let latest: string | undefined;
    for (const line of lines) {
      const isNew = this.#isNew(line);
      if (isNew) latest = line;
      this.#isLooping = !isNew && (this.#isLooping || TROUBLE.test(line));
    }
    return latest;
  }

  /**
   * Finds a new kind of statement, or one that has run since the last check. Returns only its start, because values may
   * be secret.
   */
  async #statement(): Promise<string | undefined> {
    const { databases = [] } = this.#watched;
    const signal = AbortSignal.timeout(STATEMENTS_MS);
    const asked = databases.map(({ store, url }) => store.statements?.(url, signal, STATEMENTS_MS) ?? []);
    // Treat a database that does not respond as showing no progress.
    const found = await Promise.all(asked).catch(() => []);
    const statements = found.flat();
    const before = this.#running;
    this.#running = statements.flatMap(({ runningId }) => runningId ?? []);
    const signs = statements.filter(
      ({ text, runningId }) => this.#isNew(text.replaceAll(/'[^']*'?/g, "")) || before.includes(runningId ?? ""),
    );
    return signs[0]?.text.replace(/['"$(].*/s, "");
  }

  #hasWorked(uncountedMs: number): boolean {
    const cpuMs = cpuMsOfGroup(this.#watched.process.pid) ?? 0;
    this.#workedMs += Math.max(0, cpuMs - this.#cpuMs - uncountedMs);
    this.#cpuMs = cpuMs;
    if (this.#workedMs < this.#workMs) return false;
    this.#workedMs = 0;
    return true;
  }

  #isNew(text: string): boolean {
    const known = this.#shapes.size;
    return this.#shapes.add(shapeOf(text)).size > known;
  }
}

function shortened(text: string): string {
  const line = text.replaceAll(/\s+/g, " ").trim();
  return line.length > SHOWN_CHARACTERS ? `…${line.slice(-SHOWN_CHARACTERS)}` : line;
}
