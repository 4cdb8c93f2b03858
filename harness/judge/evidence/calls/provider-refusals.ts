/** Finds the operations that their provider refused with a 4xx of its own, such as a payout to a closed account. */
import type { History, OperationRecord } from "../../../model/run/history.ts";
import { type OutboundCall, siteOf } from "../../../model/run/outbound.ts";
import { oncePerHistory } from "../once.ts";
import { isServerError, isSuccess } from "../responses/responses.ts";
import { callsOf, usualSiteOf } from "./calls-of.ts";

/**
 * Their markers. After a failure, a service may send an invalid call by its own mistake. So a refusal is the provider's
 * decision only at a route that has also refused an operation before anything had failed.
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

/** A refused call that a success waits for. A call that has already taken effect is refused because it is a repeat. */
function endingRefusalOf(history: History, operation: OperationRecord): OutboundCall | undefined {
  const calls = callsOf(history, operation.reference);
  const refused =
    calls.find((call) => call.result === "refused" && usualSiteOf(history, call)?.isAwaited) ??
    untiedRefusalOf(history, operation);
  if (refused === undefined || operation.attempts.some((one) => isSuccess(history, one))) return undefined;
  const hasEffect = ({ result }: OutboundCall): boolean => result === "executed" || result === "replayed";
  return calls.some((call) => siteOf(call) === siteOf(refused) && hasEffect(call)) ? undefined : refused;
}

/** A call that does not name its operation may belong to any that was in flight. */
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

/** A client that hangs up is no failure of the service. */
function isUndisturbed({ faults, otherFaults }: History, { attempts }: OperationRecord, { at }: OutboundCall): boolean {
  const startedAt = attempts[0]?.invokedAt ?? 0;
  const hasFault = [...faults, ...otherFaults].some(({ from, until }) => from <= at && until >= startedAt);
  return !hasFault && !attempts.some((one) => one.completedAt < at && isServerError(one));
}
