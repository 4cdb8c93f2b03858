/**
 * Finds a new defect that an old one on the merge base would hide, because both have the same route, kind of trial, and
 * table. The new defect differs in its request, starting state, statement, or column.
 */
import type { RouteGroup } from "../../model/run/route-group.ts";
import { isSameDisturbance, isSameTrial, type TrialId, trialIdOf } from "../../model/run/trial-id.ts";
import { placeOfWrong } from "../../model/run/wrong-place.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

/** How one trial has left one table or call. */
interface Outcome {
  readonly id: TrialId;
  readonly isWrong: boolean;
  readonly isConfirmed: boolean;
  /** The wrong columns. Empty for a burst, because its wrong columns vary from run to run. */
  readonly columns: readonly string[];
}

/** Both lists have the requests of one route. `wrong` is a label such as `orders: extra`. */
export function isWorseThanBase(
  ofBranch: readonly RouteGroup[],
  ofBase: readonly RouteGroup[],
  { trial, wrong }: { readonly trial: string; readonly wrong: string },
): boolean {
  const changes = ofBase.flatMap(({ trials }) => trials.flatMap(({ end }) => end.changes));
  const written = changes.filter(({ place }) => place === placeOfWrong(wrong));
  const before = outcomesOf(ofBase, wrong);
  // If the base lacks this harm, there is nothing to compare. The defect is then old only if its table was renamed.
  if (!before.some(({ isWrong }) => isWrong)) return false;
  const now = outcomesOf(ofBranch, wrong).filter(
    ({ id, isWrong, isConfirmed }) => id.name === trial && isWrong && isConfirmed,
  );
  const columns = written.flatMap(({ cells }) => Object.keys(cells));
  return now.some((one) => wasRight(one, now, before)) || hasNewColumn(now, before, columns);
}

/** Whether this trial passed on the base. The branch must also fail at more statements, or one has only moved. */
function wasRight({ id }: Outcome, now: readonly Outcome[], before: readonly Outcome[]): boolean {
  const same = before.filter((one) => isSameTrial(one.id, id));
  const countIn = (all: readonly Outcome[]): number =>
    new Set(all.filter((one) => one.isWrong && isSameDisturbance(one.id, id)).map((one) => one.id.nth)).size;
  return same.length > 0 && same.every(({ isWrong }) => !isWrong) && countIn(now) > countIn(before);
}

/** Whether the branch has a new wrong column. One that the base lacks and that replaces a wrong one is a rename. */
function hasNewColumn(now: readonly Outcome[], before: readonly Outcome[], ofBase: readonly string[]): boolean {
  const columnsIn = (all: readonly Outcome[]) => [...new Set(all.flatMap(({ columns }) => columns))];
  const [wrong, old] = [columnsIn(now), columnsIn(before)];
  const added = wrong.filter((column) => !old.includes(column));
  return old.length > 0 && added.some((column) => ofBase.includes(column) || wrong.length > old.length);
}

function outcomesOf(groups: readonly RouteGroup[], wrong: string): readonly Outcome[] {
  return groups.flatMap((group) =>
    [...assessmentsOf(group)].flatMap(([{ kind, end }, assessment]): Outcome | [] => {
      if (end.identity === undefined) return [];
      const columns = assessment.differences.flatMap(({ level, difference: { change, column } }) =>
        level === "failure" && change.place === placeOfWrong(wrong) ? (column?.split("/", 1) ?? []) : [],
      );
      return {
        id: trialIdOf(group.name, end.identity, end.start),
        isWrong: wrongPlacesOf(assessment).includes(wrong),
        isConfirmed: end.isSecondPlay === true,
        columns: kind === "at-once" ? [] : columns,
      };
    }),
  );
}
