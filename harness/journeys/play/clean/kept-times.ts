/**
 * Finds the timestamp columns that must not be backdated to simulate elapsed time, because the service derives a key
 * or a signature from them.
 *
 * A trial that passes while a column stays unchanged does not prove that. The column may be the time of a lock, and
 * then the code that takes over an expired lock just did not run. So the trial must also fail in the same way when the
 * column moves forward. A derived key changes in both directions, but a lock expires in only one.
 */

import { isWrong } from "../ending/ending.ts";
import type { Played } from "../trial-player.ts";
import type { CleanPlays } from "./clean-plays.ts";

/** The most columns to try one by one. Each costs another run of the trial. */
const COLUMNS_MAX = 4;
/** The most reruns with a column moved forward. A failure may depend on which process recovers the work first. */
const ADVANCED_PLAYS_MAX = 2;

type PlayAgain = () => Promise<Played | null>;

/**
 * Reruns the failed trial `wrong` with some timestamps left unchanged, and returns the columns whose change caused the
 * failure. `playAgain` resolves to null if the rerun misses its breakpoint.
 */
export async function learnKeptTimes(
  plays: CleanPlays,
  wrong: Played,
  playAgain: PlayAgain,
): Promise<readonly string[]> {
  const { isChangedByAge, agedTimes } = wrong.play;
  if (!isChangedByAge) return [];
  // Try only timestamps of past events. Deadlines must still be backdated, or no lease would expire.
  const stamps = [...agedTimes].flatMap(([site, isStamp]) => (isStamp ? site : []));
  const choices = [...stamps.slice(0, COLUMNS_MAX).map((one) => [one]), ...(stamps.length > 1 ? [stamps] : [])];
  const known = plays.keptTimes;
  for (const kept of choices.filter(({ length }) => length < agedTimes.size)) {
    plays.keptTimes = new Set([...known, ...kept]);
    if (!hasRecoveredByAge(await playAgain())) continue;
    plays.advancedTimes = new Set(kept);
    const isDerived = await failsAlike(wrong, playAgain).finally(() => {
      plays.advancedTimes = new Set();
    });
    if (isDerived) return kept;
  }
  plays.keptTimes = known;
  return [];
}

function hasRecoveredByAge(played: Played | null): boolean {
  return played !== null && !isWrong(played.review) && played.play.isChangedByAge && played.play.open.length === 0;
}

async function failsAlike(wrong: Played, playAgain: PlayAgain): Promise<boolean> {
  for (let left = ADVANCED_PLAYS_MAX; left > 0; left -= 1) {
    const again = await playAgain();
    if (again === null || !isWrong(again.review) || !again.play.isChangedByAge) continue;
    if (String(again.review.sites) === String(wrong.review.sites)) return true;
  }
  return false;
}
