/** Finds operations that succeeded without a call that a fault-free operation makes before it responds. */
import type { History } from "../../../../model/run/history.ts";
import { type CallSite, movesMoney, type OutboundCall, siteOf, unitOf } from "../../../../model/run/outbound.ts";
import { acknowledgementsByReference } from "../effects/acknowledgement.ts";
import { equalOperations } from "../effects/equal-operations.ts";
import { faultsNear } from "../effects/work-doubt.ts";
import { oncePerHistory } from "../once.ts";
import { hasOvercomeDecline, wasDeclined } from "./declines.ts";
import type { Absence } from "./late-call-absence.ts";
import { mayHaveUntiedCall, routeCallsOf } from "./route-calls.ts";

export interface MissingCall {
  readonly reference: string;
  readonly site: CallSite;
  readonly absence: Absence;
}

export const missingCalls = oncePerHistory((history): readonly MissingCall[] => {
  const { outbound, run } = history;
  if (outbound === null) return [];
  // `missingLateCalls` handles the calls after the response.
  const isOwn = (site: CallSite): boolean => site.isAwaited || outbound.late === undefined;
  return [...acknowledgementsByReference(history)].flatMap(([reference, { witnesses, references }]) => {
    // If the target may treat several requests as one, their calls can have any of their markers.
    const markers = [...references];
    const all = markers.flatMap((one) => routeCallsOf(history, one).flatMap(({ calls }) => calls));
    return [...new Set(witnesses.map(({ attempt }) => attempt.endpoint))].flatMap((endpoint) =>
      (outbound.footprints[endpoint] ?? []).flatMap((site) => {
        if (!isOwn(site) || site.isRequired === false) return [];
        const calls = all.filter((call) => siteOf(call) === siteOf(site));
        if (calls.filter(isThere).length >= unitOf(site, run.dependencies?.[site.dependency])) return [];
        // Sharing a provider key with another operation is either intended or reported separately.
        if (calls.some(({ sharedWith }) => sharedWith !== undefined)) return [];
        if (markers.some((one) => mayHaveUntiedCall(history, one, siteOf(site)))) return [];
        const main = run.endpoints[endpoint]?.mainCall;
        const isNeeded = site.isRequired || (main?.isRequired && siteOf(main) === siteOf(site));
        const absence = isNeeded ? "lost" : absenceOf(history, reference, site, calls);
        return absence === null ? [] : { reference, site, absence };
      }),
    );
  });
});

/** Whether the call's effect exists. A PUT without a key is marked `replayed` if any earlier one set the same value. */
export function isThere({ result, key }: OutboundCall): boolean {
  return result === "executed" || (result === "replayed" && key === null);
}

/**
 * Classifies a missing call. `calls` are the operation's calls to this route. Returns null if the call is not needed.
 */
function absenceOf(
  history: History,
  reference: string,
  site: CallSite,
  calls: readonly OutboundCall[],
): Absence | null {
  const witness = equalOperations(history).get(reference);
  const isDeclined = wasDeclined(history, reference) && !hasOvercomeDecline(history, reference);
  const isEqual = witness !== undefined && site.isAwaited && !isDeclined;
  // A service may record that a second payment failed, and retry it later. Only the user knows whether it does.
  if (movesMoney(site)) return isEqual && calls.every(isThere) ? "lost" : "maybe-optional";
  if (!site.isAwaited || calls.some(({ result }) => result === "declined")) return null;
  if (calls.some(({ cut }) => cut === "before")) return "best-effort";
  if (!isEqual) return null;
  // With `atMostOnce`, the service must not retry the call, so it may correctly lose the call in a crash.
  const mayDrop = history.run.dependencies?.[site.dependency]?.atMostOnce && faultsNear(history, [witness]).length > 0;
  return mayDrop ? "best-effort" : "maybe-optional";
}
