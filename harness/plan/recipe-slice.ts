/** The part of a scenario's plan that concerns some of its operations. */
import { grouped } from "../core/grouped.ts";
import { allSteps, requestsIn } from "../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../model/run/scenario.ts";
import { edited, tidied, unwrapped } from "./recipe-edit.ts";

/** A recipe can be made of these steps. A plan with any other is not taken apart. */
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
  /** By their names in the plan. */
  readonly operations: ReadonlySet<string>;
  readonly replicas: number;
  /** The failure shows only in a reading during the scenario. */
  readonly observes: boolean;
}

export function sliceOf(plan: readonly Step[], { operations, replicas, observes }: Slicing): readonly Step[] {
  const isOwn = ({ operation }: AttemptPlan): boolean => operations.has(operation);
  const hasOwn = (step: Step): boolean => requestsIn([step]).some(isOwn);
  const isForeign = (step: Step): boolean => requestsIn([step]).length > 0 && !hasOwn(step);
  // A plan has rounds. The waits and faults of the other rounds lie beyond their requests.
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

/** Names the replica of each attempt. Otherwise, leaving one out would send all later ones elsewhere. */
function withReplicas(steps: readonly Step[], replicas: number): readonly Step[] {
  const hasFault = allSteps(steps).some((step) => step.do === "during");
  let turn = 0;
  const placed = (attempt: AttemptPlan): AttemptPlan => {
    const replica = attempt.replica ?? turn % replicas;
    turn = replica + 1;
    return { ...attempt, replica };
  };
  return edited(steps, {
    // After a fault, a client that retries must be able to reach every replica.
    step: (step) =>
      "attempts" in step && !(hasFault && step.do === "persist")
        ? [{ ...step, attempts: step.attempts.map(placed) }]
        : [step],
  });
}

/** A guess that saves trials: each operation is sent once and retried once, without waits between the steps. */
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
