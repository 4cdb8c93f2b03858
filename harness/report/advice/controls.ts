/**
 * Controls: what worked elsewhere in the run. A repair may blame a difference between requests only if requests without
 * that difference worked.
 */

import { grouped } from "../../core/grouped.ts";
import { effectCounter, likelyEffectCounter } from "../../judge/evidence/effect-counts.ts";
import { isSuccess, withinRetention } from "../../judge/evidence/responses.ts";
import type { Judgement } from "../../judge/judge.ts";
import { falseRefusals } from "../../judge/ledger/false-refusals.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import type { InvariantId } from "../../model/run/invariant.ts";
import { keysAlike } from "../keys-alike.ts";
import { CREDENTIAL_SCENARIO, isBefore, isInvalid, isSameRequest, isSameResponse, overlap } from "./attempts.ts";

export interface Controls {
  /**
   * A retry of a completed operation that added no effect. With `isElsewhere`, only a retry that went to another
   * replica.
   */
  harmlessRetry(endpoint: string, isElsewhere: boolean): Recorded | undefined;
  /** Was a new key that resembles no other key treated as a used one too? */
  confusesUnlikeKeys(): boolean;
  /** Did a request without a concurrent duplicate get an unexplained server error too? */
  failsAlone(): boolean;
  /** Did a retry after a success add an effect without any fault? Then a fault is not needed to explain one. */
  repeatsWithoutFault(): boolean;
  /** Did a job run twice for a request without a retry or a fault? Then a fault is not needed to explain a second run. */
  repeatsJobsWithoutFault(): boolean;
  /** Was a retry of a success refused although no other request had used its key? */
  refusesPlainRetries(): boolean;
}

export function controlsOf({ history: { scenarios }, invariants }: Judgement): Controls {
  const retries = new Map<string, Recorded | undefined>();
  const violationsOf = (id: InvariantId) => invariants.find(({ invariant }) => invariant.id === id)?.violations ?? [];
  const groupsIn = (id: string) => scenarios.find(({ scenario }) => scenario.id === id)?.groups ?? [];
  let repeatsWithoutFault: boolean | undefined;
  let repeatsJobs: boolean | undefined;
  let refusesPlainRetries: boolean | undefined;
  let failsAlone: boolean | undefined;
  let confusesUnlikeKeys: boolean | undefined;
  return {
    harmlessRetry(endpoint, isElsewhere) {
      const id = `${isElsewhere} ${endpoint}`;
      if (!retries.has(id)) retries.set(id, harmlessRetryIn(scenarios, endpoint, isElsewhere));
      return retries.get(id);
    },
    confusesUnlikeKeys() {
      confusesUnlikeKeys ??= violationsOf("distinct-keys-stay-distinct").some(({ scenario, violation }) =>
        groupsIn(scenario).every(({ key }) => keysAlike(key, violation.key) === null),
      );
      return confusesUnlikeKeys;
    },
    repeatsWithoutFault() {
      repeatsWithoutFault ??= scenarios.some(hasFaultFreeRepeat);
      return repeatsWithoutFault;
    },
    repeatsJobsWithoutFault() {
      repeatsJobs ??= scenarios.some(hasFaultFreeSecondJob);
      return repeatsJobs;
    },
    refusesPlainRetries() {
      refusesPlainRetries ??= scenarios
        .flatMap(falseRefusals)
        .some(
          ({ extent, earlier, refusal }) => extent === "acknowledged" && earlier !== null && isBefore(earlier, refusal),
        );
      return refusesPlainRetries;
    },
    failsAlone() {
      failsAlone ??= violationsOf("duplicates-cause-no-server-error").some(({ scenario, violation }) => {
        const attempts = groupsIn(scenario)
          .filter(({ key }) => key === violation.key)
          .flatMap((group) => group.attempts);
        return attempts.some(
          (one) => violation.attempts.includes(one.attempt.id) && !attempts.some((other) => overlap(one, other)),
        );
      });
      return failsAlone;
    },
  };
}

function hasFaultFreeRepeat(history: History): boolean {
  const { faults, scenario, contract } = history;
  const countOf = likelyEffectCounter(history);
  if (countOf === null || faults.length > 0 || scenario.id === CREDENTIAL_SCENARIO) return false;
  return [...grouped(history.attempts, ({ attempt }) => attempt.reference)].some(([reference, attempts]) => {
    const [first, ...retries] = attempts;
    if (countOf(reference) < 2 || !isSuccess(history, first)) return false;
    if (withinRetention(contract, { attempts }).length < attempts.length) return false;
    return retries.every((one) => isBefore(first, one) && (isInvalid(one) || isSameRequest(first, one)));
  });
}

function hasFaultFreeSecondJob({ faults, otherFaults, footprints, operations }: History): boolean {
  if (faults.length + otherFaults.length > 0) return false;
  return [...grouped(operations, ({ reference }) => reference)].some(
    ([reference, [{ attempts }, other]]) =>
      attempts.length === 1 &&
      other === undefined &&
      footprints?.tallies.get(reference)?.some(({ isLate, isProof, least }) => isLate && isProof && least > 1),
  );
}

function harmlessRetryIn(scenarios: readonly History[], endpoint: string, isElsewhere: boolean): Recorded | undefined {
  for (const history of scenarios) {
    const countOf = likelyEffectCounter(history);
    if (countOf === null || history.faults.length > 0) continue;
    for (const { reference, attempts } of history.operations) {
      const [first] = attempts;
      if (first?.attempt.endpoint !== endpoint || !isSuccess(history, first)) continue;
      if (countOf(reference) !== 1) continue;
      const retry = attempts
        .filter(({ attempt }) => !isElsewhere || attempt.replica !== first.attempt.replica)
        .find((one) => isBefore(first, one) && isSameRequest(first, one) && isSuccess(history, one));
      // A count that only time ties to the operation may miss an effect.
      if (retry !== undefined && (effectCounter(history) !== null || isSameResponse(first, retry))) return retry;
    }
  }
  return undefined;
}
