/**
 * Shrinks a group's failed trial. Each smaller version lacks one deviation from the baseline sequence: a fault, race,
 * reordering, or retry.
 */
import type { Ingredient } from "../../../model/run/recipe.ts";
import { isOverlap, type ObjectStep, type TrialPlan } from "../../../model/run/trial-plan.ts";
import { faultOf, inTurn, membersIn, trialOf } from "../../../model/run/trial-steps.ts";

/** The maximum number of smaller versions. A random trial has a few dozen. */
const VERSIONS_MAX = 500;
/** The cost of each deviation. Between trials with equally many, the one with more common deviations is preferred. */
const WEIGHTS = { fault: 1.3, overlap: 1.2, order: 1.1, retry: 1 };

type Steps = readonly ObjectStep[];

export interface TrialCut {
  readonly without: Ingredient;
  readonly plan: TrialPlan;
}

/** `clean` is the complete baseline sequence of the trial's flow. Its steps do not count as deviations. */
export function trialCuts(plan: TrialPlan, clean: Steps): readonly TrialCut[] {
  const cut = (without: Ingredient, steps: Steps): TrialCut => ({ without, plan: planOf(steps, plan, clean) });
  const { steps } = plan;
  const local = steps.flatMap((step, index): readonly TrialCut[] => {
    const replaced = (without: Ingredient, some: Steps) => cut(without, steps.toSpliced(index, 1, ...some));
    const members = membersIn(step);
    if (step.do === "fail" && step.hasDuplicate) {
      const alone = replaced("overlap", [{ do: "fail", member: step.member, fault: step.fault }]);
      return [alone, replaced("fault", [{ do: "deliver", members: [step.member, step.member] }])];
    }
    if (step.do === "fail") return [replaced("fault", inTurn(members))];
    if (isRepeat(steps, index, clean)) return [replaced(plan.withheld ? "order" : "retry", []), ...inTurns()];
    if (step.do !== "deliver" || members.length < 3) return inTurns();
    const fewer = members.flatMap((one, at) =>
      members.indexOf(one) < at ? replaced("retry", [{ ...step, members: members.toSpliced(at, 1) }]) : [],
    );
    return [...fewer, ...inTurns()];

    function inTurns(): readonly TrialCut[] {
      if (!isRace(step, clean)) return [];
      const sorted = members.toSorted((one, other) => rankOf(one, clean) - rankOf(other, clean));
      // Do not reverse an `early` trial, because its event cannot exist before the request that causes it.
      const orders = plan.kind === "early" ? [sorted] : [sorted, sorted.toReversed()];
      return orders.map((order) => replaced("overlap", inTurn(order)));
    }
  });
  const all = [...local, ...(isReordered(steps, clean) ? [cut("order", inCleanOrder(steps, clean))] : [])];
  return [...new Map(all.map((one) => [nameOf(one.plan), one])).values()];
}

/** All trials that repeated cuts can produce, smallest first. */
export function smallerTrials(plan: TrialPlan, clean: Steps): readonly TrialPlan[] {
  const found = new Map([[nameOf(plan), plan]]);
  for (const one of found.values()) {
    if (found.size > VERSIONS_MAX) break;
    for (const cut of trialCuts(one, clean)) found.set(nameOf(cut.plan), cut.plan);
  }
  return [...found.values()].slice(1).sort((one, other) => weightOf(one.steps, clean) - weightOf(other.steps, clean));
}

export function nameOf({ steps }: TrialPlan): string {
  return JSON.stringify(steps);
}

/** Builds a trial and derives its kind from its steps, because the judge's checks depend on the kind. */
function planOf(steps: Steps, { kind: given, story, variant }: TrialPlan, clean: Steps): TrialPlan {
  const plan = trialOf("clean", steps, { ...(story !== undefined && { story }), ...(variant && { variant }) });
  if (variant !== undefined) return { ...plan, kind: given };
  if (faultOf(plan)) return { ...plan, kind: "fault" };
  const hasRace = steps.some((step) => isRace(step, clean));
  if (hasRace && given !== "order") return { ...plan, kind: given === "fault" ? "at-once" : given };
  if (isReordered(steps, clean)) return { ...plan, kind: "order" };
  if (hasRace) return { ...plan, kind: "at-once" };
  return steps.some((_, index) => isRepeat(steps, index, clean)) ? { ...plan, kind: "repeat" } : plan;
}

function weightOf(steps: Steps, clean: Steps): number {
  const members = steps.flatMap(membersIn);
  return (
    WEIGHTS.fault * steps.filter((step) => step.do === "fail").length +
    WEIGHTS.overlap * steps.filter((step) => isRace(step, clean)).length +
    WEIGHTS.order * Number(isReordered(steps, clean)) +
    WEIGHTS.retry * members.length
  );
}

function isRace(step: ObjectStep, clean: Steps): boolean {
  return isOverlap(step) && !clean.some((one) => JSON.stringify(one) === JSON.stringify(step));
}

/**
 * Whether all members of the step were delivered before. An event that is not in the baseline sequence belongs to the
 * setup, so it counts too.
 */
function isRepeat(steps: Steps, index: number, clean: Steps): boolean {
  const earlier = steps.slice(0, index).flatMap(membersIn);
  const members = steps.slice(index, index + 1).flatMap(membersIn);
  return members.every((one) => earlier.includes(one) || rankOf(one, clean) < 0);
}

function isReordered(steps: Steps, clean: Steps): boolean {
  const firsts = steps.filter((_, index) => !isRepeat(steps, index, clean));
  return inCleanOrder(steps, clean).some((step, index) => index < firsts.length && step !== firsts[index]);
}

/** Sorts the steps into the baseline order, with repeated deliveries last. */
function inCleanOrder(steps: Steps, clean: Steps): Steps {
  const rankAt = (step: ObjectStep, index: number): number =>
    isRepeat(steps, index, clean) ? clean.length : Math.min(...membersIn(step).map((one) => rankOf(one, clean)));
  return steps
    .map((step, index) => ({ step, rank: rankAt(step, index) }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ step }) => step);
}

function rankOf(member: string, clean: Steps): number {
  return clean.findIndex((step) => membersIn(step).includes(member));
}
