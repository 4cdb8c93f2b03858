/** The trials of a batch, which is a request whose items are operations of their own. */
import type { TrialEnd } from "./route-facts.ts";
import type { Varying } from "./state-changes.ts";

/** The names of the trials. Files of known failures store them, so the wording must never change. */
export const BATCH_TRIALS = {
  twice: "an item twice in one batch",
  overlap: "two batches that share an item",
} as const;

export type BatchTrial = keyof typeof BATCH_TRIALS;

/** The writes that belong to the items. The others describe a delivery, and may count its duplicates. */
export interface ItemWork {
  readonly places: readonly string[];
  /** The columns of those places that describe a delivery. */
  readonly varying: Varying;
}

export interface BatchEnd extends TrialEnd {
  readonly batch?: ItemWork & { readonly trial: BatchTrial };
}

export function batchOf({ end }: { readonly end: BatchEnd }): BatchEnd["batch"] {
  return end.batch;
}
