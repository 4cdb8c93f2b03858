/** What the processor and the dependencies count of an operation. */
import { grouped } from "../../core/grouped.ts";
import type { History } from "../../model/run/history.ts";
import { movesMoney, routeListLine, siteOf } from "../../model/run/outbound.ts";
import type { Tally } from "../../model/run/tally.ts";
import { acknowledgementsByReference } from "../evidence/acknowledgement.ts";
import { callFindings } from "../evidence/call-findings.ts";
import {
  chargeCountOf,
  dependencyCallsOf,
  hasOptionalMainCall,
  mainWritesOf,
  usualSiteOf,
} from "../evidence/calls-of.ts";
import { missingCalls } from "../evidence/missing-calls.ts";
import { missingLateCalls } from "../evidence/missing-late-calls.ts";
import { oncePerHistory } from "../evidence/once.ts";
import type { ReferenceUse } from "../evidence/reference-use.ts";
import { endpointOf } from "../evidence/responses.ts";
import { CHARGES } from "./words.ts";

export function fromCalls(history: History, use: ReferenceUse): readonly Tally[] {
  if (!history.calls.known) return [];
  const { reference, attempts, requests } = use;
  const others = [
    ...(repeatedCalls(history).get(reference) ?? []),
    ...missingRequired(history, use),
    ...lostLate(history, use),
  ];
  const count = chargeCountOf(history, reference);
  const askers = acknowledgementsByReference(history).get(reference)?.witnesses ?? attempts;
  const isRequired = askers.every((one) => endpointOf(history, one).isDownstream);
  if (!isCertain(history, use, count) || (!isRequired && count === 0)) return others;
  // A fault-free operation may make its main call several times. `repeatedCalls` knows how often.
  const hasMainCall = attempts.some((one) => endpointOf(history, one).mainCall !== undefined);
  const range = { least: hasMainCall ? Math.min(count, requests) : count, most: isRequired ? count : Infinity };
  const other = hasMainCall ? mainWritesOf(history, reference).find((call) => !movesMoney(call)) : undefined;
  return [
    { source: "call", site: other === undefined ? CHARGES : siteOf(other), ...range, isProof: true, isMain: true },
    ...others,
  ];
}

/**
 * False if a call without a tie may be its charge, or if it has no charge and needs none. Also false if it used the
 * provider key of another operation, which is a separate violation.
 */
function isCertain(history: History, { reference, attempts }: ReferenceUse, count: number): boolean {
  if (history.outbound === null) return true;
  if (callFindings(history).sharingKeys.has(reference) || nearUntiedCalls(history).has(reference)) return false;
  const calls = dependencyCallsOf(history, reference);
  // What an unknown API does is not known: an unusual call may take the main one back, or report a decline.
  const mayBeUndone = calls.some(
    (call) => call.result === "declined" || (call.result === "executed" && usualSiteOf(history, call) === undefined),
  );
  if (mayBeUndone && hasOptionalMainCall(history, calls)) return false;
  const isOptional = attempts.some((one) => endpointOf(history, one).mainCall?.isRequired === false);
  return !isOptional || count >= new Set(attempts.map(({ attempt }) => attempt.operation)).size;
}

function missingRequired(history: History, { reference }: ReferenceUse): readonly Tally[] {
  return (missingCalls(history).get(reference) ?? [])
    .filter(({ isRequired }) => isRequired)
    .map((site) => ({ source: "call", site: siteOf(site), least: 0, most: 0, isProof: true, isMain: true }));
}

function lostLate(history: History, { reference }: ReferenceUse): readonly Tally[] {
  return (lostLateCalls(history).get(reference) ?? []).map(({ site, found, due, among }) => ({
    ...{ source: "call", site: siteOf(site), least: 0, most: 0, isProof: true, isMain: true },
    calls: { noun: site.noun, found, due },
    ...(!site.isRequired && { permit: routeListLine("optional", site) }),
    ...(among !== undefined && { window: among }),
  }));
}

const lostLateCalls = oncePerHistory((history) =>
  grouped(
    missingLateCalls(history).filter(({ absence }) => absence === "lost"),
    ({ reference }) => reference,
  ),
);

const nearUntiedCalls = oncePerHistory(({ outbound }): ReadonlySet<string> => new Set(outbound?.uncertain));

const repeatedCalls = oncePerHistory((history): ReadonlyMap<string, readonly Tally[]> => {
  const tallies = new Map<string, readonly Tally[]>();
  for (const { kind, use, calls, effects, allowed } of callFindings(history).findings) {
    if (kind !== "twice") continue;
    const count = Math.ceil((effects.length * use.requests) / allowed);
    const tally = {
      source: "call",
      site: siteOf(calls[0]),
      least: count,
      most: count,
      isProof: true,
      isMain: false,
    } as const;
    tallies.set(use.reference, [...(tallies.get(use.reference) ?? []), tally]);
  }
  return tallies;
});
