/** Plays the lines of the snapshot again, and finds the steps that had no effect there and now book. */

import { hasEffect, stateName } from "../../../../model/run/object-states.ts";
import type { SavedState, StepOutcome } from "../../../../model/target/saved-state.ts";
import { atLimitOf } from "./repeat-limit.ts";
import { stepNamed, TO_LIMIT } from "./steps.ts";
import type { Passage, Visit, Walker } from "./walker.ts";

export interface LostGuard {
  readonly passage: Passage;
  readonly line: SavedState;
  readonly was: StepOutcome;
  /** The step without an effect in the line, if the booking only follows it. */
  readonly opening?: Passage;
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
      else if (passage.outcome === "runs") lost.push(...(await reopenedBy(walker, passage, line)));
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

/**
 * A step that newly runs may book nothing itself, and only let a paid object be paid again. So the steps of the line follow
 * once more. One that books a row or makes a call is left out, because it may pay for the second round.
 */
async function reopenedBy(walker: Walker, opening: Passage, line: SavedState): Promise<readonly LostGuard[]> {
  const { path } = opening.from;
  const last = path.findLast(movesAmount);
  const [booking] = last?.moves ?? [];
  if (!last || !booking) return [];
  const { name } = last.step;
  if (walker.saved.some(({ after, steps }) => after.includes(name) && steps[name] === "books")) return [];
  const booksAlike = ({ moves: [one] }: Passage): boolean =>
    one?.site === booking.site && one.amount === booking.amount;
  const steps = new Map([last, ...walker.passages.filter(booksAlike)].map(({ step }) => [step.name, step]));
  const onlyReserves = (one: Passage): boolean =>
    !reverses(last, one) && one.moves.every(({ amount, now }) => amount === undefined || now !== undefined);
  let visit = opening.to;
  for (const earlier of [undefined, ...path.slice(0, path.indexOf(last)).filter(onlyReserves)]) {
    const taken = earlier && (await walker.take(visit, earlier.step));
    if (taken && hasEffect(taken.outcome)) visit = taken.to;
    for (const step of steps.values()) {
      const was = line.steps[step.name];
      const passage = was && !hasEffect(was) && (await walker.take(visit, step));
      if (was && passage && booksAlike(passage)) return [{ passage, line, was, opening }];
    }
  }
  return [];
}

/** Whether `later` moves an amount of `earlier` back, or sends an amount to another route of a provider. */
export function reverses(later: Passage, earlier: Passage): boolean {
  const [[ours], [theirs]] = [later.moves, earlier.moves];
  if (ours?.isCall && theirs?.isCall && ours.site !== theirs.site && ours.amount === theirs.amount) return true;
  return later.moves.some(({ site, amount = 0 }) =>
    earlier.moves.some((one) => one.site === site && amount * (one.amount ?? 0) < 0),
  );
}

export function movesAmount({ moves }: Passage): boolean {
  return moves.some(({ amount }) => amount !== undefined);
}
