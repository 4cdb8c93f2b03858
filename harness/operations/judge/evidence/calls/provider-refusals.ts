/** Finds the operations whose provider call got a 4xx that no fault injected, such as a payout to a closed account. */

import { callsOf, usualSiteOf } from "../../../../model/run/calls-of.ts";
import type { History, OperationRecord } from "../../../../model/run/history.ts";
import { type OutboundCall, siteOf } from "../../../../model/run/outbound.ts";
import { isServerError, isSuccess } from "../../../../model/run/responses.ts";
import { oncePerHistory } from "../once.ts";

/**
 * The markers of the refused operations. After a failure, an invalid call may be the service's own bug. So a refusal
 * counts only on a route that also refused an operation before any failure.
 */
export const refusedByProvider = oncePerHistory((history): ReadonlySet<string> => {
  const refusals = history.operations.flatMap((operation) => {
    const call = endingRefusalOf(history, operation);
    return call === undefined ? [] : { operation, call };
  });
  const refusing = new Set(
    refusals.filter(({ operation, call }) => isUndisturbed(history, operation, call)).map(({ call }) => siteOf(call)),
  );
  return new Set(refusals.filter(({ call }) => refusing.has(siteOf(call))).map(({ operation }) => operation.reference));
});

/**
 * Finds a refused call that the operation needed to succeed. Ignores a call that was refused as a repeat of an executed
 * one.
 */
function endingRefusalOf(history: History, operation: OperationRecord): OutboundCall | undefined {
  const calls = callsOf(history, operation.reference);
  const refused =
    calls.find((call) => call.result === "refused" && usualSiteOf(history, call)?.isAwaited) ??
    untiedRefusalOf(history, operation);
  if (refused === undefined || operation.attempts.some((one) => isSuccess(history, one))) return undefined;
  const hasEffect = ({ result }: OutboundCall): boolean => result === "executed" || result === "replayed";
  return calls.some((call) => siteOf(call) === siteOf(refused) && hasEffect(call)) ? undefined : refused;
}

/** Finds an unattributed refusal while this operation was in flight, since it may belong to any such operation. */
function untiedRefusalOf(history: History, { reference, attempts }: OperationRecord): OutboundCall | undefined {
  const refusals = untiedRefusals(history);
  if (refusals.length === 0 || !history.outbound?.uncertain.includes(reference)) return undefined;
  const sites = history.outbound.footprints[attempts[0]?.attempt.endpoint ?? ""] ?? [];
  return refusals.find(
    (call) =>
      sites.some((site) => site.isAwaited && siteOf(site) === siteOf(call)) &&
      attempts.some(({ invokedAt }) => invokedAt <= call.at) &&
      attempts.some(({ completedAt }) => call.at <= completedAt),
  );
}

const untiedRefusals = oncePerHistory(({ outbound }) =>
  (outbound?.calls ?? []).filter(({ tie, result }) => !tie && (result === "refused" || result === "declined")),
);

/** Whether no fault or server error preceded the call. A client disconnect does not count. */
function isUndisturbed({ faults, otherFaults }: History, { attempts }: OperationRecord, { at }: OutboundCall): boolean {
  const startedAt = attempts[0]?.invokedAt ?? 0;
  const hasFault = [...faults, ...otherFaults].some(({ from, until }) => from <= at && until >= startedAt);
  return !hasFault && !attempts.some((one) => one.completedAt < at && isServerError(one));
}
