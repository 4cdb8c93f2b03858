/**
 * Splits the steps that reproduce a failure into faults, which Idemproof must run, and requests that a person can send.
 */
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { attemptsIn } from "./sending/planned-attempts.ts";

/** A step that a person can perform: a group of concurrent requests, or a pause. */
export type ManualStep = readonly AttemptPlan[] | { readonly waitMs: number };

export interface DividedRecipe {
  readonly played: readonly Step[];
  readonly manual: readonly ManualStep[];
}

export function dividedRecipe(steps: readonly Step[]): DividedRecipe {
  const last = steps.findLastIndex(needsIdemproof);
  const [before, after] = [steps.slice(0, last + 1), manualSteps(steps.slice(last + 1))];
  const fault = steps[last];
  if (fault === undefined || after.some((step) => !("waitMs" in step))) return { played: before, manual: after };
  // Send only the first attempt, which the fault hits. Leave the retry to the user, because that is the request to
  // debug.
  const first = fault.do === "during" ? withoutRetries(fault) : fault;
  const retries = attemptsIn(before)
    .slice(-1)
    .map(({ condition: _, ...retry }) => [retry]);
  return { played: before.with(last, first), manual: retries };
}

function needsIdemproof(step: Step): boolean {
  const isPlain = ["send", "burst", "persist", "wait", "observe", "settle", "interleavings"].includes(step.do);
  return !isPlain || attemptsIn([step]).some(({ condition, abortAfterMs }) => condition || abortAfterMs !== undefined);
}

function withoutRetries(step: Extract<Step, { do: "during" }>): Step {
  const [only, other] = step.steps;
  const hitsOnce = step.fault.fault === "processor" ? step.fault.behaviours.length === 1 : step.fault.at !== undefined;
  if (!hitsOnce || only?.do !== "persist" || other !== undefined) return step;
  return { ...step, steps: [{ do: "send", attempts: only.attempts }] };
}

function manualSteps(steps: readonly Step[]): readonly ManualStep[] {
  return steps.flatMap((step): readonly ManualStep[] => {
    switch (step.do) {
      case "send":
        return step.attempts.map((attempt) => [attempt]);
      case "burst":
      case "persist":
        return [step.attempts];
      case "interleavings":
        return step.cases.slice(0, 1).flatMap(({ start, pair }) => (start === "fresh" ? [pair] : [[pair[0]], pair]));
      case "wait":
        return [{ waitMs: step.ms }];
      default:
        return [];
    }
  });
}
