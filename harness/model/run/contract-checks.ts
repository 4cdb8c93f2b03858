/**
 * Identifies the scenarios that check the idempotency contract on a journey's routes, and lists the invariants that
 * judge them.
 */
import type { History } from "./history.ts";
import type { InvariantId } from "./invariant.ts";
import { isKeySituation } from "./key-checks.ts";

/** Whether the scenario checks the idempotency contract on the routes of a journey. */
export function isKeyCheck(history: Pick<History, "run" | "scenario">): boolean {
  return history.run.checksContract === true && isKeySituation(situationOf(history));
}

/** Returns the scenario's id without the `@` and shard number, which are appended when reports are merged. */
export function situationOf({ scenario }: Pick<History, "scenario">): string {
  return scenario.id.replace(/@.*/, "");
}

/** The invariants that need only responses. The trials of the journey judge the effects. */
export const RESPONSE_INVARIANTS: readonly InvariantId[] = [
  "replay-is-identical",
  "replay-is-marked",
  "no-replay-across-mismatch",
  "equal-requests-replay",
  "every-outcome-field-is-fingerprinted",
  "scopes-are-isolated",
  "distinct-keys-stay-distinct",
  "missing-key-is-rejected",
  "malformed-key-is-rejected",
  "internal-markers-are-inert",
  "conflict-only-while-in-flight",
  "conflict-invites-retry",
  "duplicates-get-a-promised-answer",
  "original-survives-rejection",
  "error-policy-is-kept",
  "once-completed-always-completed",
  "duplicates-cause-no-server-error",
];
