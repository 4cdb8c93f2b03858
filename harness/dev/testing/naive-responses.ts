/**
 * Classifies responses for the brute-force checkers that tests compare with the judge. It follows the text of the
 * contract, and shares no code with the judge, so that it is an independent check. It supports only histories from
 * `arbitrary-history.ts`: 201 is a success, 400 rejects an invalid request, and response patterns match only the
 * status.
 */

import type { FaultWindow, History, Recorded } from "../../model/run/history.ts";
import type { Contract } from "../../model/target/contract.ts";

export function statusOf({ outcome }: Recorded): number {
  return outcome.kind === "responded" ? outcome.status : 0;
}

export function succeeded(one: Recorded): boolean {
  return statusOf(one) === 201;
}

export function headerOf({ outcome }: Recorded, header: string): string | undefined {
  return outcome.kind === "responded" ? outcome.headers[header] : undefined;
}

export function bodyOf({ outcome }: Recorded): string {
  return outcome.kind === "responded" ? outcome.body.text : "";
}

export function toldToWait({ inFlight: { answers } }: Contract, one: Recorded): boolean {
  return answers !== "undocumented" && answers.some(({ status }) => status === statusOf(one));
}

export function toldOtherPayload({ mismatch }: Contract, one: Recorded): boolean {
  return mismatch !== "undocumented" && mismatch.some(({ status }) => status === statusOf(one));
}

/**
 * Whether a status for "in flight" may have another meaning here. `same` has all attempts with the same key text. A
 * contract may leave the response to another payload or user undocumented. It never documents the response to an
 * expired key.
 */
export function mayMeanOtherwise(contract: Contract, one: Recorded, same: readonly Recorded[]): boolean {
  const differ = (["caller", "endpoint", "query"] as const).filter((dimension) =>
    same.some(({ attempt }) => attempt[dimension] !== one.attempt[dimension]),
  );
  const isOne = differ.length === 0 && same.every((other) => sameRequest(contract, one, other));
  const isUndocumented =
    contract.mismatch === "undocumented" || differ.some((dimension) => contract.scope[dimension] === "undocumented");
  const [first = one] = same;
  const isOld = !remembered(contract, [first, one]).includes(one);
  return (!isOne && isUndocumented) || (isOld && JSON.stringify(contract.afterRetention) !== '["new"]');
}

/** Whether neither an expired lease nor a fault can explain the attempt's response. */
export function wasUndisturbed(history: History, one: Recorded): boolean {
  return !outlasted(history.contract, one) && faultsOver(history, one).length === 0;
}

/** Whether the attempt was in flight for longer than a lease, and so may have lost its key. */
export function outlasted({ leaseMs }: Contract, { invokedAt, completedAt }: Recorded): boolean {
  return leaseMs !== "undocumented" && invokedAt + leaseMs * 1000 <= completedAt;
}

/** Whether the attempt was rejected because of its credentials or a rate limit. */
export function turnedAway(contract: Contract, one: Recorded): boolean {
  const says = statusOf(one);
  return (
    (says === 401 || says === 403 || says === 429) && !toldToWait(contract, one) && !toldOtherPayload(contract, one)
  );
}

/** Returns the body without spaces, to ignore its formatting. The values in these histories contain no spaces. */
export function saidIn(one: Recorded): string {
  return bodyOf(one).replaceAll(" ", "");
}

/** Whether the responses are equal, apart from their formatting. */
export function sameResponse({ replay }: Contract, one: Recorded, other: Recorded): boolean {
  return statusOf(one) === statusOf(other) && (replay.body === "current-state" || saidIn(one) === saidIn(other));
}

/**
 * Whether two responses are identical, byte for byte. If the contract replays the current state, only the statuses must
 * match.
 */
export function sameBytes(contract: Contract, one: Recorded, other: Recorded): boolean {
  return (
    sameResponse(contract, one, other) && (contract.replay.body === "current-state" || bodyOf(one) === bodyOf(other))
  );
}

export function sameRequest({ fingerprint }: Contract, one: Recorded, other: Recorded): boolean {
  if (one.attempt.fingerprint !== other.attempt.fingerprint) return false;
  const spelling = ({ attempt: { payload } }: Recorded): string => (payload.kind === "spelling" ? payload.name : "");
  return fingerprint === "canonical" || fingerprint === "none" || spelling(one) === spelling(other);
}

export function sameText({ key }: Contract, one: Recorded, other: Recorded): boolean {
  const [a, b] = [one.attempt.key, other.attempt.key];
  if (a === null || b === null) return false;
  return a === b || (key.caseSensitive === "undocumented" && a.toLowerCase() === b.toLowerCase());
}

/** Whether two attempts certainly share a key: the key text, caller, endpoint, and query are all equal. */
export function sameKey(one: Recorded, other: Recorded): boolean {
  const [a, b] = [one.attempt, other.attempt];
  return a.key !== null && a.key === b.key && a.caller === b.caller && a.endpoint === b.endpoint && a.query === b.query;
}

/** Whether the target may treat the keys of two attempts as one, because the contract does not separate them. */
export function maybeSameKey(contract: Contract, one: Recorded, other: Recorded): boolean {
  const { scope } = contract;
  const isKeptApart = (treatment: typeof scope.caller, a: string, b: string): boolean =>
    a !== b && JSON.stringify(treatment) === '["separate"]';
  return (
    sameText(contract, one, other) &&
    !isKeptApart(scope.caller, one.attempt.caller, other.attempt.caller) &&
    !isKeptApart(scope.endpoint, one.attempt.endpoint, other.attempt.endpoint) &&
    !isKeptApart(scope.query, one.attempt.query, other.attempt.query)
  );
}

