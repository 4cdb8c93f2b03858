/**
 * What an operation leaves when it takes effect: rows in the target's database, and charges at the processor if its
 * handler calls it. If the target file names no ground truth, only the charges are visible.
 */

import type { Downstream, History, Recorded } from "../../model/run/history.ts";
import { callFindings } from "./call-findings.ts";
import { endpointOf } from "./responses.ts";

export interface Held {
  readonly what: "effect" | "charge";
  readonly where: "the database" | "the processor's records";
  readonly count: number;
}

/**
 * Counts the effects and the charges of these markers. Includes only sources that are known and show what these
 * attempts did.
 */
export function heldOf(history: History, attempts: readonly Recorded[], references: Iterable<string>): readonly Held[] {
  const { effects, downstream } = history;
  let [rows, charges, isCertain] = [0, 0, true];
  for (const reference of references) {
    isCertain &&= areChargesCertain(history, attempts, reference);
    if (effects.known) rows += effects.value.get(reference)?.length ?? 0;
    if (downstream.known) charges += chargesOf(downstream.value.get(reference));
  }
  const held: Held[] = [];
  if (effects.known) held.push({ what: "effect", where: "the database", count: rows });
  if (downstream.known && isCertain && attempts.every((one) => endpointOf(history, one).isDownstream)) {
    held.push({ what: "charge", where: "the processor's records", count: charges });
  }
  return held;
}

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
