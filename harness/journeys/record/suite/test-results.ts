/** Reads the output of pytest, unittest, Jest, Vitest, Mocha, or `node --test`. */

import { stripVTControlCharacters } from "node:util";
import { isErrorLine } from "../../../service/process/log-errors.ts";

const SUMMARIES = [
  /^FAILED \(.*\)$/gm,
  /^\s*Tests:? .*$/gm,
  /^=* ?\d+ \w+.* in [\d.]+ ?s.*$/gm,
  /^\s*\d+ failing$/gm,
  /^[#ℹ] fail \d+$/gm,
];
const COUNT = /\d+(?= (failed|failing|errors?)\b)|(?<=((?<!expected )failures|errors)=|fail )\d+/g;

/** Test runners put these marks before the lines of an error. */
const PREFIX = /^\s*(E {2,}|# )?/;
const EXCEPTION = /^([\w.$]*(Error|Exception)\b( \[\w+\])?|error|FATAL|[\w.]+\.(exceptions|errors)\.\w+): +[^|\s]/;
const STACK_LINE = /^(at |stack: |File "|[-_=]{3}|$)/;
const ERROR_LINES = 8;
const LINE_CHARACTERS_MAX = 300;

/** The first error with the lines that continue it, or else the last lines of the output. */
export function firstErrorIn(output: string): string {
  const lines = stripVTControlCharacters(output)
    .split("\n")
    .map((line) => line.replace(PREFIX, "").trim().slice(0, LINE_CHARACTERS_MAX));
  const exception = lines.findIndex((line) => EXCEPTION.test(line));
  // Jest writes the name of a failed test, an empty line, and then the message without the name of its class.
  const ofJest = lines.findIndex((line, at) => line !== "" && /^● (?!Console)/.test(lines[at - 2] ?? ""));
  const ofPytest = stripVTControlCharacters(output)
    .split("\n")
    .findIndex((line) => /^E {3}/.test(line));
  const [first = lines.findIndex(isErrorLine)] = [exception, ofJest, ofPytest]
    .filter((at) => at >= 0)
    .sort((one, other) => one - other);
  if (first < 0) return lines.filter(Boolean).slice(-ERROR_LINES).join("\n");
  const error = lines.slice(first, first + ERROR_LINES);
  const end = error.findIndex((line, at) => at > 0 && STACK_LINE.test(line));
  return error.slice(0, end < 0 ? undefined : end).join("\n");
}

/** Returns 0 if no test has failed, or if the summary has an unknown form. */
export function failureCountIn(output: string): number {
  const text = stripVTControlCharacters(output);
  const [line = ""] = SUMMARIES.flatMap((summary) => text.match(summary)?.slice(-1) ?? []);
  return (line.match(COUNT) ?? []).reduce((sum, count) => sum + Number(count), 0);
}
