/** The charges of an operation at the processor. */

import type { Downstream, History, Recorded } from "../../model/run/history.ts";
import { callFindings } from "./call-findings.ts";
import { endpointOf } from "./responses.ts";

/**
 * False if an unattributed call may be its charge, or if it has no charge and needs none. Also false if it used the
 * provider key of another operation, which is a separate violation.
 */
export function areChargesCertain(history: History, attempts: readonly Recorded[], reference: string): boolean {
  if (history.outbound === null || !history.downstream.known) return true;
  if (callFindings(history).sharingKeys.has(reference)) return false;
  const own = history.downstream.value.get(reference);
  const isOptional = attempts.some((one) => endpointOf(history, one).mainCall?.isRequired === false);
  return (
    own?.isUncertain !== true &&
    !(isOptional && chargesOf(own) < new Set(attempts.map(({ attempt }) => attempt.operation)).size)
  );
}

/** Declined charges do not count. */
export function chargesOf(downstream: Downstream | undefined): number {
  return downstream?.charges.filter(({ status }) => status === "succeeded").length ?? 0;
}
