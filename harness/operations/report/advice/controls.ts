/**
 * Control cases: what worked elsewhere in the run. A repair may blame a difference between requests only if requests
 * without that difference worked.
 */

import { grouped } from "../../../core/grouped.ts";
import type { Judgement } from "../../../model/judging/judgement.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import type { InvariantId } from "../../../model/run/invariant.ts";
import { isSuccess, withinRetention } from "../../../model/run/responses.ts";
import { isUuid } from "../../../model/text/ids.ts";
import { effectCounter, likelyEffectCounter } from "../../judge/evidence/effects/effect-counts.ts";
import { falseRefusals } from "../../judge/ledger/false-refusals.ts";
import { keysAlike } from "../failures/keys-alike.ts";
import { CREDENTIAL_SCENARIO, isBefore, isInvalid, isSameRequest, isSameResponse, overlap } from "./attempts.ts";

/** `longest`: the length of the longest key that succeeded. */
type KeyOddity = { readonly is: "no-uuid" } | { readonly is: "too-long"; readonly longest: number };

export interface Controls {
  /**
   * A retry of a completed operation that added no effect. With `isElsewhere`, only a retry that went to another
   * replica.
   */
  harmlessRetry(endpoint: string, isElsewhere: boolean): Recorded | undefined;
  /**
   * Whether keys are local to a replica: it replays its own keys, while another replica always executes their retries
   * again.
   */
  knowsKeysOnOneReplica(endpoint: string): boolean;
  /**
   * Tells how this request's key differs from all keys that succeeded at its endpoint. Returns undefined if the key is
   * ordinary.
   */
  oddityOf(request: Recorded): KeyOddity | undefined;
  /** Whether the service also treated a new key as used when no similar key existed. */
  confusesUnlikeKeys(): boolean;
  /** Whether an unexplained server error also hit a request that had an ordinary key and no concurrent duplicate. */
  failsAlone(): boolean;
  /**
   * Whether a retry after a success added an effect without any fault. If so, duplicate effects cannot be blamed on a
   * fault.
   */
  repeatsWithoutFault(): boolean;
  /** Whether a job ran twice without any retry or fault. If so, repeated jobs cannot be blamed on a fault. */
  repeatsJobsWithoutFault(): boolean;
  /** Was a retry of a success refused although no other request had used its key? */
  refusesPlainRetries(): boolean;
}

export function controlsOf({ history: { scenarios }, invariants }: Judgement): Controls {
  const retryAnywhere = perEndpoint((endpoint) => harmlessRetryIn(scenarios, endpoint, false));
  const retryElsewhere = perEndpoint((endpoint) => harmlessRetryIn(scenarios, endpoint, true));
  const violationsOf = (id: InvariantId) => invariants.find(({ invariant }) => invariant.id === id)?.violations ?? [];
  const groupsIn = (id: string) => scenarios.find(({ scenario }) => scenario.id === id)?.groups ?? [];
  let repeatsWithoutFault: boolean | undefined;
  let repeatsJobs: boolean | undefined;
  let refusesPlainRetries: boolean | undefined;
  let failsAlone: boolean | undefined;
  let confusesUnlikeKeys: boolean | undefined;
  const harmlessRetry: Controls["harmlessRetry"] = (endpoint, isElsewhere) =>
    (isElsewhere ? retryElsewhere : retryAnywhere)(endpoint);
  const acceptedKeys = perEndpoint((endpoint) => scenarios.flatMap((one) => acceptedKeysIn(one, endpoint)));
  const oddityOf: Controls["oddityOf"] = ({ attempt }) => oddityAmong(acceptedKeys(attempt.endpoint), attempt.key);
  return {
    harmlessRetry,
    knowsKeysOnOneReplica: perEndpoint(
      (endpoint) => !harmlessRetry(endpoint, true) && scenarios.some((one) => hasLocalKey(one, endpoint)),
    ),
    oddityOf,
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
          (one) =>
            violation.attempts.includes(one.attempt.id) &&
            !oddityOf(one) &&
            !attempts.some((other) => overlap(one, other)),
        );
      });
      return failsAlone;
    },
  };
}

/** Caches a result per endpoint, because each control reads the whole run. */
function perEndpoint<Found>(find: (endpoint: string) => Found): (endpoint: string) => Found {
  const known = new Map<string, { readonly found: Found }>();
  return (endpoint) => {
    const entry = known.get(endpoint) ?? { found: find(endpoint) };
    known.set(endpoint, entry);
    return entry.found;
  };
}

function hasLocalKey(history: History, endpoint: string): boolean {
  const countOf = likelyEffectCounter(history);
  if (countOf === null || history.faults.length > 0) return false;
  return history.operations.some(({ reference, attempts }) => {
    const [first, ...retries] = attempts;
    if (first?.attempt.endpoint !== endpoint || !attempts.every((one) => isSuccess(history, one))) return false;
    if (!retries.every((one, index) => isBefore(attempts[index] ?? one, one) && isSameRequest(first, one)))
      return false;
    // If a replica later returns another replica's response, it has found the shared record.
    const firstAt = (one: Recorded) => attempts.find(({ attempt }) => attempt.replica === one.attempt.replica) ?? one;
    const isLearned = (one: Recorded): boolean =>
      !isSameResponse(firstAt(one), one) && attempts.some((other) => isSameResponse(firstAt(other), one));
    if (attempts.some(isLearned)) return false;
    const replicas = new Set(attempts.map(({ attempt }) => attempt.replica)).size;
    return replicas > 1 && attempts.length > replicas && countOf(reference) === replicas;
  });
}

function acceptedKeysIn(history: History, endpoint: string): readonly string[] {
  return history.groups.flatMap(({ key, attempts }) =>
    attempts.some((one) => one.attempt.endpoint === endpoint && isSuccess(history, one)) ? key : [],
  );
}

function oddityAmong(accepted: readonly string[], key: string | null): KeyOddity | undefined {
  if (key === null || accepted.length === 0 || isUuid(key)) return undefined;
  const longest = accepted.reduce((most, { length }) => Math.max(most, length), 0);
  if (accepted.every(isUuid)) return { is: "no-uuid" };
  return key.length > longest ? { is: "too-long", longest } : undefined;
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
      // A count that is attributed only by time may miss an effect, so it also needs equal responses.
      if (retry !== undefined && (effectCounter(history) !== null || isSameResponse(first, retry))) return retry;
    }
  }
  return undefined;
}
