/**
 * What operations leave behind when they take effect: rows in the target's own books and, where their handler calls the
 * processor, charges in that one's. Of a target that names no books the charges are all there is to see.
 */
import type { Downstream, History, Recorded } from "../../model/run/history.ts";
import { endpointOf } from "./answers.ts";

export interface Held {
  readonly what: "effect" | "charge";
  readonly where: "the books" | "the processor's books";
  readonly count: number;
}

/** How much of these references each book holds that is known, and in which what these attempts did is to be seen. */
export function heldOf(history: History, attempts: readonly Recorded[], references: Iterable<string>): readonly Held[] {
  const { effects, downstream } = history;
  let [rows, charges] = [0, 0];
  for (const reference of references) {
    if (effects.known) rows += effects.value.get(reference)?.length ?? 0;
    if (downstream.known) charges += chargesOf(downstream.value.get(reference));
  }
  const held: Held[] = [];
  if (effects.known) held.push({ what: "effect", where: "the books", count: rows });
  if (downstream.known && attempts.every((one) => endpointOf(history, one).isDownstream)) {
    held.push({ what: "charge", where: "the processor's books", count: charges });
  }
  return held;
}

/** Declined ones are none. */
export function chargesOf(downstream: Downstream | undefined): number {
  return downstream?.charges.filter(({ status }) => status === "succeeded").length ?? 0;
}
