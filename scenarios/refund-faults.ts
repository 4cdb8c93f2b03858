/** A request fails by design after its charge. It is retried and duplicated, and its refund fails or loses its response. */
import type { CallPoint } from "../harness/model/run/outbound.ts";
import type { Endpoint, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { copies } from "../harness/operations/plan/attempts.ts";
import { barrierOf } from "../harness/operations/plan/bursts.ts";
import { type CallFault, callFaultWaves } from "../harness/operations/plan/call-outages.ts";
import {
  COMPENSATED,
  compensatedEndpoints,
  FAILING,
  failingAttempt,
  hasNamedCalls,
  undoPointsOf,
} from "../harness/operations/plan/compensation.ts";
import { continuing } from "../harness/operations/plan/stopping-clients.ts";

const FAILS: CallFault = { name: "it fails", behaviours: [{ do: "outage-before" }] };
const TIMES_OUT: CallFault = { name: "it gets a 504", behaviours: [{ do: "outage-after" }] };
const OTHERS: readonly CallFault[] = [
  { name: "its response is lost", behaviours: [{ do: "close-after" }] },
  { name: "429", behaviours: [{ do: "throttle-before" }] },
];

export default {
  id: "refund-faults",
  title: "A request fails after its charge, and the refund fails too",
  requirement:
    "The charge of a request that fails by design is refunded exactly once: also after retries and duplicates, and if the refund call fails or its response is lost",
  exercises: ["failure-is-refunded"],
  runsFirst: true,
  faulty: true,
  sendsFailures: true,
  needs: [COMPENSATED],

  plan: (context) =>
    compensatedEndpoints(context).flatMap((endpoint) => [...repeats(context, endpoint), ...faults(context, endpoint)]),
} satisfies Scenario;

function repeats(context: PlanContext, endpoint: Endpoint): readonly Step[] {
  const once = failingAttempt(context, endpoint, "fails");
  const retried = continuing(failingAttempt(context, endpoint, "fails, and is retried"));
  const doubled = continuing(failingAttempt(context, endpoint, "fails, with duplicates"));
  const alone: readonly Step[] = hasNamedCalls(endpoint) ? [] : [{ do: "settle", quietMs: 0 }];
  const burst = copies(context.bursts[1] ?? context.bursts[0], doubled);
  return [
    ...alone,
    { do: "send", attempts: [once] },
    ...alone,
    { do: "burst", barrier: barrierOf(context, 1), attempts: burst, mayMiss: true },
    { do: "send", attempts: [doubled] },
    ...alone,
    { do: "send", attempts: [...copies(2, retried), { ...retried, afterJob: true }] },
  ];
}

/**
 * Only the twin operations retry after their final refusal, because a retry could make the missing refund and hide its
 * loss.
 */
function faults(context: PlanContext, endpoint: Endpoint): readonly Step[] {
  const own: PlanContext = { ...context, endpoints: [{ ...endpoint, callPoints: undoPointsOf(endpoint) }] };
  const faultsAt = ({ isNamed }: CallPoint) => [FAILS, TIMES_OUT, ...(isNamed || !context.isCoreOnly ? OTHERS : [])];
  return callFaultWaves(own, faultsAt, FAILING).flatMap(({ steps, attempts }): readonly Step[] => {
    const twins = attempts.filter(({ stopsAtSuccess }) => stopsAtSuccess === false);
    return twins.length === 0 ? steps : [...steps, { do: "persist", attempts: twins }];
  });
}
