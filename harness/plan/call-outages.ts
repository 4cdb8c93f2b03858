/** Makes single calls of an operation fail, so that the application itself gets the error and not only its SDK. */

import type { FaultStep } from "../model/run/fault.ts";
import { type CallPoint, type CallPosition, movesMoney, phaseOfPoint, siteOf } from "../model/run/outbound.ts";
import type { AttemptPlan, PlanContext, Step } from "../model/run/scenario.ts";
import { wavesOf } from "./sizes.ts";
import { withTwin } from "./stopping-clients.ts";

interface Outage {
  readonly point: CallPoint;
  readonly position: CallPosition;
  readonly attempt: AttemptPlan;
}

/** Calls with a name fail at the same time, so that the waits for their retries overlap. The others take turns. */
export function callOutages(context: PlanContext, isChosen: (point: CallPoint) => boolean): readonly Step[] {
  const { endpoints, callers, isCoreOnly, inFlightMax } = context;
  const outages = endpoints.flatMap(({ name: endpoint, callPoints = [] }) =>
    callPoints.filter(isChosen).flatMap((point) =>
      positionsOf(point, isCoreOnly).flatMap((position): readonly Outage[] => {
        const first = { operation: `${endpoint} ${phaseOfPoint(position, point)}`, endpoint, caller: callers[0] };
        // A twin that needs a turn of its own takes too long for a quick run.
        const attempts = point.isNamed || !isCoreOnly ? withTwin(first) : [{ ...first, stopsAtSuccess: true }];
        return attempts.map((attempt) => ({ point, position, attempt }));
      }),
    ),
  );
  const named = outages.filter(({ point }) => point.isNamed);
  const alone = outages.filter(({ point }) => !point.isNamed).map((outage) => [outage]);
  return [...alone, ...wavesOf(named, inFlightMax)].filter((wave) => wave.length > 0).flatMap(stepsOf);
}

/** The first, the second, and the last call of a route. Of those that take turns, a quick run has the likeliest fault. */
function positionsOf(point: CallPoint, isCoreOnly: boolean): readonly CallPosition[] {
  const { nth, of, noun, isNamed } = point;
  if (nth > 2 && nth < of) return [];
  if (noun === "read") return ["before"];
  if (isNamed || !isCoreOnly) return ["before", "after"];
  return nth < of ? [] : [movesMoney(point) ? "after" : "before"];
}

function stepsOf(wave: readonly Outage[]): readonly Step[] {
  const attempts = wave.map(({ attempt }) => attempt);
  const faulted = wave.reduceRight<readonly Step[]>(
    // A read may come from a cache.
    (steps, one) => [{ do: "during", fault: faultOf(one), steps, ...(one.point.noun === "read" && { mayMiss: true }) }],
    [{ do: "persist", attempts }],
  );
  return [...faulted, { do: "persist", attempts }];
}

function faultOf({ point, position, attempt: { operation } }: Outage): FaultStep {
  const behaviours = [{ do: `outage-${position}` } as const];
  return { fault: "processor", operation, behaviours, call: siteOf(point), nth: point.nth };
}
