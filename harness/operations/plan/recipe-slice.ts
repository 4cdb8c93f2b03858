/** Extracts from a scenario's plan the steps that involve the given operations, for minimising a failure. */
import { grouped } from "../../core/grouped.ts";
import { allSteps, requestsIn } from "../../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { edited, tidied, unwrapped } from "./recipe-edit.ts";

/** The step types that a recipe may contain. A plan with any other type is not minimised. */
const DIVISIBLE: readonly string[] = [
  "send",
  "burst",
  "start",
  "join",
  "together",
  "persist",
  "during",
  "while-fired",
  "wait",
  "until-fired",
  "observe",
  "settle",
] satisfies Step["do"][];

export function isDivisible(plan: readonly Step[]): boolean {
  return allSteps(plan).every((step) => DIVISIBLE.includes(step.do));
}

export interface Slicing {
  /** The names of the operations to keep. */
  readonly operations: ReadonlySet<string>;
  readonly replicas: number;
  /** Whether to keep `observe` steps, because only a reading during the scenario shows the failure. */
  readonly observes: boolean;
}

export function sliceOf(plan: readonly Step[], { operations, replicas, observes }: Slicing): readonly Step[] {
  const isOwn = ({ operation }: AttemptPlan): boolean => operations.has(operation);
  const hasOwn = (step: Step): boolean => requestsIn([step]).some(isOwn);
  const isForeign = (step: Step): boolean => requestsIn([step]).length > 0 && !hasOwn(step);
  // Keep only this round of the plan. Waits and faults beyond the nearest unrelated requests belong to other rounds.
  const from = plan.slice(0, plan.findIndex(hasOwn)).findLastIndex(isForeign) + 1;
  const last = plan.findLastIndex(hasOwn);
  const until = plan.findIndex((step, index) => index > last && isForeign(step));
  const own = edited(plan.slice(from, until < 0 ? undefined : until), {
    attempt: (attempt) => (isOwn(attempt) ? { ...attempt } : null),
    step: (step, original) => {
      if (step.do === "during" && isForeign(original)) return unwrapped(step);
      if (step.do === "observe") return observes ? [step] : [];
      if (step.do !== "burst") return [step];
      const { meetsHolders: _, ...burst } = step;
      return [burst];
    },
  });
  return withReplicas(tidied(own), replicas);
}

/** Pins each attempt to a replica. Otherwise removing one attempt would move all later ones to other replicas. */
function withReplicas(steps: readonly Step[], replicas: number): readonly Step[] {
  const hasFault = allSteps(steps).some((step) => step.do === "during");
  let turn = 0;
  const placed = (attempt: AttemptPlan): AttemptPlan => {
    const replica = attempt.replica ?? turn % replicas;
    turn = replica + 1;
    return { ...attempt, replica };
  };
  return edited(steps, {
    // Leaves retries (`persist`) unpinned if the plan has a fault, because they must be able to reach any replica.
    step: (step) =>
      "attempts" in step && !(hasFault && step.do === "persist")
        ? [{ ...step, attempts: step.attempts.map(placed) }]
        : [step],
  });
}

/** A first guess at the minimal plan, which saves trials: send each operation once and retry it once, without waits. */
export function shortened(slice: readonly Step[]): readonly Step[] {
  const requests = requestsIn(slice);
  const retries = allSteps(slice).flatMap((step) => (step.do === "persist" && !step.only ? step.attempts : []));
  const kept = [...grouped(requests, ({ operation }) => operation).values()].flatMap(([first, ...later]) => [
    first,
    ...(later.some((one) => retries.includes(one)) ? later.filter((one) => retries.includes(one)) : later).slice(0, 1),
  ]);
  const short = slice.filter((step) => step.do !== "wait");
  return tidied(edited(short, { attempt: (attempt) => (kept.includes(attempt) ? attempt : null) }));
}
