/** Compares the calls of each operation with those of a fault-free one. */

import { grouped } from "../../core/grouped.ts";
import type { History } from "../../model/run/history.ts";
import type { Violation } from "../../model/run/invariant.ts";
import { movesMoney, type OutboundCall, overwrites, siteOf, standingCalls, unitOf } from "../../model/run/outbound.ts";
import { areRepeatsExplained } from "./call-repeats.ts";
import { dependencyCallsOf, usualSiteOf } from "./calls-of.ts";
import { oncePerHistory } from "./once.ts";
import { type ReferenceUse, rememberedReferences } from "./reference-use.ts";
import { isServerError, isSuccess } from "./responses.ts";

export interface CallFinding {
  /**
   * `twice`: more effects than a fault-free operation has. `after-fault`: the same without keys, where a fault explains
   * it. `changed-key`: a retry had another provider key. `changed-payload`: it had that key with other parameters.
   * `shared-key`: it had the key of another operation.
   */
  readonly kind: "twice" | "after-fault" | "changed-key" | "changed-payload" | "shared-key";
  readonly use: ReferenceUse;
  /** The calls of the operation to one route. */
  readonly calls: readonly [OutboundCall, ...OutboundCall[]];
  readonly effects: readonly OutboundCall[];
  /** How many effects it may have there. */
  readonly allowed: number;
  readonly honoursKeys: boolean;
  /** Even a fault-free operation without retries makes an identical call twice. */
  readonly isAlwaysRepeated: boolean;
  /** A fault-free operation responds only after this call. */
  readonly isAwaited: boolean;
  /** It has too many effects, and a fault explains each repeat. */
  readonly followsFault: boolean;
  /** The operation's first call that a fault hit, on any route. */
  readonly cut: OutboundCall | undefined;
}

export interface CallFindings {
  /** How many operations had a writing call. */
  readonly checked: number;
  readonly findings: readonly CallFinding[];
  /** The markers of the findings with a shared key. */
  readonly sharingKeys: ReadonlySet<string>;
}

export const callFindings = oncePerHistory((history): CallFindings => {
  const findings: CallFinding[] = [];
  let checked = 0;
  for (const use of history.outbound === null ? [] : rememberedReferences(history)) {
    const all = dependencyCallsOf(history, use.reference);
    const writes = all.filter(({ result }) => result !== "read" && result !== "undeclared");
    if (writes.length > 0) checked += 1;
    const standing = standingCalls(writes, (call) => usualSiteOf(history, call) !== undefined);
    for (const calls of grouped(standing, siteOf).values()) {
      const effects = calls.filter(({ result }) => result === "executed");
      const facts = history.run.dependencies?.[calls[0].dependency];
      const sites = calls.flatMap((call) => usualSiteOf(history, call) ?? []);
      const allowed = Math.max(1, ...sites.map((site) => unitOf(site, facts))) * use.requests;
      const subject = {
        ...{ use, calls, effects, allowed },
        honoursKeys: facts?.honoursKeys ?? false,
        isAlwaysRepeated: sites.some((site) => unitOf(site, facts) < site.count),
        isAwaited: usualSiteOf(history, calls[0])?.isAwaited ?? false,
        followsFault: effects.length > allowed && areRepeatsExplained(history, use, effects, allowed),
        cut: all.find(({ cut }) => cut !== undefined),
      };
      const kind = kindOf(history, subject, all);
      if (kind !== null) findings.push({ kind, ...subject });
    }
  }
  const shared = findings.filter(({ kind }) => kind === "shared-key");
  return { checked, findings, sharingKeys: new Set(shared.map(({ use }) => use.reference)) };
});

/** The finding behind a violation. Undefined: the violation is not about a dependency. */
export function findingOf(
  history: History,
  { call, attempts: [id] }: Pick<Violation, "call" | "attempts">,
): CallFinding | undefined {
  if (call === undefined) return undefined;
  return callFindings(history).findings.find(
    ({ calls, use }) => siteOf(calls[0]) === siteOf(call) && use.attempts.some(({ attempt }) => attempt.id === id),
  );
}

type Subject = Omit<CallFinding, "kind">;

function kindOf(history: History, subject: Subject, all: readonly OutboundCall[]): CallFinding["kind"] | null {
  const { use, calls, effects, allowed, honoursKeys, followsFault } = subject;
  const atMostOnce = history.run.dependencies?.[calls[0].dependency]?.atMostOnce;
  if (effects.length > allowed) {
    if (effects.every(overwrites)) return null;
    return honoursKeys || atMostOnce || !followsFault ? "twice" : "after-fault";
  }
  if (hasChangedPayload(history, subject)) return "changed-payload";
  if (honoursKeys && isLockedOut(history, subject)) return "changed-key";
  if (!honoursKeys || calls.some(({ isGuarded }) => isGuarded)) return null;
  if (calls.some((call) => suffersFromSharedKey(history, use, call))) return "shared-key";
  return openKeys(history, calls, all) > allowed ? "changed-key" : null;
}

/** Its capture took effect, each retry was refused under a new key, and it never succeeded. */
export function isLockedOut(history: History, { use, calls, effects }: Subject): boolean {
  const last = calls.at(-1);
  return (
    last?.result === "refused" &&
    last.isGuarded === true &&
    effects.some(({ key }) => key === null || key !== last.key) &&
    use.operations.length === 1 &&
    !use.attempts.some((one) => isSuccess(history, one))
  );
}

/** The client repeated one request, its call took effect, and it never succeeded. */
function hasChangedPayload(history: History, { use: { operations, attempts }, calls, effects }: Subject): boolean {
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
 * Operations may share a key on purpose, for example to create their customer once. Then a fault-free one gets a replay
 * too. And a service may refuse a second operation by its provider's refusal, but a payment can have several refunds.
 */
function suffersFromSharedKey(history: History, { attempts }: ReferenceUse, call: OutboundCall): boolean {
  if (call.sharedWith === undefined) return false;
  const later = attempts.filter(({ completedAt }) => completedAt >= call.at);
  const hasSucceeded = later.some((one) => isSuccess(history, one));
  if (call.result === "mismatch") return call.noun === "refund" || hasSucceeded || later.some(isServerError);
  return (
    call.result === "replayed" && hasSucceeded && (movesMoney(call) || (usualSiteOf(history, call)?.count ?? 0) > 0)
  );
}

/**
 * Counts the keys under which the call may have taken effect, as far as the target knew. After a refusal or a decline a
 * new key is needed, and after a read the target may know that the earlier call did nothing. A search shows that only
 * if the calls before it are older than its lag.
 */
function openKeys({ run }: History, calls: Subject["calls"], all: readonly OutboundCall[]): number {
  const closed = new Set(calls.filter(({ result }) => ["declined", "refused"].includes(result)).map(({ key }) => key));
  const open = calls.filter(({ key, result }) =>
    key === null ? result !== "declined" && result !== "refused" : !closed.has(key),
  );
  const keys = new Set(open.map((call) => call.key ?? call));
  const { dependency, at } = calls[0];
  const lagMicros = (run.dependencies?.[dependency]?.searchLagMs ?? 0) * 1000;
  const isStale = (read: OutboundCall): boolean =>
    read.route.endsWith("/search") && calls.some((call) => call.at < read.at && read.at < call.at + lagMicros);
  const reads = all.filter((one) => one.result === "read" && !one.cut && one.dependency === dependency && one.at > at);
  return keys.size - reads.filter((read) => !isStale(read)).length;
}
