/**
 * Finds the timestamp columns that must not be backdated to simulate elapsed time, because the service derives a key
 * or a signature from them.
 *
 * A trial that passes while a column stays unchanged does not prove that. The column may be the time of a lock, and
 * then the code that takes over an expired lock just did not run. So a rerun moves the column forward by a second, and
 * waits for that second. The age of the row is then the same, and only the stored value differs. If the trial fails
 * again, the service depends on that value.
 */

import { isWrong } from "../ending/ending.ts";
import type { Advance } from "../learnt.ts";
import type { RouteSetting } from "../route-setting.ts";
import type { Played } from "../trial-player.ts";

/** The most columns to try one by one. Each costs another run of the trial. */
const COLUMNS_MAX = 4;
/** The most reruns for each advance. A failure may depend on which process recovers the work first. */
const ADVANCED_PLAYS_MAX = 2;
const SECOND = { ms: 1_000, waitMs: 1_000 };
/** This also changes a key that has only the date. But it changes the age of the row too, so it proves less. */
const OVER_A_YEAR = { ms: 400 * 86_400_000, waitMs: 0 };

export interface KeptTimes {
  readonly sites: readonly string[];
  /** False if the service may depend on the age of the row instead, which would be a defect. */
  readonly isProved: boolean;
}

type PlayAgain = () => Promise<Played | null>;

/**
 * Reruns the failed trial `wrong` with some timestamps left unchanged, and returns the columns whose change caused the
 * failure. `playAgain` resolves to null if the rerun misses its breakpoint.
 */
export async function learnKeptTimes(
  { learnt }: RouteSetting,
  wrong: Played,
  playAgain: PlayAgain,
): Promise<KeptTimes | undefined> {
  const { isChangedByAge, agedTimes } = wrong.play;
  if (!isChangedByAge) return undefined;
  // Try only timestamps of past events. Deadlines must still be backdated, or no lease would expire.
  const stamps = [...agedTimes].flatMap(([site, isStamp]) => (isStamp ? site : []));
  const choices = [...stamps.slice(0, COLUMNS_MAX).map((one) => [one]), ...(stamps.length > 1 ? [stamps] : [])];
  const known = learnt.keptTimes;
  const failsWith = (advance: Advance): Promise<boolean> => {
    learnt.advance = advance;
    return failsAlike(wrong, playAgain).finally(() => {
      learnt.advance = undefined;
    });
  };
  for (const sites of choices.filter(({ length }) => length < agedTimes.size)) {
    learnt.keptTimes = new Set([...known, ...sites]);
    if (!hasRecoveredByAge(await playAgain())) continue;
    if (await failsWith({ sites, ...SECOND })) return { sites, isProved: true };
    if (await failsWith({ sites, ...OVER_A_YEAR })) return { sites, isProved: false };
  }
  learnt.keptTimes = known;
  return undefined;
}

function hasRecoveredByAge(played: Played | null): boolean {
  return played !== null && !isWrong(played.review) && played.play.isChangedByAge && played.play.open.length === 0;
}

async function failsAlike(wrong: Played, playAgain: PlayAgain): Promise<boolean> {
  for (let left = ADVANCED_PLAYS_MAX; left > 0; left -= 1) {
    const again = await playAgain();
    if (again === null || !isWrong(again.review) || !again.play.isChangedByAge) continue;
    // The advanced column itself may count as a further difference.
    if (wrong.review.sites.every((site) => again.review.sites.includes(site))) return true;
  }
  return false;
}
