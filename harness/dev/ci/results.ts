/** Records results for the summary that `.ci/steps.sh` prints. Does nothing outside `.ci/run`. */
import { appendFileSync } from "node:fs";

/** `left` is a check that this seed leaves out. `file` gives the duration in seconds and the name of a test file. */
type Kind = "passed" | "failed" | "skipped" | "retried" | "left" | "file";

export function recordResult(kind: Kind, name: string): void {
  const path = process.env["IDEMPROOF_CI_RESULTS"];
  if (path) appendFileSync(path, `${kind} ${name.replaceAll(/[\s\p{Cc}]+/gu, " ")}\n`);
}
