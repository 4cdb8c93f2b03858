/**
 * Divides a recording into time windows, so that the hooks can report which functions ran in each window.
 *
 * The file `window` contains the number of the current window, or -1 after the recording. Each process appends to its
 * own log. Python writes when a function is called. Node.js writes at the end of a window, and then confirms the next
 * window in a `*.seen` file.
 */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orElse } from "../../core/or-else.ts";
import type { Coverage, CoverageWindow } from "../../model/target/selection.ts";
import { until } from "../until.ts";
import { type CoverageEntry, coverageOf } from "./coverage-entries.ts";
import type { LineNote } from "./line-notes.ts";

/**
 * How long to wait for a process to confirm a new window. If it is later, its functions count for all missed windows.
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
  /** The statements and calls of all recordings so far, with their lines. */
  readonly sent: LineNote[] = [];
  readonly #notes: Notes | undefined;
  #isNoting = false;
  readonly #roots: readonly string[];
  readonly #senders: ReadonlySet<string>;
  readonly #windows: CoverageWindow[] = [{ kind: "start" }];
  #current = 0;

  /** `senders` gets the name of each replica and worker that starts. */
  constructor(folder: string, roots: readonly string[], senders: ReadonlySet<string>, notes?: Notes) {
    this.folder = folder;
    this.#notes = notes;
    this.#roots = roots;
    this.#senders = senders;
    mkdirSync(folder);
    writeFileSync(join(folder, "window"), Buffer.alloc(4));
  }

  /**
   * Begins a coverage window. After `end`, only a `start` window begins, and only newly started processes report to it.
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

  /** Switches the hooks off, because they slow the service down. */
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
    // Python maps this file into its memory, so the file must never be empty.
    writeFileSync(join(this.folder, "window"), bytes, { flag: "r+" });
    this.#current = number;
    const isDone = (name: string): boolean =>
      this.#textOf(name, String(number)) === String(number) || !isAlive(Number.parseInt(name, 10));
    await until(() => awaited.every(isDone), CONFIRMS_WITHIN_MS, LOOK_EVERY_MS);
  }

  #files(ending: string): readonly string[] {
    return readdirSync(this.folder).filter((name) => name.endsWith(ending));
  }

  #textOf(name: string, ifMissing = ""): string {
    return orElse(() => readFileSync(join(this.folder, name), "utf8"), ifMissing);
  }
}

function isAlive(pid: number): boolean {
  return orElse<boolean>(() => process.kill(pid, 0), false);
}
