/** The parts of a log that an error message shows. They have no colour codes. */
import { readFile } from "node:fs/promises";
import { stripVTControlCharacters } from "node:util";
import { errorsBefore } from "./log-errors.ts";

const TAIL_LINES = 20;
const LINE_CHARACTERS_MAX = 400;

/** Reads a log from the offset `fromByte`, without colour codes. Returns an empty string if the file is missing. */
export async function logText(log: string, fromByte = 0): Promise<string> {
  const bytes = await readFile(log).catch(() => Buffer.alloc(0));
  return stripVTControlCharacters(bytes.toString("utf8", fromByte));
}

export async function lastLines(log: string): Promise<string> {
  const lines = linesOf(await logText(log)).slice(-TAIL_LINES);
  return lines.join("").trim() === "" ? "    (it wrote nothing)" : indented(lines);
}

/** The last log lines of a failed process, preceded by earlier error lines that a long stack trace pushed out. */
export async function failedLines({ log, logFromByte }: { log: string; logFromByte?: number }): Promise<string> {
  const lines = linesOf(await logText(log, logFromByte));
  const errors = errorsBefore(lines.slice(0, -TAIL_LINES), lines.slice(-TAIL_LINES));
  const tail = await lastLines(log);
  return errors.length === 0 ? tail : `${indented([...errors, "[…]"])}\n${tail}`;
}

function linesOf(text: string): readonly string[] {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => line.slice(0, LINE_CHARACTERS_MAX));
}

function indented(lines: readonly string[]): string {
  return lines.map((line) => `    ${line}`).join("\n");
}
