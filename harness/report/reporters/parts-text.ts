/** The parts of a target file, each with its result. */

import { isJoined } from "../parts/report-parts.ts";
import type { Report } from "../report.ts";

const WORDS = {
  pass: "passed",
  fail: "failed",
  inconclusive: "inconclusive",
  skip: "had nothing to check",
  untested: "not tested",
};

/** Such as `parts: operations passed, deliveries failed`. None for a file with one part. */
export function partsLines(report: Report): readonly string[] {
  if (!isJoined(report) || report.whole === undefined) return [];
  const words = report.shard === undefined ? WORDS : { ...WORDS, pass: "without a new violation" };
  return [`parts: ${report.whole.parts.map(({ name, result }) => `${name} ${words[result]}`).join(", ")}`];
}
