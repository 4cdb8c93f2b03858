/**
 * Limits the checks in a load test, where a correct service may be slow, return errors, and queue requests for a long
 * time.
 */

import type { History } from "../../model/run/history.ts";
import {
  type Invariant,
  type InvariantId,
  type Verdict,
  type Violation,
  verdictOf,
} from "../../model/run/invariant.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import type { Micros } from "../../model/target/operation.ts";
import { isCompensated } from "./evidence/effects/reference-use.ts";

/** The invariants that must hold under any load. */
export const AT_ANY_LOAD: readonly string[] = [
  "at-most-one-effect",
  "totals-count-once",
  "acknowledged-effect-exists",
  "no-effect-without-acceptance",
  "one-downstream-operation",
] satisfies readonly InvariantId[];

/**
 * The further invariants that operations with a key must keep under load. `every-key-resolves` checks only the retries
 * after the load.
 */
const WITH_KEYS: readonly string[] = [
  "refusal-is-true",
  "effect-matches-answer",
  "replay-is-identical",
  "no-replay-across-mismatch",
  "distinct-keys-stay-distinct",
  "every-key-resolves",
] satisfies readonly InvariantId[];

/**
 * The invariants for scenarios with requests that fail by design. No contract says how such a failure is stored or
 * replayed. The first four check only the scenario's other operations, such as its recovery checks.
 */
const OF_FAILURES: readonly string[] = [
  "at-most-one-effect",
  "totals-count-once",
  "acknowledged-effect-exists",
  "one-downstream-operation",
  "failure-is-refunded",
  "every-key-resolves",
  "service-recovers",
  "owner-rules-hold",
] satisfies readonly InvariantId[];

export function invariantsFor(
  { scenario, operations }: History,
  invariants: readonly Invariant[],
): readonly Invariant[] {
  if (operations.some(isCompensated)) return invariants.filter(({ id }) => OF_FAILURES.includes(id));
  if (scenario.id !== LOAD_SCENARIO) return invariants;
  return invariants.filter(({ id }) => AT_ANY_LOAD.includes(id) || WITH_KEYS.includes(id));
}

/**
 * For operations with `once`, which send no key: drops the violations about keys, and removes the key from the others.
 */
export function withoutUnsentKeys(history: History, { id }: Invariant, verdict: Verdict): Verdict {
  if (verdict.result !== "fail" || history.scenario.id !== LOAD_SCENARIO) return verdict;
  const groups = history.groups.filter(({ endpoint }) => history.run.endpoints[endpoint]?.keylessContract);
  const unsent = new Set<string | null>(groups.map(({ key }) => key));
  const left = verdict.violations.flatMap((one) => {
    if (!unsent.has(one.key)) return one;
    return WITH_KEYS.includes(id) ? [] : { ...one, key: null };
  });
  return verdictOf(verdict.checked, left, "");
}

/**
 * Removes duplicate effects that key expiry may explain. A request stays queued in the service after its client times
 * out. If it runs after its key has expired, a second execution is correct.
 */
export function withoutLateExecutions(history: History, verdict: Verdict): Verdict {
  const { retentionMs } = history.contract;
  if (verdict.result !== "fail" || !isUnderLoad(history.scenario) || retentionMs === "undocumented") {
    return verdict;
  }
  const byKey = new Map(history.groups.map(({ key, attempts }) => [key, attempts]));
  const mayBeLate = ({ harm, key }: Violation): boolean => {
    const attempts = harm === "twice" ? (byKey.get(key ?? "") ?? []) : [];
    const [first] = attempts;
    if (first === undefined || attempts.every(({ outcome }) => outcome.kind !== "indeterminate")) return false;
    return seenTwiceAt(history, first.attempt.reference) >= first.invokedAt + retentionMs * 1000;
  };
  const certain = verdict.violations.filter((one) => !mayBeLate(one));
  if (certain.length > 0) return verdictOf(verdict.checked, certain, "");
  const advice =
    history.scenario.id === LOAD_SCENARIO
      ? "Start the service with a longer retention (`load.env`), and name it in `load.retentionMs`"
      : "Lower --rate, or start the service with a longer retention";
  return {
    result: "inconclusive",
    reason: `${verdict.violations[0].message}. A request may have waited in the service for longer than the retention of ${retentionMs} ms, and then a second effect is right. ${advice}`,
  };
}

/**
 * When a reading first showed the duplicate. Later successes cannot date the execution, because a connection can wait
 * to be accepted while older ones are served.
 */
function seenTwiceAt({ observations, lastReadAt }: History, marker: string): Micros {
  const earlier = observations.find(({ effects }) => (effects?.get(marker)?.length ?? 0) > 1);
  return earlier?.at ?? lastReadAt ?? Infinity;
}
