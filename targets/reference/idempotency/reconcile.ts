/**
 * Asks the processor about held keys. If it knows the outcome, the operation is completed in the same way as by a
 * request. If not, the key is given back: a client's retry can take it over, or the reconciler checks again later. The
 * reconciler never charges, because only a client's retry shows that the operation is still wanted.
 */
import type { Pool } from "pg";
import { ClaimLost, complete } from "./complete.ts";
import type { DownstreamSteps, EffectOfOutcome } from "./downstream.ts";
import { giveBack } from "./give-back.ts";
import { type DueKey, dueKeys } from "./held.ts";
import type { Processor } from "./processor.ts";
import { lacksProcessor } from "./processor.ts";
import type { Claim, Durations, Intent, Outcome } from "./record.ts";
import { recordOutcome } from "./record-outcome.ts";
import { takeOver } from "./take-over.ts";

/** The same steps as in the key layer. They can be replaced. */
export interface ReconcilerSteps {
  takeOver: typeof takeOver;
  ask: DownstreamSteps["ask"];
  recordOutcome: typeof recordOutcome;
  complete: typeof complete;
  giveBack: typeof giveBack;
}

const reconcilerSteps: ReconcilerSteps = {
  takeOver,
  ask: lacksProcessor,
  recordOutcome,
  complete,
  giveBack,
};

export interface ReconcileOptions extends Durations {
  readonly pool: Pool;
  readonly processor: Processor;
  /** The first wait between two checks of one key. */
  readonly everyMs: number;
  /** After this many checks, the reconciler leaves a key to operators and to a client's retry. */
  readonly triesMax: number;
  /** Runs when the reconciler has taken over a key. */
  readonly onTaken?: (key: string) => Promise<void>;
  readonly effect: (intent: Intent) => EffectOfOutcome;
  readonly onError: (error: unknown) => void;
  readonly signal?: AbortSignal;
  readonly steps?: Partial<ReconcilerSteps>;
}

interface Reconciliation extends ReconcileOptions {
  readonly all: ReconcilerSteps;
}

/** The batch is small, so that other keys do not wait long for the next round. */
const BATCH_ROWS = 50;

/** Checks one batch of the keys that are due. Returns how many it has completed. */
export async function reconcile(options: ReconcileOptions): Promise<number> {
  const reconciliation = { ...options, all: { ...reconcilerSteps, ...options.steps } };
  let resolved = 0;
  for (const due of await dueKeys(options.pool, options.triesMax, BATCH_ROWS)) {
    if (options.signal?.aborted) break;
    try {
      if (await resolve(reconciliation, due)) resolved += 1;
    } catch (error) {
      // A client's retry or another reconciler has taken over the key.
      if (!(error instanceof ClaimLost)) options.onError(error);
    }
  }
  return resolved;
}

async function resolve(reconciliation: Reconciliation, due: DueKey): Promise<boolean> {
  const { pool, all, everyMs, onTaken } = reconciliation;
  const claim = await all.takeOver(pool, due.identity, due, due.requestHash, reconciliation);
  if (claim === null) return false;
  try {
    await onTaken?.(claim.key);
    const outcome = await outcomeOf(reconciliation, claim, due.intent);
    if (outcome !== null) {
      await all.complete(pool, claim, (transaction) => reconciliation.effect(due.intent)(transaction, outcome));
      return true;
    }
  } catch (error) {
    // This checks the token, so that a key that was completed or taken over meanwhile is not given back.
    await all.giveBack(pool, claim, everyMs).catch(reconciliation.onError);
    throw error;
  }
  await all.giveBack(pool, claim, everyMs);
  return false;
}

/** Returns null if the processor does not know the call, or cannot be asked. */
async function outcomeOf(
  { pool, processor, all }: Reconciliation,
  claim: Claim,
  { downstreamKey }: Intent,
): Promise<Outcome | null> {
  if (claim.progress?.point === "outcome-recorded") return claim.progress.outcome;
  const result = await all.ask(processor, downstreamKey);
  if (result.kind !== "found") return null;
  await all.recordOutcome(pool, claim, result.outcome);
  return result.outcome;
}
