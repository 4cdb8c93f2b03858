/**
 * Learns how a service without keys refuses a repeat, such as a second refund. A fault-free repeat gets the same
 * refusal, so it means "already done" and counts as a replay. A missing effect is still harm.
 */

import type { AttemptPlan } from "../../../model/run/scenario.ts";
import { type Contract, matches, matchesAny } from "../../../model/target/contract.ts";
import { DEFAULT_PROFILE } from "../../../model/target/harm-only.ts";
import { isRefusal, patternsOf } from "../../../model/target/known-responses.ts";
import { excerpt, type Outcome } from "../../../model/target/operation.ts";
import { redactedOutcome } from "../../../model/target/secrets.ts";
import type { TargetFile } from "../../../model/target/target.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";
import type { StatementLesson } from "./learn-statements.ts";
import { firstCallerOf, isSuccess, sendPlain } from "./plain-request.ts";

interface Known {
  readonly statements?: StatementLesson;
  readonly repeatsReference: boolean;
}

export interface RefusedRepeats {
  readonly contract: Contract;
  readonly notes: readonly string[];
}

/**
 * Call this function after the table writes have been sampled. Returns null if no operation refuses its repeats, or if
 * the service may use keys.
 */
export async function learnRefusedRepeats(
  stage: Stage,
  { statements, repeatsReference }: Known,
): Promise<RefusedRepeats | null> {
  const { target, state } = stage;
  if (state.refusesRetries.size === 0 || promisesKeys(target.file) || (await usesKeys(stage, statements))) return null;
  const builder = new AttemptBuilder(stage, "refused-repeat");
  const statuses = [...target.contract.replay.statuses];
  const notes: string[] = [];
  for (const endpoint of state.refusesRetries) {
    if (target.keylessContracts?.[endpoint] !== undefined) continue;
    // Skip this operation: scenarios would send its marker with two keys, and expect an effect for each success.
    if (repeatsReference && target.file.operations[endpoint]?.setup === undefined) continue;
    const found = await refusalOfRepeats(stage, builder, endpoint);
    if (found === null) continue;
    statuses.push(found.pattern);
    notes.push(
      `${endpoint} shows no use of a key, and refuses every repeat of a success (${found.shown}). That response counts as "already done". If a retry must succeed, name the place of the key in \`contract.key.placement\``,
    );
  }
  return { contract: { ...target.contract, replay: { ...target.contract.replay, statuses } }, notes };
}

function promisesKeys({ contract, records, deliveries }: TargetFile): boolean {
  const { extends: profile = DEFAULT_PROFILE, key, inFlight, mismatch, leaseMs, retentionMs } = contract;
  return (
    profile !== DEFAULT_PROFILE || [key, inFlight, mismatch, leaseMs, retentionMs, records, deliveries].some(Boolean)
  );
}

/** Whether any operation put its idempotency key into a row, a statement, or an outgoing call. */
async function usesKeys({ target, state, running }: Stage, statements?: StatementLesson): Promise<boolean> {
  for (const endpoint of Object.keys(target.file.operations)) {
    const writes = (await state.tables?.samplesOf(endpoint))?.flatMap((sample) => sample.writes) ?? [];
    if (writes.some(({ traits }) => traits.includes("key") || traits.includes("key-columns"))) return true;
    if (statements?.byEndpoint.get(endpoint)?.writes.some(({ hasKey }) => hasKey)) return true;
  }
  const log = running.dependencies?.log;
  const isKey = (name: string): boolean => Boolean(log?.owners.names.ownersOfWord(name).byKey.length);
  return log?.calls.some(({ names }) => names.some(isKey)) ?? false;
}

/**
 * Finds the refusal of a repeat, and checks that the key has no influence on it. The service might keep keys in a store
 * that is not watched.
 */
async function refusalOfRepeats(stage: Stage, builder: AttemptBuilder, endpoint: string) {
  const { secrets, target } = stage;
  const first: AttemptPlan = { operation: `${endpoint}-first`, endpoint, caller: firstCallerOf(stage) };
  const send = (plan: AttemptPlan) => sendPlain(stage, builder, plan);
  const done = await send(first);
  const withNewKey = {
    ...first,
    operation: `${endpoint}-again`,
    reference: first.operation,
    resourceOf: first.operation,
  };
  const withUsedKey = { ...first, operation: `${endpoint}-other`, key: done.attempt.key };
  if (!isSuccess(stage, done) || !isSuccess(stage, await send(withUsedKey))) return null;
  const refusals: Outcome[] = [];
  for (const repeat of [first, withNewKey, withUsedKey]) refusals.push((await send(repeat)).outcome);
  const recorded = refusals.map((one) => redactedOutcome(one, secrets, target.file.redact));
  const [refusal] = recorded;
  if (refusal === undefined || !isRefusal(refusal)) return null;
  const isInvalidToo = matchesAny(target.file.operations[endpoint]?.invalidStatus ?? [], refusal);
  const pattern = patternsOf(refusal, isInvalidToo).find((one) =>
    [...refusals, ...recorded].every((outcome) => outcome.kind === "responded" && matches(one, outcome)),
  );
  if (pattern === undefined) return null;
  return { pattern, shown: `${refusal.status} ${excerpt(refusal.body.text)}`.trim() };
}