/** Groups the attempts by key and scope. Omits keys that the target may treat as equal to another key. */
export function certainKeys({ contract, attempts }: History): readonly (readonly Recorded[])[] {
  const firsts = attempts.filter(
    (one, index) => one.attempt.key !== null && !attempts.slice(0, index).some((other) => sameKey(one, other)),
  );
  return firsts
    .map((first) => attempts.filter((one) => sameKey(first, one)))
    .filter(
      ([first, ...others]) =>
        first !== undefined &&
        [first, ...others].every(({ attempt }) => attempt.malformed === null) &&
        attempts.every((one) => sameKey(first, one) || !maybeSameKey(contract, first, one)),
    );
}

/** Returns the attempts of one key that ended before the key could expire. */
export function remembered({ retentionMs }: Contract, ofOneKey: readonly Recorded[]): readonly Recorded[] {
  if (retentionMs === "undocumented") return ofOneKey;
  const start = Math.min(...ofOneKey.map(({ invokedAt }) => invokedAt));
  return ofOneKey.filter(({ invokedAt, completedAt, outcome }) => {
    const margin = outcome.kind === "indeterminate" ? Math.min(1000, retentionMs / 4) : 0;
    const end = Number.isFinite(completedAt) ? completedAt : invokedAt;
    return end < start + (retentionMs - margin) * 1000;
  });
}

/** Returns the successful attempt that completed first. In a tie, the attempt that was sent first wins. */
export function earliestSuccess(attempts: readonly Recorded[]): Recorded | undefined {
  const successes = attempts.filter(succeeded);
  return successes.find((one) => successes.every(({ completedAt }) => one.completedAt <= completedAt));
}

/** Do the spans from `a` to `b` and from `c` to `d` overlap? */
export function meet(a: number, b: number, c: number, d: number): boolean {
  return a <= d && c <= b;
}

/** Whether a fault may have affected the attempt. A fault counts until two seconds after it was healed. */
export function underFault(history: History, one: Recorded): boolean {
  return faultsOver(history, one).length > 0;
}

export function faultsOver(history: History, one: Recorded): readonly FaultWindow[] {
  return history.faults.filter((window) => wasOn(window, one) && mayReach(history, window, one));
}

/**
 * Whether a fault may explain why the attempt had to wait. Unlike `underFault`, it ignores a kill or pause that hit
 * only the key's holder, because the lease must handle that case.
 */
export function waitsUnderFault(history: History, one: Recorded): boolean {
  return history.faults.some((window) => {
    const isOfReplica = ["pause-replica", "kill-replica"].includes(window.fault);
    const isHit = isOfReplica ? window.replica === one.attempt.replica : window.operation === null;
    const isOfHolder = INJECTS_ONCE.includes(window.fault) && !isHit;
    return wasOn(window, one) && !isOfHolder && mayReach(history, window, one);
  });
}

function wasOn({ from, until }: FaultWindow, { invokedAt, completedAt }: Recorded): boolean {
  return meet(from, until + 2_000_000, invokedAt, completedAt);
}

const INJECTS_ONCE: readonly string[] = ["delay", "throw", "hang", "pause-replica", "kill-replica"];

/** Whether the attempt is within the scope of the fault, regardless of when it is sent. */
function mayReach(
  history: History,
  window: FaultWindow,
  one: { readonly attempt: Pick<Recorded["attempt"], "key" | "operation" | "replica"> },
): boolean {
  const { fault, replica, operation } = window;
  const withItsKey = history.attempts.filter(({ attempt: { key, operation: own } }) =>
    key === null
      ? one.attempt.key === null && own === one.attempt.operation
      : key === one.attempt.key ||
        (history.contract.key.caseSensitive === "undocumented" && key.toLowerCase() === one.attempt.key?.toLowerCase()),
  );
  const isPlaced = withItsKey.some(({ attempt }) => attempt.operation === operation);
  if (["delay", "throw", "hang", "processor"].includes(fault)) return operation === null || isPlaced;
  if (!["pause-replica", "kill-replica", "link-down", "toxic"].includes(fault)) return true;
  return replica === one.attempt.replica || isPlaced || withItsKey.some((other) => wasCaught(window, other));
}

/** Whether the attempt was in flight on the replica when the fault fired. */
function wasCaught({ replica, from }: FaultWindow, { attempt, invokedAt, completedAt }: Recorded): boolean {
  return attempt.replica === replica && invokedAt < from && completedAt > from;
}

/** Returns the start of the time limit within which the key of `first` and `last` must get a final response. */
export function boundFrom(history: History, first: Recorded, last: Recorded): number {
  const { key, operation } = first.attempt;
  const moments = history.faults.flatMap((window) => {
    const isOnce = INJECTS_ONCE.includes(window.fault);
    const end = isOnce ? window.from : window.until;
    if (!meet(window.from, end, first.invokedAt, last.invokedAt)) return [];
    const isFelt = isOnce
      ? mayReach(history, window, { attempt: { key, operation, replica: -1 } })
      : [first, last].some((one) => mayReach(history, window, one));
    return isFelt ? [end] : [];
  });
  const { answers } = history.contract.inFlight;
  const isTold =
    answers === "undocumented" ? [409, 423, 425, 429].includes(statusOf(first)) : toldToWait(history.contract, first);
  return Math.max(isTold ? first.completedAt : first.invokedAt, ...moments);
}

/** The verdict for these numbers of checked and violated cases. */
export function resultOf(checked: number, violated: number): string {
  if (violated > 0) return "fail";
  return checked > 0 ? "pass" : "skip";
}
