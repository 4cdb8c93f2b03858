/** Looks up and filters the outgoing calls of one operation. */
import type { History } from "./history.ts";
import { type CallSite, type OutboundCall, PROCESSOR, siteOf, standingCalls } from "./outbound.ts";

export function callsOf({ calls }: History, reference: string): readonly OutboundCall[] {
  return (calls.known && calls.value.get(reference)) || [];
}

/** The operation's calls, except those to `${processor}`. */
export function dependencyCallsOf(history: History, reference: string): readonly OutboundCall[] {
  return callsOf(history, reference).filter(({ dependency }) => dependency !== PROCESSOR);
}

/** The operation's main calls, such as its charge, and its reads from the same dependency. */
export function mainCallsOf(history: History, reference: string): readonly OutboundCall[] {
  const all = callsOf(history, reference);
  if (history.outbound === null) return all;
  const isOptional = hasOptionalMainCall(history, all);
  return standingCalls(all, (call) => usualSiteOf(history, call) !== undefined).filter((call) => {
    if (call.dependency === PROCESSOR) return true;
    const main = history.run.endpoints[call.tie?.endpoint ?? ""]?.mainCall;
    const isMain = main?.dependency === call.dependency && (main.route === call.route || call.result === "read");
    // Ignores the decline of an optional call, because it does not determine the operation's result.
    return isMain && !(isOptional && call.result === "declined");
  });
}

export function mainWritesOf(history: History, reference: string): readonly OutboundCall[] {
  return mainCallsOf(history, reference).filter(({ result }) => result !== "read");
}

/** How often the operation's main call took effect. */
export function chargeCountOf(history: History, reference: string): number {
  return mainCallsOf(history, reference).filter(({ result }) => result === "executed").length;
}

export function hasOptionalMainCall({ run }: History, calls: readonly OutboundCall[]): boolean {
  return calls.some(({ tie }) => run.endpoints[tie?.endpoint ?? ""]?.mainCall?.isRequired === false);
}

/** The baseline for this call's route. Undefined if a fault-free operation does not call the route. */
export function usualSiteOf({ outbound }: History, call: OutboundCall): CallSite | undefined {
  return outbound?.footprints[call.tie?.endpoint ?? ""]?.find((site) => siteOf(site) === siteOf(call));
}
