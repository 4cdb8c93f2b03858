/** Each call of an operation is refused for a moment, with 429 or 503 and `Retry-After`. The provider accepts the retry. */
import { type CallPoint, PROVIDER_RETRY_AFTER_S } from "../harness/model/run/outbound.ts";
import type { PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { type CallFault, callFaultWaves } from "../harness/operations/plan/call-outages.ts";
import { CALLS } from "../harness/operations/plan/needs.ts";

const THROTTLED = { do: "throttle-before" } as const;
const ONCE: CallFault = { name: "429", behaviours: [THROTTLED] };
const BUSY: CallFault = { name: "503", behaviours: [{ do: "busy-before" }] };
/** Throttles more times than a typical retry loop retries. */
const LASTING: CallFault = { name: "429 four times", behaviours: Array(4).fill(THROTTLED) };
const LIMIT_OVER_MS = PROVIDER_RETRY_AFTER_S * 1000 + 500;

export default {
  id: "provider-throttles",
  title: "A provider refuses a call for a moment",
  requirement:
    "After a 429 or a 503 from a dependency, the service or its client tries again, and no earlier call or write is repeated",
  exercises: ["one-downstream-operation"],
  runsFirst: true,
  faulty: true,
  needs: [CALLS],

  plan(context) {
    const waves = callFaultWaves(context, (point) => faultsAt(point, context));
    if (waves.length === 0) return { skip: "no call of an operation is known at which a fault can be placed" };
    const attempts = waves.flatMap((wave) => wave.attempts);
    return [
      ...waves.flatMap((wave) => wave.steps),
      { do: "wait", ms: LIMIT_OVER_MS, sinceFault: true },
      ...newOperations(context),
      { do: "persist", attempts },
    ];
  },
} satisfies Scenario;

/**
 * A background job's call is refused only once, because its backoff may be long. Calls that do not identify their
 * operation must fail one at a time, so a quick run tests fewer of them.
 */
function faultsAt({ noun, nth, of, isNamed, isAwaited }: CallPoint, { isCoreOnly }: PlanContext): readonly CallFault[] {
  if (isCoreOnly && !isNamed) return nth === of && noun !== "read" ? [ONCE] : [];
  return noun === "read" ? [ONCE] : [ONCE, BUSY, ...(isAwaited ? [LASTING] : [])];
}

/** Sends new operations. Their success shows that the service is not blocking all calls, as a circuit breaker would. */
function newOperations({ endpoints, callers }: PlanContext): readonly Step[] {
  const attempts = endpoints
    .filter(({ callPoints = [] }) => callPoints.some(({ isAwaited }) => isAwaited))
    .map(({ name }) => ({ operation: `${name} after the limit`, endpoint: name, caller: callers[0] }));
  return attempts.length === 0 ? [] : [{ do: "send", attempts }];
}
