/** A replica that does not start again after a fault is a loss of the target. The environment is still whole. */
import { Failure } from "../core/fail.ts";

/** The earlier lines of its log are mostly those of the process that the fault ended. */
const LINES_SHOWN = 3;

/** The message is one line, because it becomes a reason of the verdict. */
export function failedRestart(cause: Failure, scenario: string): Failure {
  const log = cause.log?.split("\n") ?? [];
  const last = log.slice(-LINES_SHOWN).map((line) => line.trim());
  return new Failure("target-lost", `at a restart in ${scenario}, ${cause.headline} ${last.join(" | ")}`.trim(), {
    cause,
  });
}
