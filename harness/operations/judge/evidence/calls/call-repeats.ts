/**
 * Decides whether a fault excuses the repeats of a call without an idempotency key. A failed call excuses only its own
 * repeat, and only if it took effect. A process or store fault excuses more, because several calls may have been made
 * but not yet recorded, as in a batch.
 */

import { grouped } from "../../../../core/grouped.ts";
import { dependencyCallsOf, usualSiteOf } from "../../../../model/run/calls-of.ts";
import { cutsConnections, natureOf } from "../../../../model/run/fault-nature.ts";
import type { FaultWindow, History, Recorded } from "../../../../model/run/history.ts";
import type { CallSite, OutboundCall } from "../../../../model/run/outbound.ts";
import { isServerError } from "../../../../model/run/responses.ts";
import { hasOutlivedLease } from "../../../../model/run/retry-policy.ts";
import { LOAD_SCENARIO } from "../../../../model/run/scenario.ts";
import { isShed } from "../../../../model/run/shed-load.ts";
import { SAME_TRY_MICROS } from "../../../../model/run/tolerances.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import type { ReferenceUse } from "../effects/reference-use.ts";
import { wasDeclined } from "./declines.ts";

/** The faults that cannot interrupt a job between making a call and recording it. */
const BESIDE_JOBS = ["slow-commit", "commit-refused", "slow-worker"];

export function areRepeatsExplained(
  history: History,
  use: ReferenceUse,
  effects: readonly OutboundCall[],
  allowed: number,
): boolean {
  const [first] = effects;
  if (first === undefined || wasDeclined(history, use.reference)) return true;
  const site = usualSiteOf(history, first);
  if (effects.some(({ tie }) => tie?.by === "flight") && mayBeOfOthers(history, use, site, effects)) return true;
  const isCut = dependencyCallsOf(history, use.reference).some(({ cut }) => cut !== undefined);
  if (isCut && site?.payloads !== undefined && repeatsOnlyCutCalls(site.payloads, use, effects)) return true;
  return effects.slice(allowed).every((repeat, index) => followsFault(history, use, effects[index] ?? first, repeat));
}

/**
 * Whether only calls that failed after their effect were repeated. Ignores payloads that no sample had, such as a
 * failure notice.
 */
function repeatsOnlyCutCalls(
  payloads: NonNullable<CallSite["payloads"]>,
  { requests }: ReferenceUse,
  effects: readonly OutboundCall[],
): boolean {
  const uncut = effects.filter(({ cut }) => cut !== "after");
  return [...grouped(uncut, ({ likeness }) => likeness ?? "")].every(
    ([likeness, { length }]) => length <= (payloads[likeness] ?? Infinity) * requests,
  );
}

function followsFault(history: History, use: ReferenceUse, earlier: OutboundCall, repeat: OutboundCall): boolean {
  const site = usualSiteOf(history, repeat);
  const isOfJob = site?.due !== undefined;
  const isOwn = (operation: string | null): boolean => use.operations.some((one) => one.operation === operation);
  // Whether the operation may have used a dead connection. Such a connection fails at its next use, even long after the
  // fault.
  const mayMeetCut = site?.isAwaited !== true || use.attempts.some(isServerError);
  // For a job, faults before the first call count too: a paused worker may make its call after another worker has taken
  // over.
  const begin = isOfJob ? (use.attempts[0]?.invokedAt ?? earlier.at) : earlier.at;
  const explains = (fault: FaultWindow): boolean => {
    if (fault.fault === "processor" && site?.payloads !== undefined) return false;
    if (isOfJob && (BESIDE_JOBS.includes(fault.fault) || fault.link === "client")) return false;
    const isAtOperation = natureOf(fault.fault)?.reach === "operation";
    if (isAtOperation && !isOwn(fault.operation) && fault.fault !== "worker-error") return false;
    const until = mayMeetCut && cutsConnections(fault) ? Infinity : fault.until;
    return fault.from <= repeat.at && until >= (isAtOperation ? earlier.at : begin);
  };
  const isInterrupted = (one: Recorded): boolean =>
    wasInterrupted(history, one) && one.invokedAt <= repeat.at && endOf(one) >= earlier.at;
  return (!isOfJob && use.attempts.some(isInterrupted)) || [...history.faults, ...history.otherFaults].some(explains);
}

/**
 * Whether one of these calls, which are attributed only by time, may come from the handler or job of an earlier
 * operation.
 */
function mayBeOfOthers(
  history: History,
  use: ReferenceUse,
  site: CallSite | undefined,
  effects: readonly OutboundCall[],
): boolean {
  if (site?.payloads === undefined) return history.faults.length > 0;
  const until = effects.at(-1)?.at ?? Infinity;
  const faults = site.isAwaited ? history.faults : [...history.faults, ...history.otherFaults];
  const earlier = faults.filter(({ from, fault }) => from <= until && !BESIDE_JOBS.includes(fault));
  if (earlier.some(({ fault }) => fault !== "processor")) return true;
  if (!site.isAwaited) return hasOpenRetry(history, use, until);
  return earlier.length > 0 && history.attempts.some((one) => one.invokedAt <= until && wasInterrupted(history, one));
}

/** Whether another operation had a failed call that it has not retried yet. */
function hasOpenRetry({ outbound }: History, { reference }: ReferenceUse, until: Micros): boolean {
  const others = (outbound?.calls ?? []).filter(({ at, tie }) => at <= until && tie && tie.reference !== reference);
  return [...grouped(others, ({ tie }) => tie?.reference).values()].some((calls) => {
    const cut = calls.findLast((call) => call.cut !== undefined);
    return cut !== undefined && !calls.some(({ at }) => at > cut.at + SAME_TRY_MICROS);
  });
}

function wasInterrupted({ contract, scenario }: History, one: Recorded): boolean {
  // Overload does not count as an interruption, because a slow handler still gets the result of its call.
  if (scenario.id === LOAD_SCENARIO) return one.outcome.kind === "indeterminate" && !isShed(one.outcome);
  const isLate = contract.leaseMs !== "undocumented" && hasOutlivedLease(contract, one);
  return isLate || one.attempt.condition === "fails" || one.outcome.kind === "indeterminate";
}

/** Without a response the end is unknown, because a handler continues after its client disconnects. */
function endOf({ outcome, completedAt }: Recorded): number {
  return outcome.kind === "indeterminate" ? Infinity : completedAt;
}
