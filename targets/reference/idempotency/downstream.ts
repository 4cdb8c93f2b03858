/**
 * An operation that calls the processor. It has recovery points, and a new holder continues from the last recorded one.
 *
 *   claimed → intent recorded → (processor called) → outcome recorded → completed
 *
 * Before the call, a failure releases the key. After it, the key stays held, so that a charge is neither repeated nor
 * forgotten.
 */
import { createHash } from "node:crypto";
import type { Pool, PoolClient } from "pg";
import { ClaimLost, type EffectInTransaction } from "./complete.ts";
import type { JsonObject } from "./json-value.ts";
import { reached } from "./phases.ts";
import { Problem } from "./problem.ts";
import type { AskResult, CallResult, Processor } from "./processor.ts";
import type { Claim, Intent, KeyIdentity, Outcome, StoredAnswer } from "./record.ts";

/** The steps of an operation that calls the processor. They can be replaced, like all others. */
export interface DownstreamSteps {
  downstreamKeyOf(identity: KeyIdentity, step: string): string;
  recordIntent(pool: Pool, claim: Claim, intent: Intent, leaseMs: number): Promise<string>;
  /** Throws a `ClaimLost` if the claim was taken over. */
  renew(pool: Pool, claim: Claim, leaseMs: number): Promise<void>;
  call(processor: Processor, downstreamKey: string, fields: JsonObject): Promise<CallResult>;
  ask(processor: Processor, downstreamKey: string): Promise<AskResult>;
  recordOutcome(pool: Pool, claim: Claim, outcome: Outcome): Promise<void>;
  complete(pool: Pool, claim: Claim, effect: EffectInTransaction): Promise<StoredAnswer>;
  /** Runs if the outcome is unknown. Returns the milliseconds until the key can be taken over. */
  hold(pool: Pool, claim: Claim): Promise<number>;
}

export interface Surroundings {
  readonly pool: Pool;
  readonly steps: DownstreamSteps;
  readonly processor: Processor;
  readonly leaseMs: number;
}

/** What an operation does when its outcome is known. It runs in the transaction that completes the record. */
export type EffectOfOutcome = (transaction: PoolClient, outcome: Outcome) => Promise<StoredAnswer>;

/** Something failed after the processor may have been called. This attempt still holds the key. */
export class OutcomeUnknown extends Error {}

/**
 * Throws `ClaimLost` if the claim was taken over, and `OutcomeUnknown` if the key must stay held. Any other error comes
 * from before the call.
 */
export async function carryOut(
  surroundings: Surroundings,
  claim: Claim,
  intent: Intent,
  effect: EffectOfOutcome,
): Promise<StoredAnswer> {
  const outcome = await outcomeOf(surroundings, claim, intent);
  const { steps, pool } = surroundings;
  return holding(() => steps.complete(pool, claim, beforeCompletion(outcome, effect)));
}

async function outcomeOf(surroundings: Surroundings, claim: Claim, intent: Intent): Promise<Outcome> {
  const { pool, steps, leaseMs } = surroundings;
  const progress = claim.progress ?? { point: "claimed" };
  switch (progress.point) {
    case "claimed": {
      const downstreamKey = await steps.recordIntent(pool, claim, intent, leaseMs);
      await reached("intent-recorded");
      return holding(() => callAndRecord(surroundings, claim, { ...intent, downstreamKey }));
    }
    case "intent-recorded": {
      const { downstreamKey } = progress;
      return holding(() => askAndRecord(surroundings, claim, { ...intent, downstreamKey }));
    }
    case "outcome-recorded":
      return progress.outcome;
  }
}

/** A call that was never sent changed nothing, unless an earlier holder may have called, too. */
async function callAndRecord(surroundings: Surroundings, claim: Claim, intent: Intent): Promise<Outcome> {
  const { pool, steps, processor, leaseMs } = surroundings;
  await steps.renew(pool, claim, leaseMs);
  const result = await steps.call(processor, intent.downstreamKey, intent.fields);
  await reached("downstream-called");
  switch (result.kind) {
    case "decided":
      return recorded(surroundings, claim, result.outcome);
    case "not-sent":
      if (claim.progress?.point === "intent-recorded") throw new OutcomeUnknown(result.reason);
      throw new NotSent();
    case "unknown":
      throw new OutcomeUnknown(result.reason);
  }
}

/**
 * An earlier holder may have called. If the processor does not know that call, it may still be on its way. The new call
 * has the same key, so that the processor treats both as one.
 */
async function askAndRecord(surroundings: Surroundings, claim: Claim, intent: Intent): Promise<Outcome> {
  const { steps, processor } = surroundings;
  const result = await steps.ask(processor, intent.downstreamKey);
  if (result.kind === "not-found") return callAndRecord(surroundings, claim, intent);
  await reached("downstream-called");
  if (result.kind === "unknown") throw new OutcomeUnknown(result.reason);
  return recorded(surroundings, claim, result.outcome);
}

async function recorded({ pool, steps }: Surroundings, claim: Claim, outcome: Outcome): Promise<Outcome> {
  await steps.recordOutcome(pool, claim, outcome);
  await reached("outcome-recorded");
  return outcome;
}

/** This phase is not in the step, so that a service that replaces the step keeps it. */
function beforeCompletion(outcome: Outcome, effect: EffectOfOutcome): EffectInTransaction {
  return async (transaction) => {
    const answer = await effect(transaction, outcome);
    await reached("before-completion");
    return answer;
  };
}

/** After an error in `work` the outcome is unknown, unless the error proves that this attempt need not hold the key. */
async function holding<Result>(work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    const isKnown = error instanceof ClaimLost || error instanceof OutcomeUnknown || error instanceof NotSent;
    throw isKnown ? error : new OutcomeUnknown("The operation failed after its call", { cause: error });
  }
}

class NotSent extends Problem {
  constructor() {
    super(503, "processor-unreachable", "The processor cannot be reached, and nothing was charged");
  }
}

/**
 * The first part of the key for the processor. It is the same for all attempts and holders, and differs for each step.
 */
export function downstreamKeyOf({ scope, key }: KeyIdentity, step: string): string {
  return createHash("sha256")
    .update(JSON.stringify([scope, key, step]))
    .digest("hex");
}
