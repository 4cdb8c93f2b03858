/**
 * Counts an operation's executions from its calls to the processor and to dependencies. The main call represents the
 * operation. Other routes are counted only if they differ from one fault-free execution, or contradict a refusal.
 */
import { grouped } from "../../../core/grouped.ts";
import {
  chargeCountOf,
  dependencyCallsOf,
  hasOptionalMainCall,
  mainWritesOf,
  usualSiteOf,
} from "../../../model/run/calls-of.ts";
import type { History } from "../../../model/run/history.ts";
import {
  movesMoney,
  overwrites,
  routeListLine,
  siteOf,
  type Total,
  totalOfCalls,
  totalText,
} from "../../../model/run/outbound.ts";
import { endpointOf, firstSuccess, isSuccess, withinRetention } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { type MissingCall, missingCalls } from "../evidence/calls/missing-calls.ts";
import { type MissingLateCall, missingLateCalls } from "../evidence/calls/missing-late-calls.ts";
import { refusedCallsOf } from "../evidence/calls/refused-calls.ts";
import {
  dependsOnKey,
  isRepeatAvoidable,
  type RouteCalls,
  routeCallsOf,
  sharedCallOf,
  successesAfter,
} from "../evidence/calls/route-calls.ts";
import { acknowledgementsByReference } from "../evidence/effects/acknowledgement.ts";
import { effectCounter } from "../evidence/effects/effect-counts.ts";
import { equalOperations } from "../evidence/effects/equal-operations.ts";
import type { ReferenceUse } from "../evidence/effects/reference-use.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { CHARGES } from "./words.ts";

const PART = { source: "call", least: 0, most: Infinity, isProof: true, isMain: false } as const;

export function fromCalls(history: History, use: ReferenceUse, isRemembered: boolean): readonly Tally[] {
  if (!history.calls.known) return [];
  const routes = routeCallsOf(history, use.reference);
  const sharing = isRemembered ? routes.filter((route) => sharedCallOf(history, route) !== undefined) : [];
  const main = sharing.length > 0 ? [] : mainCall(history, use);
  return [
    ...main,
    ...(routes.length === 0 || main.some(({ least }) => least > 0) ? [] : despiteRefusal(history, use)),
    ...routes.flatMap((route) => [...repeats(history, route), ...amount(history, route)]),
    ...sharing.flatMap((route) => borrowed(history, route)),
    ...(lostCalls(history).get(use.reference) ?? []).map(absent),
    ...(isRemembered ? [] : unknownCharges(history, use)),
  ];
}

function mainCall(history: History, use: ReferenceUse): readonly Tally[] {
  const { reference, attempts, requests } = use;
  const count = chargeCountOf(history, reference);
  const askers = acknowledgementsByReference(history).get(reference)?.witnesses ?? attempts;
  const isRequired = askers.every((one) => endpointOf(history, one).isDownstream);
  if (!isCertain(history, use, count) || (!isRequired && count === 0)) return [];
  // A fault-free operation may make its main call several times, so `repeats` counts the extra calls per route.
  const hasMainCall = attempts.some((one) => endpointOf(history, one).mainCall !== undefined);
  const range = { least: hasMainCall ? Math.min(count, requests) : count, most: isRequired ? count : Infinity };
  const other = hasMainCall ? mainWritesOf(history, reference).find((call) => !movesMoney(call)) : undefined;
  const [main] = askers.flatMap((one) => endpointOf(history, one).mainCall ?? []);
  const permit = main && count === 0 && { permit: routeListLine("optional", main) };
  return [{ ...PART, site: other === undefined ? CHARGES : siteOf(other), ...range, isMain: true, ...permit }];
}

function despiteRefusal(history: History, use: ReferenceUse): readonly Tally[] {
  return refusedCallsOf(history, use).flatMap(({ call, weight }) => {
    const permit = !movesMoney(call) && { permit: routeListLine("optional", call) };
    return weight === "proof" ? { ...PART, site: siteOf(call), least: 1, ...permit } : [];
  });
}

/**
 * Whether the count of main calls is reliable. False if an unattributed call may be the charge or its refund, or if an
 * optional charge is absent.
 */
