/** Classifies what is wrong with an operation's calls to one route. The ledger decides whether there are too many. */

import { isTwice } from "../../../model/judging/harm.ts";
import { dependencyCallsOf } from "../../../model/run/calls-of.ts";
import type { History } from "../../../model/run/history.ts";
import type { Violation } from "../../../model/run/invariant.ts";
import { type OutboundCall, siteOf } from "../../../model/run/outbound.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { type RouteCalls, routeCallsOf, sharedCallOf } from "../evidence/calls/route-calls.ts";
import { oncePerHistory } from "../evidence/once.ts";
import { type Entry, ledgerOf } from "./ledger.ts";

export interface CallFinding extends RouteCalls {
  /**
   * - `twice`: more effects than a fault-free operation has.
   * - `after-fault`: extra effects of a call without keys, which a fault excuses.
   * - `changed-key`: a retry used another provider key.
   * - `changed-payload`: a retry used the same provider key with other parameters.
   * - `shared-key`: the call used the provider key of another operation.
   */
  readonly kind: "twice" | "after-fault" | "changed-key" | "changed-payload" | "shared-key";
  /** The operation's first call that a fault hit, on any route. */
  readonly cut: OutboundCall | undefined;
}

export interface CallFindings {
  /** How many operations had a writing call. */
  readonly checked: number;
  readonly findings: readonly CallFinding[];
}

export const callFindings = oncePerHistory((history): CallFindings => {
  const findings: CallFinding[] = [];
  let checked = 0;
  for (const entry of history.outbound === null ? [] : ledgerOf(history)) {
    if (!Number.isFinite(entry.may)) continue;
    const all = dependencyCallsOf(history, entry.use.reference);
    if (all.some(({ result }) => result !== "read" && result !== "undeclared")) checked += 1;
    for (const route of routeCallsOf(history, entry.use.reference)) {
      const kind = kindOf(history, entry, route, all);
      if (kind !== null) findings.push({ kind, ...route, cut: all.find(({ cut }) => cut !== undefined) });
    }
  }
  return { checked, findings };
});

/** Looks up the call finding that produced a violation. Undefined if the violation is not about a dependency. */
export function findingOf(
  history: History,
  { call, attempts: [id] }: Pick<Violation, "call" | "attempts">,
): CallFinding | undefined {
  if (call === undefined) return undefined;
  return callFindings(history).findings.find(
    ({ calls, use }) => siteOf(calls[0]) === siteOf(call) && use.attempts.some(({ attempt }) => attempt.id === id),
  );
}

function kindOf(
  history: History,
  entry: Entry,
  route: RouteCalls,
  all: readonly OutboundCall[],
): CallFinding["kind"] | null {
  const { calls, allowed, honoursKeys } = route;
  const surplus = entry.tallies.find((one) => one.site === siteOf(calls[0]) && !one.amounts && isTwice(one, entry));
  if (surplus !== undefined) return surplus.isProof ? "twice" : "after-fault";
  if (hasChangedPayload(history, route)) return "changed-payload";
  if (honoursKeys && isLockedOut(history, route)) return "changed-key";
  if (!honoursKeys || calls.some(({ isGuarded }) => isGuarded)) return null;
  if (sharedCallOf(history, route) !== undefined) return "shared-key";
  return openKeys(history, calls, all) > allowed ? "changed-key" : null;
}

/**
 * Whether a capture or refund took effect, but the operation never succeeded because each retry used a new key and was
 * refused.
 */
export function isLockedOut(history: History, { use, calls, effects, unit }: RouteCalls): boolean {
  const last = calls.at(-1);
  return (
    last?.result === "refused" &&
    // The refused call may instead be a later step of the operation, unless all expected calls have taken effect.
    (last.isGuarded === true || (effects.length >= unit && last.cut === undefined)) &&
    effects.some(({ key }) => key === null || key !== last.key) &&
    use.operations.length === 1 &&
    !use.attempts.some((one) => isSuccess(history, one))
  );
}

/**
 * Whether the provider refused a retry for its changed payload, although the client repeated one request. The first
 * call took effect, but the operation never succeeded.
 */
function hasChangedPayload(history: History, { use: { operations, attempts }, calls, effects }: RouteCalls): boolean {
  const last = calls.at(-1);
  return (
    last?.result === "mismatch" &&
    effects.some(({ key }) => key === last.key) &&
    operations.length === 1 &&
    new Set(attempts.map(({ attempt }) => attempt.request.body)).size === 1 &&
    !attempts.some((one) => isSuccess(history, one))
  );
}

/**
 * Counts the provider keys whose outcome the target did not know. A refusal or a decline resolves a key. So does a
 * read, which may show that the earlier call did nothing. A search counts only if the earlier calls are older than the
 * search lag.
 */
function openKeys({ run }: History, calls: RouteCalls["calls"], all: readonly OutboundCall[]): number {
  const isClosed = ({ result }: OutboundCall): boolean => result === "declined" || result === "refused";
  const closed = new Set(calls.filter(isClosed).map((call) => call.key ?? call));
  const keys = new Set(calls.map((call) => call.key ?? call).filter((key) => !closed.has(key)));
  const { dependency, at } = calls[0];
  const lagMicros = (run.dependencies?.[dependency]?.searchLagMs ?? 0) * 1000;
  const isStale = (read: OutboundCall): boolean =>
    read.route.endsWith("/search") && calls.some((call) => call.at < read.at && read.at < call.at + lagMicros);
  const reads = all.filter((one) => one.result === "read" && !one.cut && one.dependency === dependency && one.at > at);
  return keys.size - reads.filter((read) => !isStale(read)).length;
}
