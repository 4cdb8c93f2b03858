/** Plays the lines of the snapshot again, and finds the steps that had no effect there and now book. */

import type { SavedState, StepOutcome } from "../../../model/target/saved-state.ts";
import { hasEffect, stateName } from "../../../model/run/object-states.ts";
import { atLimitOf } from "./repeat-limit.ts";
import { stepNamed, TO_LIMIT } from "./steps.ts";
import type { Passage, Visit, Walker } from "./walker.ts";

export interface LostGuard {
  readonly passage: Passage;
  readonly line: SavedState;
  readonly was: StepOutcome;
}

export interface SavedCheck {
  readonly lost: readonly LostGuard[];
  readonly unchecked: readonly string[];
}

/** Each line is played by its own steps, so it does not matter which states the search tells apart today. */
export async function checkSaved(walker: Walker): Promise<SavedCheck> {
  const lost: LostGuard[] = [];
  const unchecked = new Set<string>();
  for (const line of walker.saved) {
    const visit = await visitAfter(walker, line.after);
    if (!visit?.path.every(({ outcome }) => hasEffect(outcome))) {
      unchecked.add(stateName(line.after));
      continue;
    }
    for (const [name, was] of Object.entries(line.steps).filter(([, one]) => !hasEffect(one))) {
      const step = stepNamed(walker.kind, name);
      const passage = step && (await walker.take(visit, step));
      if (passage === undefined) unchecked.add(stateName(line.after));
      else if (passage.outcome === "books") lost.push({ passage, line, was });
      else if (passage.outcome === "runs") lost.push(...reopenedBy(walker, passage, line));
    }
  }
  return { lost, unchecked: [...unchecked] };
}

/** Undefined if one of the steps can no longer be sent. */
export async function visitAfter(walker: Walker, names: readonly string[]): Promise<Visit | undefined> {
  let visit: Visit | undefined = await walker.start();
  for (const name of names) {
    const step = stepNamed(walker.kind, name.replace(TO_LIMIT, ""));
    if (!step || !visit) return undefined;
    visit = name.endsWith(TO_LIMIT) ? await atLimitOf(walker, visit, step, true) : (await walker.take(visit, step))?.to;
  }
  return visit;
}

/** A step that newly runs may book nothing itself, and only let a paid object be paid again. */
function reopenedBy({ passages, saved }: Walker, opening: Passage, line: SavedState): readonly LostGuard[] {
  return passages.flatMap((passage) => {
    const { name } = passage.step;
    const was = line.steps[name];
    if (was === undefined || hasEffect(was) || !passage.from.path.includes(opening) || !movesAmount(passage)) return [];
    const hasRepeated = saved.some(({ after, steps }) => after.includes(name) && steps[name] === "books");
    const last = passage.from.path.findLast(movesAmount);
    const isSecond = last?.step.name === name && opening.from.path.includes(last);
    return isSecond && !hasRepeated ? { passage, line, was } : [];
  });
}

export function movesAmount({ moves }: Passage): boolean {
  return moves.some(({ amount }) => amount !== undefined);
}
