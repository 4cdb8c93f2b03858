/** Rejects a file that is not the history of exactly one run, as early as possible. */
import { Failure } from "../core/fail.ts";
import { CLIENT_HISTORY_FORMAT } from "../model/client/client-history.ts";
import { HISTORY_FORMAT } from "../model/run/event.ts";
import { isFormat1 } from "./upgrade/format-1.ts";

/** A history starts with its run event. A file without that event within these limits is rejected. */
const OPENING_MAX = { lines: 100, bytes: 4 * 1024 ** 2 };
/** The maximum length of a line. The longest valid lines are snapshots of the stored effects, with up to 64 MiB. */
const LINE_BYTES_MAX = 256 * 1024 ** 2;
/**
 * A file with more damaged lines is rejected. A crash damages only one, and each throws an exception, so many would
 * take minutes to read.
 */
const DAMAGED_LINES_MAX = 10_000;
/**
 * Matches a second history that was appended to a truncated line. Recorded text cannot match, because its quotes are
 * escaped.
 */
const LATER_RUN = /(?!^)\{"type":"(?:client-)?run","format":/;

export interface AnyEvent {
  readonly type: unknown;
  readonly at: number;
  readonly format?: unknown;
  readonly run?: unknown;
}

export class HistoryGuard {
  readonly #path: string;
  #hasRun = false;
  /** Whether the `ended` event was seen. It is the only event of a run that ended before its service was ready. */
  #hasEnd = false;
  #hasCutEvent = false;
  #damagedLines = 0;
  #isEmpty = true;
  #openingBytes = 0;
  #hint = hintFor("");

  constructor(path: string) {
    this.#path = path;
  }

  /** Throws if a partly read line is already too long. */
  readonly checkLength = (bytes: number): void => {
    if (!this.#hasRun && bytes >= OPENING_MAX.bytes) throw this.#noHistory();
    if (bytes >= LINE_BYTES_MAX) throw this.#noHistory(`a line of more than ${LINE_BYTES_MAX / 1024 ** 2} MiB`);
  };

  /** Returns the line's event, an error if the line is damaged, or null if it is empty. `number` counts from 1. */
  eventIn(text: string, number: number): AnyEvent | Error | null {
    if (!this.#hasRun) this.#checkOpening(text, number);
    // This also removes the byte order mark that some editors write.
    const trimmed = text.trim();
    if (trimmed === "") return null;
    this.#isEmpty = false;
    const event = parsed(trimmed);
    if (event instanceof Error) this.#checkDamage(trimmed, number);
    else if (event.type === "run" || event.type === "client-run") this.#checkRun(event, number);
    else this.#hasEnd ||= event.type === "ended";
    return event;
  }

  /**
   * Throws if the file had content but no run. Call it after the last line. An empty file is valid, because a run may
   * be killed at its start.
   */
  checkEnd(): void {
    if (!this.#isEmpty && !this.#hasRun && !this.#hasEnd) throw this.#noHistory();
  }

  #checkOpening(text: string, number: number): void {
    if (number === 1) this.#hint = hintFor(text);
    this.#openingBytes += text.length;
    if (number > OPENING_MAX.lines || this.#openingBytes > OPENING_MAX.bytes) throw this.#noHistory();
  }

  #checkDamage(text: string, number: number): void {
    if (LATER_RUN.test(text)) throw this.#secondRun(number);
    this.#hasCutEvent ||= text.startsWith('{"type":');
    this.#damagedLines += 1;
    if (this.#damagedLines <= DAMAGED_LINES_MAX) return;
    throw this.#noHistory(`more than ${DAMAGED_LINES_MAX} lines without an event up to line ${number}`);
  }

  #checkRun(event: AnyEvent, number: number): void {
    if (!(event.run instanceof Object)) {
      if (this.#hasRun) return;
      throw this.#noHistory();
    }
    if (this.#hasRun || this.#hasEnd || this.#hasCutEvent) throw this.#secondRun(number);
    this.#hasRun = true;
    // Reject later formats, because their fields may have different meanings.
    const latest = event.type === "run" ? HISTORY_FORMAT : CLIENT_HISTORY_FORMAT;
    if (event.format === latest || isFormat1(event)) return;
    throw new Failure(
      "usage",
      `${this.#path}: found a history of format ${JSON.stringify(event.format)}, expected at most format ${latest}: check it with the version of idemproof that wrote it`,
    );
  }

  #secondRun(number: number): Failure {
    return new Failure(
      "usage",
      `${this.#path}: found the start of a second run in line ${number}, expected the history of one run: split the file there, and check each history on its own`,
    );
  }

  #noHistory(found = "no event that starts a run"): Failure {
    return new Failure(
      "usage",
      `${this.#path}: found ${found}, expected a history.ndjson as a run writes it${this.#hint}`,
    );
  }
}

function parsed(text: string): AnyEvent | Error {
  try {
    const value: Partial<AnyEvent> | null = JSON.parse(text);
    if (value?.type !== undefined && typeof value.at === "number") return value as AnyEvent;
    return new Error("valid JSON, but not an event with a type and a time");
  } catch (error) {
    return error as SyntaxError;
  }
}

/** Suggests how to fix an unreadable file. `firstLine` was decoded as UTF-8, so invalid bytes appear as U+FFFD. */
function hintFor(firstLine: string): string {
  if (firstLine.startsWith("\x1f\ufffd")) return ": the file is compressed, so unpack it with gunzip first";
  if (firstLine.slice(0, 8).includes('{\0"')) return ": the file is UTF-16, so save it as UTF-8";
  if (firstLine.includes("}\r{")) return ": its lines end with CR, so save it with LF or CRLF";
  return ": name that file of the report folder, unchanged, with one event in each line";
}