function isCertain(history: History, { reference, attempts }: ReferenceUse, count: number): boolean {
  if (history.outbound === null) return true;
  if (nearUntiedCalls(history).has(reference)) return false;
  const calls = dependencyCallsOf(history, reference);
  // With an unknown API, an unusual call may undo the main call or report a decline.
  const mayBeUndone = calls.some(
    (call) => call.result === "declined" || (call.result === "executed" && usualSiteOf(history, call) === undefined),
  );
  if (mayBeUndone && hasOptionalMainCall(history, calls)) return false;
  const isOptional = attempts.some((one) => endpointOf(history, one).mainCall?.isRequired === false);
  return !isOptional || count >= new Set(attempts.map(({ attempt }) => attempt.operation)).size;
}

const nearUntiedCalls = oncePerHistory(({ outbound }): ReadonlySet<string> => new Set(outbound?.uncertain));

/**
 * Counts repeated calls on one route. A repeat after a fault proves no defect if the provider has no idempotency keys,
 * because the service must either repeat the call or risk losing it.
 */
function repeats(history: History, route: RouteCalls): readonly Tally[] {
  const { calls, effects, unit } = route;
  if (effects.length <= unit || effects.every(overwrites) || dependsOnKey(route)) return [];
  const isProof = isRepeatAvoidable(history, route);
  return [{ ...PART, site: siteOf(calls[0]), least: Math.ceil(effects.length / unit), isProof }];
}

/** Compares the amount of one execution with this user's sample requests, and counts it as a multiple of theirs. */
function amount(history: History, { use, site, effects, unit, total: usual }: RouteCalls): readonly Tally[] {
  if (site === undefined || usual === undefined || effects.length !== unit) return [];
  const found = totalOfCalls(effects);
  const witness = equalOperations(history).get(use.reference);
  if (found === null || witness?.attempt.caller !== usual.caller || totalText(found) === totalText(usual)) return [];
  const share = shareOf(found, usual);
  const amounts = { what: "the amount", expected: totalText(usual), found: totalText(found) };
  const counts = { least: Math.ceil(share), most: Math.floor(share), may: 1 };
  return [{ ...PART, site: siteOf(site), ...counts, amounts, permit: routeListLine("varyingAmounts", site) }];
}

function shareOf(found: Total, usual: Total): number {
  return found.currency === usual.currency ? found.sum / usual.sum : 0;
}

/** Reports successes that follow a replay under a shared provider key. They refer to another operation's effect. */
function borrowed(history: History, route: RouteCalls): readonly Tally[] {
  const call = sharedCallOf(history, route);
  if (call?.result !== "replayed") return [];
  const unstored = successesAfter(history, route.use, call).map(({ attempt }) => attempt.id);
  return [{ ...PART, site: siteOf(call), unstored }];
}

const lostCalls = oncePerHistory((history) =>
  grouped(
    [...missingCalls(history), ...missingLateCalls(history)].filter(({ absence }) => absence === "lost"),
    ({ reference }) => reference,
  ),
);

function absent(missing: MissingCall | MissingLateCall): Tally {
  const { site } = missing;
  return {
    ...PART,
    site: siteOf(site),
    most: 0,
    isMain: true,
    ...(!site.isRequired && { permit: routeListLine("optional", site) }),
    ...("due" in missing && { calls: { noun: site.noun, found: missing.found, due: missing.due } }),
    ...("among" in missing && { window: missing.among }),
  };
}

/**
 * Checks for more charges than effects after a key has expired. A new execution may charge again, but must also store a
 * new effect. A charge without an effect means that the service deleted the key before it learned of that charge.
 */
function unknownCharges(
  history: History,
  { reference, operations, attempts, requests }: ReferenceUse,
): readonly Tally[] {
  const last = attempts.at(-1);
  const countOf = effectCounter(history);
  if (countOf === null || last === undefined || !isSuccess(history, last)) return [];
  // Skips operations that succeeded within the retention, because the service then knew of the first charge.
  const wasKnown = operations.some((operation) => firstSuccess(history, withinRetention(history.contract, operation)));
  const least = chargeCountOf(history, reference);
  if (wasKnown || least <= requests || mainWritesOf(history, reference).every(overwrites)) return [];
  return [{ ...PART, site: CHARGES, least, may: Math.max(countOf(reference), requests) }];
}
