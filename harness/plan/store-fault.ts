/** Something happens to the store of the keys. Some operations were answered before, and one is still at work. */
import type { FaultStep } from "../model/run/fault.ts";
import type { AttemptPlan, PlanContext, Step } from "../model/run/scenario.ts";
import { numbered, slowly, started } from "./attempts.ts";
import { slowEndpoint } from "./slow-endpoint.ts";

export function storeFaultSteps(context: PlanContext, fault: FaultStep): readonly Step[] {
  const { answered, atWork, begin } = operationsOf(context);
  return [
    { do: "persist", attempts: answered },
    ...begin,
    { do: "during", fault, steps: [] },
    ...askedAgain([...answered, ...atWork]),
  ];
}

/** The same for a fault that strikes when it is healed. What the store learns meanwhile is lost. */
export function failoverSteps(context: PlanContext, fault: FaultStep): readonly Step[] {
  const { answered, atWork, begin } = operationsOf(context);
  const late = answered.map((attempt) => ({ ...attempt, operation: `late-${attempt.operation}` }));
  return [
    { do: "persist", attempts: answered },
    { do: "during", fault, steps: [{ do: "persist", attempts: late }, ...begin] },
    ...askedAgain([...answered, ...late, ...atWork]),
  ];
}

interface Operations {
  readonly answered: readonly AttemptPlan[];
  readonly atWork: readonly AttemptPlan[];
  /** Sends the request that is at work when the fault strikes. */
  readonly begin: readonly Step[];
}

function operationsOf(context: PlanContext): Operations {
  const { callers, endpoints, samples } = context;
  const caller = callers[0];
  const answered = endpoints.flatMap(({ name }) => numbered(samples, { operation: name, endpoint: name, caller }));
  const slow = slowEndpoint(context);
  if (slow === null) return { answered, atWork: [], begin: [] };
  const atWork: readonly AttemptPlan[] = [{ operation: "at-work", endpoint: slow.name, caller }];
  return { answered, atWork, begin: [...started(slowly(atWork)), { do: "wait", ms: Math.ceil(slow.slowMs / 2) }] };
}

function askedAgain(attempts: readonly AttemptPlan[]): readonly Step[] {
  return [{ do: "persist", attempts }, { do: "join" }, { do: "send", attempts }, { do: "observe" }];
}
