/** A test fails if a replica or a worker behind it has ended. Its message must then name that process first. */
import { exitInWords } from "../process/exit-in-words.ts";
import { failedLines } from "../process/log-excerpt.ts";
import type { RunningTarget } from "../running-target.ts";
import { endOfLog, fixLine, likelyFix } from "../start/likely-fix.ts";

/** The beginning of that message, or "". `since`: when the test began, by `performance.now()`. */
export async function failedProcessText(
  { workers, ended }: Pick<RunningTarget, "workers" | "ended">,
  since: number,
): Promise<string> {
  const replica = ended();
  if (replica !== null) return `${replica}\nAfter that, `;
  for (const { given, supervised } of workers?.all ?? []) {
    const { process, at = 0 } = supervised.lastFailure ?? {};
    // A worker may fail before the replicas have created its tables, and then run well.
    if (!process?.exit || (at < since && process !== supervised.process)) continue;
    const fix = fixLine(likelyFix(await endOfLog(process.log))?.text);
    return `start.beside.${given} ended with ${exitInWords(process.exit)}; its last lines:\n${await failedLines(process)}${fix}\nAfter that, `;
  }
  return "";
}
