/** Finds the repeats that differ from the snapshot in a way that raises a question. */

import { effectOfSaved, SAME_STATUS, type SavedRepeat } from "./journeys.ts";

/**
 * For each entry of `now`: the saved value from which it differs in a way that raises a question, if any.
 * Tests may add, remove, or reorder the requests of a route, so the entries are paired by value and not by position.
 * An undefined entry was not tested, and may stand for any saved value.
 */
export function changedRepeats(
  was: readonly SavedRepeat[],
  now: readonly (SavedRepeat | undefined)[],
): readonly (SavedRepeat | undefined)[] {
  const left = [...was];
  const open = new Map([...now.entries()].flatMap(([at, one]) => (one ? [[at, one] as const] : [])));
  const pairOff = (fits: (before: SavedRepeat, one: SavedRepeat) => boolean): void => {
    for (const [at, one] of open) {
      const found = left.findIndex((before) => fits(before, one));
      if (found < 0) continue;
      left.splice(found, 1);
      open.delete(at);
    }
  };
  pairOff((before, one) => before === one);
  pairOff((before, one) => before === effectOfSaved(one));
  pairOff((before, one) => !raisesQuestion(before, one));
  const lost = left.slice(now.filter((one) => one === undefined).length);
  return now.map((_, at) => (open.has(at) ? lost.shift() : undefined));
}

/**
 * Whether to ask the user about this change. A safe repeat that now runs again is a failure. A server error may have been
 * an accident, so a repeat that now runs again in its place is a question.
 */
function raisesQuestion(was: SavedRepeat, now: SavedRepeat): boolean {
  if (now === "runs-again") return was === "server-error";
  if (now === was) return false;
  if (was === "refused") return now !== "server-error";
  return effectOfSaved(was) === "same-response" && now !== SAME_STATUS;
}
