/** Reads the summary of pytest, unittest, Jest, Vitest, Mocha, or `node --test`. */
import { stripVTControlCharacters } from "node:util";

const SUMMARIES = [
  /^FAILED \(.*\)$/gm,
  /^\s*Tests:? .*$/gm,
  /^=* ?\d+ \w+.* in [\d.]+ ?s.*$/gm,
  /^\s*\d+ failing$/gm,
  /^[#ℹ] fail \d+$/gm,
];
const COUNT = /\d+(?= (failed|failing|errors?)\b)|(?<=((?<!expected )failures|errors)=|fail )\d+/g;

/** 0: none has failed, or the summary has an unknown form. */
export function failureCountIn(output: string): number {
  const text = stripVTControlCharacters(output);
  const [line = ""] = SUMMARIES.flatMap((summary) => text.match(summary)?.slice(-1) ?? []);
  return (line.match(COUNT) ?? []).reduce((sum, count) => sum + Number(count), 0);
}
