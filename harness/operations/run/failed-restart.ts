/** A replica that fails to restart after a fault counts as a lost target, not as a failed environment. */
import { Failure } from "../../core/fail.ts";

/** Only the end of the log is shown. Earlier lines mostly come from the process that the fault killed. */
const LINES_SHOWN = 3;

/**
 * Builds the error for a failed restart. Its message has one line, because the report shows it as a reason for the
 * verdict.
 */
export function failedRestart(cause: Failure, scenario: string): Failure {
  const log = cause.log?.split("\n") ?? [];
  const last = log.slice(-LINES_SHOWN).map((line) => line.trim());
  return new Failure("target-lost", `at a restart in ${scenario}, ${cause.headline} ${last.join(" | ")}`.trim(), {
    cause,
  });
}
