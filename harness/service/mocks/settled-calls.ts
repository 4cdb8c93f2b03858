/** Matches all calls of an environment to their operations again, using what later calls and responses have shown. */
import { siteOf } from "../../model/run/outbound.ts";
import type { CallLog } from "./call-log.ts";
import type { Owner } from "./owners.ts";
import type { SeenCall, Tie } from "./seen-call.ts";
import { Ties } from "./ties.ts";

/** An id that appears in more calls than this is assumed to be shared between operations, as a customer id is. */
export const CALLS_OF_ONE_ID_MAX = 12;

export interface SettledCall {
  readonly call: SeenCall;
  readonly tie: Tie | null;
  /** Another operation that sent the same idempotency key to the provider earlier, or null. */
  readonly sharedWith: Owner | null;
}

/**
 * Attributes each logged call to an operation. `awaited` tells for each route whether the service waits for the call
 * before it responds, in a run without faults.
 */
export function settledCalls(log: CallLog, awaited: ReadonlyMap<string, boolean>): readonly SettledCall[] {
  const late = lateSites(log.calls, awaited);
  const uses = new Map<string, number>();
  for (const { names, noun } of log.calls)
    if (noun !== null) for (const name of names) uses.set(name, (uses.get(name) ?? 0) + 1);
  const ties = new Ties(log.owners, {
    isLate: (site) => late.has(site),
    isCommon: (name) => (uses.get(name) ?? 0) > CALLS_OF_ONE_ID_MAX,
  });
  const inOrder = log.calls.map((call): SettledCall => {
    const tie = call.isFired ? call.guess : ties.of(call);
    const first = ties.firstUseOf(call);
    if (tie !== null) ties.learn(call, tie);
    const isShared = tie?.isExact && first?.isExact && first.owner.scope !== tie.owner.scope;
    return { call, tie, sharedWith: isShared ? first.owner : null };
  });
  return inOrder.map((one) => (one.tie === null ? { ...one, tie: byLaterCall(one.call, ties) } : one));
}

/** The operations that could have made a call whose operation is unknown. */
export function candidatesOf({ flights, lingering }: SeenCall): readonly Owner[] {
  return [...flights.map(({ owner }) => owner), ...lingering];
}

/** The routes that background jobs call. A single call that no request explains is enough evidence. */
function lateSites(calls: readonly SeenCall[], awaited: ReadonlyMap<string, boolean>): ReadonlySet<string> {
  const firstRequestAt = calls.find(({ flights }) => flights.length > 0)?.at ?? Infinity;
  const strays = calls.filter(
    (call) =>
      call.at > firstRequestAt &&
      candidatesOf(call).length === 0 &&
      !(call.followsInterruption && awaited.has(siteOf(call))),
  );
  return new Set([...strays.map(siteOf), ...[...awaited].flatMap(([site, isAwaited]) => (isAwaited ? [] : [site]))]);
}

function byLaterCall(call: SeenCall, ties: Ties): Tie | null {
  const later = ties.firstUseOf(call);
  return later !== undefined && candidatesOf(call).includes(later.owner) ? { ...later, by: "provider-key" } : null;
}
