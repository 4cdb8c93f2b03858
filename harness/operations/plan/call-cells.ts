/**
 * Defines the faults (cells of the fault grid) for calls to dependencies. The mock injects them, so they need no
 * Toxiproxy.
 */
import type { ProcessorBehaviour } from "../../model/run/fault.ts";
import type { PlanContext } from "../../model/run/scenario.ts";
import type { Cell } from "./fault-cells.ts";

/** `call` is the dependency route that gets the fault. Default: the operation's `usualCall`. */
export function callCell(name: string, behaviour: ProcessorBehaviour, call?: string): Cell {
  return {
    name,
    kind: "own",
    ...(!behaviour.do.startsWith("stall") && { continues: "twin" }),
    isPossible: (_, { usualCall }) => (call ?? usualCall) !== undefined,
    step: ({ operation }) => ({ fault: "processor", operation, behaviours: [behaviour], ...(call && { call }) }),
  };
}

export const callLinkCells: readonly Cell[] = [
  callCell("the connection closes before the call arrives", { do: "close-before" }),
  callCell("the connection closes after the call took effect", { do: "close-after" }),
  callCell("the response to the call is cut short", { do: "truncate" }),
];

/**
 * True if some call carries nothing that identifies its operation. A fault can then target it only while no other
 * operation is in flight.
 */
export function hasUnnamedCalls({ endpoints }: PlanContext): boolean {
  return endpoints.some(({ calls = [] }) => calls.some(({ isNamed }) => !isNamed));
}

/**
 * Limits a plan to one operation at a time if outgoing calls do not identify their operation, so that faults hit the
 * right call.
 */
export function forCalls(context: PlanContext): PlanContext {
  return hasUnnamedCalls(context) ? { ...context, samples: 1, inFlightMax: 1 } : context;
}
