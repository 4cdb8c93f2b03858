/**
 * Divides a recording into numbered time windows, such as the startup or one request. The hook in each process of the
 * service reports which functions ran in each window.
 *
 * The file `window` contains the number of the current window, or -1 after the recording. Each process appends to its
 * own log. A Python process writes when a function is called. A Node.js process writes at the end of a window, and then
 * confirms the change by writing the number of the next window to its `*.seen` file.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import type { Coverage, CoverageWindow } from "../../model/target/selection.ts";
import { sendSignal } from "../process/send-signal.ts";
import { until } from "../until.ts";
import { type CoverageEntry, coverageOf } from "./coverage-entries.ts";
import type { LineNote } from "./line-notes.ts";

/**
 * Coverage is collected in time windows, such as one for each request. This is how long to wait for a process to
 * confirm that a new window has begun. If it confirms later, its functions count as having run in every missed window.
 */
const CONFIRMS_WITHIN_MS = 3_000;
const LOOK_EVERY_MS = 2;
const OVER = -1;

interface Notes {
  switchOn(): void;
  switchOff(): void;
  newNotes(): readonly LineNote[];
}

export class CoverageLog {
  readonly folder: string;
  /** The database statements and outgoing calls of all recordings so far, with the source lines that sent them. */
  readonly sent: LineNote[] = [];
  readonly #notes: Notes | undefined;
  #isNoting = false;
  readonly #roots: readonly string[];
  readonly #senders: ReadonlySet<string>;
  readonly #windows: CoverageWindow[] = [{ kind: "start" }];
  #current = 0;

  /** `senders` holds the names of the replicas and workers that have started. The caller keeps adding to this set. */
  constructor(folder: string, roots: readonly string[], senders: ReadonlySet<string>, notes?: Notes) {
    this.folder = folder;
    this.#notes = notes;
    this.#roots = roots;
    this.#senders = senders;
    mkdirSync(folder);
    writeFileSync(join(folder, "window"), Buffer.alloc(4));
  }

  /**
   * Begins a new time window for coverage, such as for one request. After `end()`, only a window of the kind `start`
   * turns collecting on again, and only for the processes that start from then on.
   */
  async enter(kind: CoverageWindow["kind"]): Promise<CoverageWindow> {
    const window = { kind };
    if (kind === "request" && this.#current !== OVER && !this.#isNoting) {
      this.#isNoting = true;
      this.#notes?.switchOn();
    }
    if (this.#current !== OVER || kind === "start") await this.#announce(this.#windows.push(window) - 1);
    return window;
  }

  /** Stops collecting coverage in the service's processes, because collecting slows the service down. */
  async end(): Promise<void> {
    if (this.#isNoting) {
      this.#isNoting = false;
      for (const note of this.#notes?.newNotes() ?? []) this.sent.push(note);
      this.#notes?.switchOff();
    }
    if (this.#current !== OVER) await this.#announce(OVER);
  }

  read(): Coverage {
    // A killed process may leave half a line at the end of its log.
    const lines = this.#files(".jsonl").flatMap((name) => this.#textOf(name).split("\n").slice(0, -1));
    const entries = lines.map((line) => JSON.parse(line) as CoverageEntry);
    return coverageOf(entries, { windows: this.#windows, roots: this.#roots, senders: this.#senders });
  }

  async #announce(number: number): Promise<void> {
    const previous = String(this.#current);
    const awaited = this.#files(".seen").filter((name) => this.#current !== OVER && this.#textOf(name) === previous);
    const bytes = Buffer.alloc(4);
    bytes.writeInt32LE(number);
    // Overwrite the file without truncating it. Python maps it into memory, so it must never be empty.
    writeFileSync(join(this.folder, "window"), bytes, { flag: "r+" });
    this.#current = number;
    const isDone = (name: string): boolean =>
      this.#textOf(name, String(number)) === String(number) || !sendSignal(Number.parseInt(name, 10), 0);
    await until(() => awaited.every(isDone), CONFIRMS_WITHIN_MS, LOOK_EVERY_MS);
  }

  #files(ending: string): readonly string[] {
    return readdirSync(this.folder).filter((name) => name.endsWith(ending));
  }

  #textOf(name: string, ifMissing = ""): string {
    return orElse(() => readFileSync(join(this.folder, name), "utf8"), ifMissing);
  }
}
