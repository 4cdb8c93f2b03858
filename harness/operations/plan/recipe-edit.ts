/** Rewrites the steps of a plan, and removes steps that become unnecessary. */
import type { FaultStep } from "../../model/run/fault.ts";
import { allSteps, hasFault, requestsIn } from "../../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";

export interface Edit {
  /** Return null to remove the attempt. */
  readonly attempt?: (attempt: AttemptPlan) => AttemptPlan | null;
  /** The children of `step` are already edited. `original` is the step from the input plan. */
  readonly step?: (step: Step, original: Step) => readonly Step[];
}

export function edited(steps: readonly Step[], edit: Edit): readonly Step[] {
  const inner = (some: readonly Step[]): readonly Step[] => edited(some, edit);
  const withParts = (step: Step): readonly Step[] => {
    if (step.do === "during") {
      // Drop `afterSuccessOf`. A recipe contains only operations that ran, so its faults are unconditional.
      const { meanwhile = [], afterSuccessOf: _, ...rest } = step;
      const later = inner(meanwhile);
      return [{ ...rest, steps: inner(step.steps), ...(later.length > 0 && { meanwhile: later }) }];
    }
    if (step.do === "together") {
      const lanes = step.lanes.map(inner).filter((lane) => lane.length > 0);
      return lanes.length > 1 ? [{ ...step, lanes }] : lanes.flat();
    }
    if (step.do === "while-fired")
      return inner(step.injections).map((one) =>
        one.do === "during" ? { do: "while-fired", injections: [one] } : one,
      );
    if (!("attempts" in step)) return [step];
    const attempts = step.attempts.flatMap((one) => (edit.attempt ? (edit.attempt(one) ?? []) : one));
    if (attempts.length === 0) return [];
    return [step.do === "burst" && attempts.length === 1 ? { do: "send", attempts } : { ...step, attempts }];
  };
  return steps.flatMap((original) => withParts(original).flatMap((step) => edit.step?.(step, original) ?? step));
}

/** Removes a fault, and returns the steps that ran during it. */
export function unwrapped(step: Step): readonly Step[] {
  return step.do === "during" ? [...step.steps, ...(step.meanwhile ?? [])] : [];
}

/** The operation at which a fault fires. */
export function victimOf(fault: FaultStep): string | undefined {
  return fault.fault === "processor" ? fault.operation : fault.at?.operation;
}

/** Removes faults whose operation is gone, and the steps and fields that only a removed fault needed. */
export function tidied(steps: readonly Step[]): readonly Step[] {
  const operations = new Set(requestsIn(steps).map(({ operation }) => operation));
  const isVain = ({ fault, steps: within }: Extract<Step, { do: "during" }>): boolean => {
    const victim = victimOf(fault);
    const needsRequest =
      victim !== undefined || fault.fault === "write-refused" || "statement" in fault || "link" in fault;
    return (victim !== undefined && !operations.has(victim)) || (needsRequest && within.length === 0);
  };
  const rest = edited(steps, { step: (step) => (step.do === "during" && isVain(step) ? unwrapped(step) : [step]) });
  const all = allSteps(rest);
  const faults = all.flatMap((step) => (step.do === "during" ? step.fault : []));
  const hasStart = all.some((step) => step.do === "start");
  const isFaulty = hasFault(rest);
  return edited(rest, {
    attempt: ({ waitsUntilFired, abortAfterMs, throughLink, stopsAtSuccess, ...attempt }) => {
      const isVictim = faults.some((fault) => victimOf(fault) === attempt.operation);
      return {
        ...attempt,
        ...(abortAfterMs !== undefined && (isVictim || !waitsUntilFired) && { abortAfterMs }),
        ...(waitsUntilFired && isVictim && { waitsUntilFired }),
        ...(throughLink && faults.some((fault) => "link" in fault) && { throughLink }),
        // Keep `stopsAtSuccess` only with a fault. Otherwise removing the fault would also remove the retries, and
        // every failure would seem to need the fault.
        ...(stopsAtSuccess && isFaulty && { stopsAtSuccess }),
      };
    },
    step: (step) =>
      (step.do === "join" && !hasStart) || (step.do === "until-fired" && faults.length === 0) ? [] : [step],
  });
}
