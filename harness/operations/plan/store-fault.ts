/** Injects a fault into the key store. Some operations were completed before, and one is still running. */
import type { FaultStep } from "../../model/run/fault.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import { numbered, slowly, started } from "./attempts.ts";
import { atEachDatabase } from "./each-database.ts";
import { need } from "./need.ts";
import { slowEndpoint } from "./slow-endpoint.ts";

export const needsEffectsElsewhere = need(
  "an effect outside Redis",
  ({ isRedisDatabase }) => !isRedisDatabase,
  "Redis holds all effects, so it must lose no key: give it persistence and `maxmemory-policy noeviction`",
);

export function storeFaultSteps(context: PlanContext, step: FaultStep): readonly Step[] {
  return atEachDatabase(context, step, (fault, mark) => {
    const { completed, running, begin } = operationsBefore(context, mark);
    return [
      { do: "persist", attempts: completed },
      ...begin,
      { do: "during", fault, steps: [] },
      ...askedAgain([...completed, ...running]),
    ];
  });
}

/** Like `storeFaultSteps`, but for a failover, which happens when the fault ends. Writes during the fault are lost. */
export function failoverSteps(context: PlanContext, step: FaultStep): readonly Step[] {
  return atEachDatabase(context, step, (fault, mark) => {
    const { completed, running, begin } = operationsBefore(context, mark);
    const late = completed.map((attempt) => ({ ...attempt, operation: `late-${attempt.operation}` }));
    return [
      { do: "persist", attempts: completed },
      { do: "during", fault, steps: [{ do: "persist", attempts: late }, ...begin] },
      ...askedAgain([...completed, ...late, ...running]),
    ];
  });
}

interface Operations {
  readonly completed: readonly AttemptPlan[];
  readonly running: readonly AttemptPlan[];
  /** Sends the request that is running when the fault fires. */
  readonly begin: readonly Step[];
}

export function operationsBefore(context: PlanContext, mark: string): Operations {
  const { callers, endpoints, samples } = context;
  const caller = callers[0];
  const completed = endpoints.flatMap(({ name }) =>
    numbered(samples, { operation: `${name}${mark}`, endpoint: name, caller }),
  );
  const slow = slowEndpoint(context);
  if (slow === null) return { completed, running: [], begin: [] };
  const running: readonly AttemptPlan[] = [{ operation: `at-work${mark}`, endpoint: slow.name, caller }];
  return { completed, running, begin: [...started(slowly(running)), { do: "wait", ms: Math.ceil(slow.slowMs / 2) }] };
}

function askedAgain(attempts: readonly AttemptPlan[]): readonly Step[] {
  return [{ do: "persist", attempts }, { do: "join" }, { do: "send", attempts }, { do: "observe" }];
}
