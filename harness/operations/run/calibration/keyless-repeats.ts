/**
 * For a load, learns the response to a repeat of an operation with `once`. That response means "already done", so it
 * counts as a success. A missing effect is still harm.
 */

import { KnownResponses } from "../../../model/target/known-responses.ts";
import { excerpt, type Outcome } from "../../../model/target/operation.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import { contractOf, type Target } from "../../../model/target/target.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import { firstCallerOf, isSuccess, sendPlain } from "./plain-request.ts";

/** Two samples are needed to see which parts of a response vary. */
const SAMPLES = 2;

export interface KeylessRepeats extends Pick<Target, "keylessContracts"> {
  readonly notes: readonly string[];
}

/** Call this function after the table writes have been sampled. */
export async function learnKeylessRepeats(stage: Stage): Promise<KeylessRepeats> {
  const { target, secrets } = stage;
  if (target.keylessContracts === undefined) return { notes: [] };
  const keylessContracts = { ...target.keylessContracts };
  const builder = new AttemptBuilder(stage, "keyless-repeat");
  const notes: string[] = [];
  for (const [endpoint, operation] of Object.entries(target.file.operations)) {
    if (keylessContracts[endpoint] === undefined) continue;
    const contract = contractOf(target, endpoint);
    const repeats = await repeatsOf(stage, builder, endpoint);
    const recorded = repeats.map((one) => redactedOutcome(one, secrets, target.file.redact));
    const responses = new KnownResponses(contract, operation);
    const [refusal] = recorded.filter((one) => !responses.isAccepted(one));
    if (refusal?.kind !== "responded") continue;
    // Learn both forms: the clients see the raw response, and the judge sees the redacted one.
    responses.learn([], [...recorded, ...repeats]);
    const statuses = [...contract.replay.statuses, ...responses.done];
    keylessContracts[endpoint] = { ...contract, replay: { ...contract.replay, statuses } };
    const counts = responses.saysDone(refusal) ? '"already done", which is a success' : "no success";
    const shown = `${refusal.status} ${excerpt(refusal.body.text)}`.trim();
    notes.push(`a clean repeat of ${endpoint} gets ${shown}. That response counts as ${counts}`);
  }
  return { keylessContracts, notes };
}

async function repeatsOf(stage: Stage, builder: AttemptBuilder, endpoint: string): Promise<readonly Outcome[]> {
  const repeats: Outcome[] = [];
  for (let sample = 0; sample < SAMPLES; sample += 1) {
    const plan = { operation: `${endpoint}-${sample}`, endpoint, caller: firstCallerOf(stage) };
    if (isSuccess(stage, await sendPlain(stage, builder, plan)))
      repeats.push((await sendPlain(stage, builder, plan)).outcome);
  }
  return repeats;
}
