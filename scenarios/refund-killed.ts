/** A request fails by design after its charge, and the process that owes the refund is killed. */
import type { FaultStep } from "../harness/model/run/fault.ts";
import { type CallPoint, type CallPosition, phaseOfPoint, siteOf } from "../harness/model/run/outbound.ts";
import { hasLongLease } from "../harness/model/run/retry-policy.ts";
import type { AttemptPlan, Endpoint, Need, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import {
  COMPENSATED,
  compensatedEndpoints,
  failingAttempt,
  hasNamedCalls,
} from "../harness/operations/plan/compensation.ts";
import { underFaults } from "../harness/operations/plan/fault-steps.ts";

interface Kill {
  readonly endpoint: Endpoint;
  readonly point: CallPoint;
  readonly position: CallPosition;
}

const KILL: Need = {
  text: "`start`, and for a refund after the response `work.comesBackMs`",
  unmet(context) {
    if (!context.canKill)
      return { skip: "Idemproof did not start the service, so it cannot kill it (start)", kind: "not-started" };
    if (killsOf(context).some((kill) => isDecidable(context, kill))) return null;
    if (killsOf(context).length === 0) return { skip: "no sample made a refund", kind: "no-such-step" };
    return killsOf(context).some(({ point }) => !point.isAwaited)
      ? { skip: "nothing says when the refund of a killed worker is due (work.comesBackMs)", kind: "no-comes-back" }
      : { skip: "a killed request keeps its key for longer than a scenario waits (contract.leaseMs)" };
  },
};

export default {
  id: "refund-killed",
  title: "A process is killed between a charge and its refund",
  requirement:
    "The charge of a request that fails by design is refunded exactly once, even if the replica or the worker dies in between",
  exercises: ["failure-is-refunded"],
  faulty: true,
  sendsFailures: true,
  needs: [COMPENSATED, KILL],

  plan: (context) =>
    killsOf(context)
      .filter((kill) => isDecidable(context, kill))
      .flatMap((kill) => stepsOf(context, kill)),
} satisfies Scenario;

/** Always includes a kill right before the refund, where the service has written the most and has the most to lose. */
function killsOf(context: PlanContext): readonly Kill[] {
  return compensatedEndpoints(context).flatMap((endpoint) =>
    (endpoint.compensation?.undoings ?? []).flatMap(({ charge, undo }): readonly Kill[] => {
      if (undo === undefined) return [];
      const others = [charge, undo].map((point): Kill => ({ endpoint, point, position: "after" }));
      return [{ endpoint, point: undo, position: "before" }, ...(context.isCoreOnly ? [] : others)];
    }),
  );
}

function isDecidable({ comesBackMs, contract }: PlanContext, { point }: Kill): boolean {
  return point.isAwaited ? !hasLongLease(contract) : comesBackMs !== undefined;
}

function stepsOf(context: PlanContext, { endpoint, point, position }: Kill): readonly Step[] {
  const phase = phaseOfPoint(position, point);
  const attempt: AttemptPlan = { ...failingAttempt(context, endpoint, `${phase}: killed`), stopsAtSuccess: true };
  const { operation } = attempt;
  const at = { operation, endpoint: endpoint.name, phase, pass: 1 };
  const kill: FaultStep = { fault: point.isAwaited ? "kill-replica" : "kill-worker", at };
  // Drop the call that triggers the kill. It has already left the process, but must not take effect.
  const dropped: FaultStep = {
    fault: "processor",
    operation,
    behaviours: [{ do: "close-before" }],
    call: siteOf(point),
  };
  const attempts = [attempt];
  return [
    ...(hasNamedCalls(endpoint) ? [] : [{ do: "settle", quietMs: 0 } as const]),
    ...underFaults(
      [...(position === "before" ? [dropped] : []), kill],
      [{ do: "start", attempts }, { do: "until-fired" }],
    ),
    { do: "join" },
    { do: "persist", attempts, only: "unanswered" },
  ];
}
