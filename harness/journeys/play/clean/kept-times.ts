/**
 * Finds the timestamp columns that must not be backdated to simulate elapsed time, because the service derives a key
 * or a signature from them. A column qualifies if a failed trial passes when only the other timestamps are backdated.
 */

import type { Play } from "../play.ts";
import type { CleanPlays } from "./clean-plays.ts";

/** The most columns to try one by one. Each costs another run of the trial. */
const COLUMNS_MAX = 4;

/**
 * Reruns the failed trial `wrong` with some timestamps left unchanged, and returns the columns that made it pass.
 * `playAgain` resolves to null if the rerun fails too.
 */
export async function learnKeptTimes(
  plays: CleanPlays,
  wrong: Play,
  playAgain: () => Promise<Play | null>,
): Promise<readonly string[]> {
  if (!wrong.isChangedByAge) return [];
  // Try only timestamps of past events. Deadlines must still be backdated, or no lease would expire.
  const stamps = [...wrong.agedTimes].flatMap(([site, isStamp]) => (isStamp ? site : []));
  const choices = [...stamps.slice(0, COLUMNS_MAX).map((one) => [one]), ...(stamps.length > 1 ? [stamps] : [])];
  const known = plays.keptTimes;
  for (const kept of choices.filter(({ length }) => length < wrong.agedTimes.size)) {
    plays.keptTimes = new Set([...known, ...kept]);
    const right = await playAgain();
    if (right?.isChangedByAge && right.open.length === 0) return kept;
  }
  plays.keptTimes = known;
  return [];
}
