/** If a test fails because a replica or a worker has exited, the error message must name that process first. */
import { exitInWords } from "../process/exit-in-words.ts";
import { failedLines } from "../process/log-excerpt.ts";
import type { RunningTarget } from "../running-target.ts";
import { endOfLog, fixLine, likelyFix } from "../start/likely-fix.ts";

/** The prefix for that error message, or "". `since` is the `performance.now()` time at which the test began. */
export async function failedProcessText(
  { workers, ended }: Pick<RunningTarget, "workers" | "ended">,
  since: number,
): Promise<string> {
  const replica = ended();
  if (replica !== null) return `${replica}\nAfter that, `;
  for (const { given, supervised } of workers?.all ?? []) {
    const { process, at = 0 } = supervised.lastFailure ?? {};
    // Ignore a failure from before the test if the worker has restarted. It may only have started before its tables
    // existed.
    if (!process?.exit || (at < since && process !== supervised.process)) continue;
    const fix = fixLine(likelyFix(await endOfLog(process.log))?.text);
    return `start.beside.${given} ended with ${exitInWords(process.exit)}; its last lines:\n${await failedLines(process)}${fix}\nAfter that, `;
  }
  return "";
}
