/** Finds operations that succeeded without a call that they need. The ledger counts a required main call by itself. */
import { type CallSite, mayBeRequired, siteOf, standingCalls, unitOf } from "../../model/run/outbound.ts";
import { acknowledgementsByReference } from "./acknowledgement.ts";
import { dependencyCallsOf, usualSiteOf } from "./calls-of.ts";
import { oncePerHistory } from "./once.ts";

/** By marker. A site without `isRequired` moves money, and the target file does not say whether a success needs it. */
export const missingCalls = oncePerHistory((history): ReadonlyMap<string, readonly CallSite[]> => {
  const { outbound, run } = history;
  const unit = (site: CallSite): number => unitOf(site, run.dependencies?.[site.dependency]);
  const neededAt = (endpoint: string): readonly CallSite[] => {
    const main = run.endpoints[endpoint]?.mainCall;
    const all = outbound?.footprints[endpoint] ?? [];
    // `missingLateCalls` has the others.
    const own = all.filter((site) => site.isAwaited || outbound?.late === undefined);
    return own.filter((site) => mayBeRequired(site) && !(main?.isRequired && siteOf(main) === siteOf(site)));
  };
  const missing = new Map<string, readonly CallSite[]>();
  if (outbound === null || Object.keys(outbound.footprints).flatMap(neededAt).length === 0) return missing;
  const uncertain = new Set(outbound.uncertain);
  for (const [reference, { witnesses, references }] of acknowledgementsByReference(history)) {
    // Requests that the target may take for one have their calls under any of their markers.
    const markers = [...references];
    if (markers.some((one) => uncertain.has(one))) continue;
    const all = markers.flatMap((one) => dependencyCallsOf(history, one));
    const calls = standingCalls(all, (call) => usualSiteOf(history, call) !== undefined);
    const isMissing = (site: CallSite): boolean => {
      const there = calls.filter((call) => siteOf(call) === siteOf(site));
      // The key of another operation is a finding of its own, or is meant.
      if (there.some(({ sharedWith }) => sharedWith !== undefined)) return false;
      return there.filter(({ result }) => result === "executed").length < unit(site);
    };
    const endpoints = new Set(witnesses.map(({ attempt }) => attempt.endpoint));
    const sites = [...endpoints].flatMap(neededAt).filter(isMissing);
    if (sites.length > 0) missing.set(reference, sites);
  }
  return missing;
});
