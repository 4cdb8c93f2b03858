/** Finds operations that succeeded without a call that the response of a fault-free one waits for. */
import type { History } from "../../../model/run/history.ts";
import { type CallSite, movesMoney, type OutboundCall, siteOf, unitOf } from "../../../model/run/outbound.ts";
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
  // `missingLateCalls` has the others.
  const isOwn = (site: CallSite): boolean => site.isAwaited || outbound.late === undefined;
  return [...acknowledgementsByReference(history)].flatMap(([reference, { witnesses, references }]) => {
    // Requests that the target may take for one have their calls under any of their markers.
    const markers = [...references];
    const all = markers.flatMap((one) => routeCallsOf(history, one).flatMap(({ calls }) => calls));
    return [...new Set(witnesses.map(({ attempt }) => attempt.endpoint))].flatMap((endpoint) =>
      (outbound.footprints[endpoint] ?? []).flatMap((site) => {
        if (!isOwn(site) || site.isRequired === false) return [];
        const calls = all.filter((call) => siteOf(call) === siteOf(site));
        if (calls.filter(isThere).length >= unitOf(site, run.dependencies?.[site.dependency])) return [];
        // The key of another operation is a finding of its own, or is meant.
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

/** A PUT counts as a replay if any earlier one has set the same. */
export function isThere({ result, key }: OutboundCall): boolean {
  return result === "executed" || (result === "replayed" && key === null);
}

/** `calls`: those of the operation to this route. Null: it need not have the call. */
function absenceOf(
  history: History,
  reference: string,
  site: CallSite,
  calls: readonly OutboundCall[],
): Absence | null {
  const witness = equalOperations(history).get(reference);
  const isDeclined = wasDeclined(history, reference) && !hasOvercomeDecline(history, reference);
  const isEqual = witness !== undefined && site.isAwaited && !isDeclined;
  // A service may record that a second payment has failed, and make it later. Only the owner knows.
  if (movesMoney(site)) return isEqual && calls.every(isThere) ? "lost" : "maybe-optional";
  if (!site.isAwaited || calls.some(({ result }) => result === "declined")) return null;
  if (calls.some(({ cut }) => cut === "before")) return "best-effort";
  if (!isEqual) return null;
  // A call that must never be repeated may be lost in a crash.
  const mayDrop = history.run.dependencies?.[site.dependency]?.atMostOnce && faultsNear(history, [witness]).length > 0;
  return mayDrop ? "best-effort" : "maybe-optional";
}
