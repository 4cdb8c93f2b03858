/**
 * What operations leave behind when they take effect: rows in the target's own books and, where their handler calls the
 * processor, charges in that one's. Of a target that names no books the charges are all there is to see.
 */

import type { Downstream, History, Recorded } from "../../model/run/history.ts";
import { callFindings } from "./call-findings.ts";
import { endpointOf } from "./responses.ts";

export interface Held {
  readonly what: "effect" | "charge";
  readonly where: "the books" | "the processor's books";
  readonly count: number;
}

/** How much of these references each book holds that is known, and in which what these attempts did is to be seen. */
export function heldOf(history: History, attempts: readonly Recorded[], references: Iterable<string>): readonly Held[] {
  const { effects, downstream } = history;
  let [rows, charges, isCertain] = [0, 0, true];
  for (const reference of references) {
    isCertain &&= areChargesCertain(history, attempts, reference);
    if (effects.known) rows += effects.value.get(reference)?.length ?? 0;
    if (downstream.known) charges += chargesOf(downstream.value.get(reference));
  }
  const held: Held[] = [];
  if (effects.known) held.push({ what: "effect", where: "the books", count: rows });
  if (downstream.known && isCertain && attempts.every((one) => endpointOf(history, one).isDownstream)) {
    held.push({ what: "charge", where: "the processor's books", count: charges });
  }
  return held;
}

/**
 * False: a call without a tie may be its charge, or it has none and may do without. Or it used the provider key of another
 * operation, which has a violation of its own.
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

/** Declined ones are none. */
export function chargesOf(downstream: Downstream | undefined): number {
  return downstream?.charges.filter(({ status }) => status === "succeeded").length ?? 0;
}
