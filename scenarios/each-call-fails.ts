/** Each call of an operation to a dependency fails in turn: before it takes effect, and after. */

import { type CallPoint, mayBeRequired, phaseOfCall, siteOf } from "../harness/model/run/outbound.ts";
import { hasLongLease } from "../harness/model/run/retry-policy.ts";
import type { Endpoint, PlanContext, Scenario, Step } from "../harness/model/run/scenario.ts";
import { attemptAt, copies } from "../harness/operations/plan/attempts.ts";
import { callCell, forCalls } from "../harness/operations/plan/call-cells.ts";
import { callOutages } from "../harness/operations/plan/call-outages.ts";
import { type Cell, failing, killed } from "../harness/operations/plan/fault-cells.ts";
import { underFaults } from "../harness/operations/plan/fault-steps.ts";
import { groupSteps, type Injection, withContinuing } from "../harness/operations/plan/grid-steps.ts";
import { CALLS } from "../harness/operations/plan/needs.ts";
import { wavesOf } from "../harness/operations/plan/sizes.ts";
import { withTwin } from "../harness/operations/plan/stopping-clients.ts";

export default {
  id: "each-call-fails",
  title: "Each call to a dependency fails",
  requirement:
    "After a fault at any call to a dependency, a retry gets a final response, and no call takes effect twice",
  exercises: ["one-downstream-operation", "every-key-resolves"],
  faulty: true,
  isLong: true,
  isCore: () => true,
  needs: [CALLS],

  plan: (context) => [
    ...callOutages(context, (point) => point.isAwaited && (!context.isCoreOnly || isLeftOut(point))),
    ...context.endpoints.flatMap((endpoint) => [
      ...wavesOf(withContinuing(injectionsOf(context, endpoint)), forCalls(context).inFlightMax)
        .filter((wave) => wave.length > 0)
        .flatMap((wave) => groupSteps(context, wave)),
      ...declines(context, endpoint),
    ]),
  ],
} satisfies Scenario;

/** Whether a quick run's other faults miss this call. They reach only the first write to each route. */
function isLeftOut({ noun, nth }: CallPoint): boolean {
  return noun === "read" || nth > 1;
}

/**
 * Omits most faults at the operation's main call (`usualCall`), because the processor scenarios already inject them.
 */
function injectionsOf(context: PlanContext, endpoint: Endpoint): readonly Injection[] {
  const { isCoreOnly, contract } = context;
  return (endpoint.calls ?? []).flatMap((call, index) => {
    const site = siteOf(call);
    const isOther = site !== endpoint.usualCall;
    const crash = hasLongLease(contract) ? [] : [killed];
    const isHeld = isOther && call.isAwaited;
    const after = [
      callCell("its response is lost", { do: "close-after" }, site),
      ...(isHeld ? [failing, ...crash] : []),
      ...(isOther && !isCoreOnly ? [callCell("it times out", { do: "stall-after" }, site)] : []),
    ];
    const before = [
      callCell("it gets a 500", { do: "fail-before" }, site),
      callCell("it times out", { do: "stall-before" }, site),
      ...(isHeld ? crash : []),
    ];
    const at = (position: "before" | "after", cells: readonly Cell[]): readonly Injection[] =>
      cells.map((cell) => {
        const phase = phaseOfCall(position, index);
        const operation = `${endpoint.name} ${phase}: ${cell.name}`;
        return { cell, phase, attempt: attemptAt(context, endpoint.name, operation) };
      });
    return [...at("after", after), ...at("before", isOther && (!isCoreOnly || mayBeRequired(call)) ? before : [])];
  });
}

/**
 * Makes each call be declined. The clients do not wait for a final response, because no retry can succeed after a
 * decline.
 */
function declines({ callers, isCoreOnly }: PlanContext, { name, calls = [], usualCall }: Endpoint): readonly Step[] {
  return calls.flatMap((call, index) => {
    if (siteOf(call) === usualCall || (isCoreOnly && !mayBeRequired(call))) return [];
    const declined = { operation: `${name} call ${index + 1} is declined`, endpoint: name, caller: callers[0] };
    return withTwin(declined).flatMap((attempt) =>
      underFaults(
        [{ fault: "processor", operation: attempt.operation, behaviours: [{ do: "decline" }], call: siteOf(call) }],
        [{ do: "send", attempts: copies(2, attempt) }],
      ),
    );
  });
}
