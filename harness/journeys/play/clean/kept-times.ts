/**
 * Real time changes no stored value, but an ageing does. That breaks a service which builds a key or a signature from a
 * stored time. An experiment finds such a column: the trial recovers, and is right, if only the other times age.
 */

import type { Play } from "../play.ts";
import type { CleanPlays } from "./clean-plays.ts";

/** Each costs a play. */
const COLUMNS_MAX = 4;

/**
 * `wrong`: a play that has ended wrong. `playAgain` resolves to the next play if that is right. Resolves to the columns
 * that no longer age for this route.
 */
export async function learnKeptTimes(
  plays: CleanPlays,
  wrong: Play,
  playAgain: () => Promise<Play | null>,
): Promise<readonly string[]> {
  if (!wrong.isChangedByAge) return [];
  // Deadlines must keep ageing, or nothing would recover.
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
