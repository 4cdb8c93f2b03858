/**
 * Plans outages at individual calls of an operation. An outage outlasts the SDK's own retries, so the application code
 * sees the error.
 */

import type { FaultStep, ProcessorBehaviour } from "../../model/run/fault.ts";
import { type CallPoint, type CallPosition, movesMoney, phaseOfPoint, siteOf } from "../../model/run/outbound.ts";
import type { AttemptPlan, PlanContext, Step } from "../../model/run/scenario.ts";
import { wavesOf } from "./sizes.ts";
import { withTwin } from "./stopping-clients.ts";

/** How the mock of a dependency responds to one call and to its retries. */
export interface CallFault {
  /** Distinguishes several faults at the same position. */
  readonly name?: string;
  readonly behaviours: readonly ProcessorBehaviour[];
}

/** Operations that get their faults at the same time. Their clients retry until they have a final response. */
export interface CallFaultWave {
  readonly attempts: readonly AttemptPlan[];
  readonly steps: readonly Step[];
}

interface Trial extends CallFault {
  readonly point: CallPoint;
  readonly attempt: AttemptPlan;
}

export function callOutages(context: PlanContext, isChosen: (point: CallPoint) => boolean): readonly Step[] {
  const faultsAt = (point: CallPoint): readonly CallFault[] =>
    (isChosen(point) ? positionsOf(point, context.isCoreOnly) : []).map((position) => ({
      behaviours: [{ do: `outage-${position}` }],
    }));
  return callFaultWaves(context, faultsAt).flatMap(({ steps, attempts }) => [...steps, { do: "persist", attempts }]);
}

/**
 * Plans faults at the first, second, and last call of each route. Calls that identify their operation fail
 * concurrently, so that their retry delays overlap. Other calls fail one at a time.
 */
export function callFaultWaves(
  { endpoints, callers, isCoreOnly, inFlightMax }: PlanContext,
  faultsAt: (point: CallPoint) => readonly CallFault[],
  request: Pick<AttemptPlan, "payload"> = {},
): readonly CallFaultWave[] {
  const trials = endpoints.flatMap(({ name: endpoint, callPoints = [] }) =>
    callPoints.flatMap((point) =>
      (point.nth > 2 && point.nth < point.of ? [] : faultsAt(point)).flatMap((fault): readonly Trial[] => {
        const first = { operation: `${endpoint} ${nameOf(point, fault)}`, endpoint, caller: callers[0], ...request };
        // A quick run omits the twin operation if it cannot run concurrently, to save time.
        const attempts = point.isNamed || !isCoreOnly ? withTwin(first) : [{ ...first, stopsAtSuccess: true }];
        return attempts.map((attempt) => ({ ...fault, point, attempt }));
      }),
    ),
  );
  const named = trials.filter(({ point }) => point.isNamed);
  const alone = trials.filter(({ point }) => !point.isNamed).map((trial) => [trial]);
  return [...alone, ...wavesOf(named, inFlightMax)].filter((wave) => wave.length > 0).map(waveOf);
}

/**
 * Where to fail a call: before or after its effect. For calls that must fail one at a time, a quick run uses only the
 * position most likely to show a defect.
 */
function positionsOf(point: CallPoint, isCoreOnly: boolean): readonly CallPosition[] {
  const { nth, of, noun, isNamed } = point;
  if (noun === "read") return ["before"];
  if (isNamed || !isCoreOnly) return ["before", "after"];
  return nth < of ? [] : [movesMoney(point) ? "after" : "before"];
}

function nameOf(point: CallPoint, { name, behaviours }: CallFault): string {
  const phase = phaseOfPoint(behaviours[0]?.do.endsWith("-after") ? "after" : "before", point);
  return name === undefined ? phase : `${phase}: ${name}`;
}

function waveOf(trials: readonly Trial[]): CallFaultWave {
  const attempts = trials.map(({ attempt }) => attempt);
  const steps = trials.reduceRight<readonly Step[]>(
    // A fault at a read may never fire, because the service may use a cache.
    (steps, one) => [{ do: "during", fault: faultOf(one), steps, ...(one.point.noun === "read" && { mayMiss: true }) }],
    [{ do: "persist", attempts }],
  );
  return { attempts, steps };
}

function faultOf({ point, behaviours, attempt: { operation } }: Trial): FaultStep {
  return { fault: "processor", operation, behaviours, call: siteOf(point), nth: point.nth };
}
