/** Adds to the summary that `.ci/steps.sh` prints. Does nothing outside of `.ci/run`. */
import { appendFileSync } from "node:fs";

export function recordResult(kind: "passed" | "failed" | "skipped" | "retried", name: string): void {
  const path = process.env["IDEMPROOF_CI_RESULTS"];
  if (path) appendFileSync(path, `${kind} ${name.replaceAll(/[\s\p{Cc}]+/gu, " ")}\n`);
}
