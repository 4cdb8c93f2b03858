/**
 * Predicts whether a key will become free after its client gave up, if the target file sets no time limit. The evidence
 * is the key's stored record (its claim) and the last retries.
 */
import type { BlockedKey } from "../../../../model/run/blocked-key.ts";
import type { History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import { isConflict, isSuccess } from "../../../../model/run/responses.ts";
import { endsInTime, isFinal, isThrottled, isToldToWait } from "../../../../model/run/retry-policy.ts";
import { FAILED_TRIES_MIN } from "../../../../model/run/tolerances.ts";
import { isUnpromisedError, storesErrors } from "../excuses/errors.ts";
import { CAUSED_BY_THE_RUN, explanationOf } from "../excuses/explanation.ts";
import { oncePerHistory } from "../once.ts";

export interface Outlook extends BlockedKey {
  /**
   * - `ends`: the claim expires while a client still retries.
   * - `blocked`: the claim expires later, or never.
   * - `fails`: each retry gets a server error.
   * - `open`: only the user knows.
   */
  readonly fate: "ends" | "blocked" | "fails" | "open";
  readonly first: Recorded;
  readonly last: Recorded;
}

const NONE: ReadonlyMap<string, Outlook> = new Map();

/** The prediction for each operation whose key never resolved. */
export function outlooksIn(history: History): ReadonlyMap<string, Outlook> {
  const { blockedKeys, contract, run } = history;
  if (blockedKeys === undefined || contract.leaseMs !== "undocumented" || run.patienceMs !== undefined) return NONE;
  return outlooksOf(history);
}

const outlooksOf = oncePerHistory((history): ReadonlyMap<string, Outlook> => {
  return new Map(
    history.operations.flatMap((operation) => {
      const outlook = outlookOf(history, operation);
      return outlook === null ? [] : [[operation.operation, outlook] as const];
    }),
  );
});

function outlookOf(history: History, { operation, attempts }: OperationRecord): Outlook | null {
  const { contract, blockedKeys, endlessKeys } = history;
  const key = blockedKeys?.get(operation);
  const retries = key === undefined ? [] : attempts.filter(({ attempt }) => attempt.persistent);
  const tries = retries.slice(retries.findLastIndex(({ outcome }) => isFinal(contract, outcome)) + 1);
  const [first, last] = [tries[0], tries.at(-1)];
  if (key === undefined || first === undefined || last === undefined) return null;
  if (endlessKeys.has(last.attempt.key ?? "") || (isThrottled(last.outcome) && !isConflict(contract, last)))
    return null;
  if (storesErrors(contract) && isUnpromisedError(history, last)) return null;
  return { ...key, first, last, fate: fateOf(history, key, tries, last) };
}

function fateOf(history: History, key: BlockedKey, tries: readonly Recorded[], last: Recorded): Outlook["fate"] {
  const { expiry, hasStart = false } = key.claim ?? {};
  const { hasNoLease } = history.run;
  if (expiry !== undefined && endsInTime(expiry.lastsMs)) return "ends";
  // The service may compute a lease from a timestamp in the key's record.
  if (hasStart && key.agedMs === undefined && !hasNoLease) return "open";
  if (failsAlone(history, tries)) return "fails";
  const isWaiting = isToldToWait(history.contract, last.outcome) || isConflict(history.contract, last);
  if (isWaiting) return expiry !== undefined || hasNoLease ? "blocked" : "open";
  return hasNoLease && explanationOf(history, last, [...CAUSED_BY_THE_RUN, "slow-machine"]) === null
    ? "blocked"
    : "open";
}

/**
 * Whether only this key fails: its last retries all got a server error, while a new key succeeded on the same endpoint
 * and replica.
 */
function failsAlone(history: History, tries: readonly Recorded[]): boolean {
  const errors = tries.slice(tries.findLastIndex((one) => !isUnpromisedError(history, one)) + 1);
  const [first, last] = [errors[0], errors.at(-1)];
  if (first === undefined || last === undefined || errors.length < FAILED_TRIES_MIN) return false;
  if (explanationOf(history, last, ["fault-while-waiting", "cut-connection", "busy-machine", "decline"])) return false;
  const isBeside = ({ attempt, invokedAt }: Recorded): boolean =>
    invokedAt > first.invokedAt &&
    attempt.endpoint === last.attempt.endpoint &&
    errors.some((one) => one.attempt.replica === attempt.replica && one.invokedAt > invokedAt);
  return history.environment.some((other) =>
    other.operations.some(({ attempts: [fresh] }) => fresh && isBeside(fresh) && isSuccess(other, fresh)),
  );
}
