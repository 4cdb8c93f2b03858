/** Makes single calls of an operation fail, so that the application itself gets the error and not only its SDK. */

import type { FaultStep, ProcessorBehaviour } from "../model/run/fault.ts";
import { type CallPoint, type CallPosition, movesMoney, phaseOfPoint, siteOf } from "../model/run/outbound.ts";
import type { AttemptPlan, PlanContext, Step } from "../model/run/scenario.ts";
import { wavesOf } from "./sizes.ts";
import { withTwin } from "./stopping-clients.ts";

/** What a dependency does with one call of an operation, and with its next tries. */
export interface CallFault {
  /** Tells several faults at one position apart. */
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
 * Faults at the first, the second, and the last call of each route. Calls with a name fail at the same time, so that the
 * waits for their retries overlap. The others take turns.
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
        // A twin that needs a turn of its own takes too long for a quick run.
        const attempts = point.isNamed || !isCoreOnly ? withTwin(first) : [{ ...first, stopsAtSuccess: true }];
        return attempts.map((attempt) => ({ ...fault, point, attempt }));
      }),
    ),
  );
  const named = trials.filter(({ point }) => point.isNamed);
  const alone = trials.filter(({ point }) => !point.isNamed).map((trial) => [trial]);
  return [...alone, ...wavesOf(named, inFlightMax)].filter((wave) => wave.length > 0).map(waveOf);
}

/** Of the calls that take turns, a quick run has the likeliest fault. */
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
    // A read may come from a cache.
    (steps, one) => [{ do: "during", fault: faultOf(one), steps, ...(one.point.noun === "read" && { mayMiss: true }) }],
    [{ do: "persist", attempts }],
  );
  return { attempts, steps };
}

function faultOf({ point, behaviours, attempt: { operation } }: Trial): FaultStep {
  return { fault: "processor", operation, behaviours, call: siteOf(point), nth: point.nth };
}
