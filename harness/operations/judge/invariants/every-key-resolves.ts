/** No key is stuck: a client that obeys Retry-After gets a final response within lease plus margin. */

import { blockedText, spanText } from "../../../core/span-text.ts";
import { weighed } from "../../../model/judging/harm.ts";
import { faultName } from "../../../model/run/fault-name.ts";
import { natureOf } from "../../../model/run/fault-nature.ts";
import type { FaultWindow, History, OperationRecord, Recorded } from "../../../model/run/history.ts";
import {
  type Invariant,
  undocumented,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
} from "../../../model/run/invariant.ts";
import { endpointOf, isConflict, isServerError, isSuccess, name } from "../../../model/run/responses.ts";
import {
  isFinal,
  isThrottled,
  isToldToWait,
  resolvesWithinMs,
  wasItsOwnTurn,
} from "../../../model/run/retry-policy.ts";
import { CLAIM_MS_MAX, OWN_TURNS_MAX, PATIENCE_MS } from "../../../model/run/tolerances.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { describe, type Micros, sameBody } from "../../../model/target/operation.ts";
import { saysInProgress } from "../../../model/target/retry-signal.ts";
import { jobOf } from "../evidence/effects/jobs.ts";
import { isUnpromisedError, storesErrors } from "../evidence/excuses/errors.ts";
import { explanationOf } from "../evidence/excuses/explanation.ts";
import { type FaultReach, faultReach } from "../evidence/excuses/fault-reach.ts";
import { type Outlook, outlooksIn } from "../evidence/keys/blocked-keys.ts";
import { claimText } from "../evidence/keys/claim-words.ts";
import { isRefusedAsInvalid } from "../evidence/keys/conflict.ts";
import { throttledPermanently } from "../evidence/keys/throttled.ts";
import { isInLastTry } from "../evidence/tries.ts";
import { outlastedLeases } from "../ledger/outlasted-lease.ts";

export const everyKeyResolves = {
  id: "every-key-resolves",
  level: "must",
  statement:
    "No key stays locked: a client that obeys Retry-After gets a final response within the lease plus a margin",

  check(history: History) {
    const { contract } = history;
    const faults = faultReach(history);
    const violations: Violation[] = endlessJobs(history);
    const undecided: Recorded[] = [];
    const slowed: Recorded[] = [];
    let checked = violations.length;
    for (const operation of history.operations) {
      if (!operation.kinds.some(({ persistent }) => persistent)) {
        if (succeededAfterError(history, operation)) checked += 1;
        continue;
      }
      const tries = triesOf(history, operation);
      const last = tries.at(-1);
      if (last === undefined) continue;
      if (isFinal(contract, last.outcome) || isStoredFailure(history, operation, last)) {
        checked += 1;
        continue;
      }
      if (isThrottled(last.outcome) && !isConflict(contract, last)) {
        if (!throttledPermanently(history).has(operation)) continue;
        checked += 1;
        violations.push(keepsItsLimit(tries, last));
        continue;
      }
      if (isToldToWait(contract, last.outcome) && history.endlessKeys.has(last.attempt.key ?? "")) {
        checked += 1;
        violations.push(neverExpires(history, tries, last));
        continue;
      }
      const outlook = outlooksIn(history).get(operation.operation);
      if (outlook !== undefined && outlook.fate !== "open") {
        checked += 1;
        if (outlook.fate !== "ends") violations.push(staysBlocked(history, outlook));
        continue;
      }
      const refusal = outlook && refusalThatLocks(history, operation, last);
      if (refusal) {
        checked += 1;
        violations.push(lockedByRefusal(refusal, last));
        continue;
      }
      const first = firstWaiting(contract, tries);
      // Finds the client's last retry before it gave up. The run's final retries can come any time later.
      const own = tries.findLast(({ invokedAt }) => invokedAt <= (outlook?.gaveUpAt ?? Infinity)) ?? last;
      const waited = first === null ? 0 : waitedFor(contract, faults, first, outlook === undefined ? last : own);
      const limitMs = limitOf(history, last);
      if (waited < limitMs * 1000) continue;
      if (explanationOf(history, last, ["slow-machine", "busy-machine"]) !== null) {
        if (isInLastTry(history, last)) slowed.push(last);
      } else if (isKnownLimit(history)) {
        checked += 1;
        violations.push(accuse(history, first ?? last, last, waited, limitMs));
      } else undecided.push(last);
    }
    const locked = outlastedLeases(history).filter(({ key }) => !violations.some((known) => known.key === key));
    checked += locked.length;
    violations.push(...locked);
    const [stuck] = undecided;
    if (violations.length === 0 && stuck !== undefined) return stillInProgress(stuck);
    if (violations.length === 0 && slowed[0] !== undefined) return endedOnSlowMachine(slowed[0]);
    if (checked === 0 && contract.leaseMs === "undocumented") return undocumented("the lease");
    return verdictOf(checked, violations, "no client retried a request until it had a final response");
  },
} as const satisfies Invariant;

/**
 * Whether a retry succeeded after the first attempt got a server error. That proves that the key was free, without
 * further retries.
 */
function succeededAfterError(history: History, { attempts: [first, ...later] }: OperationRecord): boolean {
  if (first === undefined || !isServerError(first)) return false;
  return later.some((one) => one.invokedAt > first.completedAt && isSuccess(history, one));
}

/**
 * Finds a final refusal after which every retry was told to wait. The refused request has ended, so no lease excuses
 * that.
 */
function refusalThatLocks(history: History, { attempts }: OperationRecord, last: Recorded): Recorded | undefined {
  const [first, ...later] = attempts;
  if (first === undefined || !isRefusedAsInvalid(history, first) || history.faults.length > 0) return undefined;
  const waits = ({ outcome }: Recorded): boolean => outcome.kind === "responded" && saysInProgress(outcome);
  return !isThrottled(last.outcome) && later.every(waits) ? first : undefined;
}

function lockedByRefusal(refusal: Recorded, last: Recorded): Violation {
  return violation([refusal, last], {
    ...weighed("no-final-response"),
    message:
      `${name(last)}: the key is still in progress ${seconds(last.invokedAt - refusal.completedAt)} after its ` +
      `request was refused in ${name(refusal)}`,
    expected: "the refusal again, because no request with this key is running",
    actual: describe(last.outcome),
  });
}

/** Reports jobs that never finished. For an asynchronous operation, the end of its job counts as the final response. */
function endlessJobs(history: History): Violation[] {
  if (history.jobs.length === 0) return [];
  return history.attempts.flatMap((accepted) => {
    const job = jobOf(history, accepted);
    const { pending } = endpointOf(history, accepted);
    if (job?.ending !== "open" || job.attempts[0] !== accepted.attempt.id || pending === undefined) return [];
    return violation([accepted], {
      ...weighed("endless-job"),
      message:
        `${name(accepted)} led to the job ${job.path}, which was still unfinished ${pending.withinMs} ms after the ` +
        "last scenario and all other jobs had ended",
      expected: `${pending.final.values.join(" or ")} at ${pending.final.pointer}`,
      actual: job.got,
    });
  });
}

/**
 * Whether `last` replays a 5xx that the run injected. If the contract stores server errors, that replay is a valid
 * final response.
 */
function isStoredFailure(history: History, { attempts: [first] }: OperationRecord, last: Recorded): boolean {
  if (!storesErrors(history.contract)) return false;
  if (first === undefined || first === last || !isServerError(first) || !isServerError(last)) return false;
  const isCaused =
    first.attempt.condition === "fails" || explanationOf(history, first, ["fault-while-waiting"]) !== null;
  return isCaused && first.outcome.status === last.outcome.status && sameBody(first.outcome.body, last.outcome.body);
}

/** How long a key may stay in progress, in milliseconds. */
function limitOf(history: History, last: Recorded): number {
  const { leaseMs } = history.contract;
  if (leaseMs !== "undocumented") return resolvesWithinMs(leaseMs, endpointOf(history, last).slowMs);
  return history.run.patienceMs ?? PATIENCE_MS;
}

/** Whether a lease or `patienceMs` sets a deadline. Without one, a longer wait might still have freed the key. */
function isKnownLimit({ contract, run }: History): boolean {
  return contract.leaseMs !== "undocumented" || run.patienceMs !== undefined;
}

function endedOnSlowMachine(last: Recorded): Verdict {
  return {
    result: "inconclusive",
    reason: `${name(last)} was the last retry of its key, and the machine was too slow to tell whether the key is stuck`,
    remedy: "run-again",
  };
}

function stillInProgress(stuck: Recorded): Verdict {
  return {
    result: "inconclusive",
    reason: `${name(stuck)} is still in progress after ${PATIENCE_MS / 1000} s; if your lease is longer, set \`contract.leaseMs\`, and if a key must be free by then, set \`patienceMs\``,
  };
}

/**
 * Lists the client's retries that show the state of its key, in order. Omits missing responses that a fault or the
 * client caused.
 */
function triesOf(history: History, { attempts }: OperationRecord): readonly Recorded[] {
  const { contract } = history;
  return attempts.filter((one) => {
    if (!one.attempt.persistent || one.attempt.key === null) return false;
    if (isFinal(contract, one.outcome) || isToldToWait(contract, one.outcome) || isThrottled(one.outcome)) return true;
    return !saysNothing(one) && explanationOf(history, one, ["fault-while-waiting"]) === null;
  });
}

function saysNothing({ outcome }: Recorded): boolean {
  if (outcome.kind === "indeterminate") return outcome.reason === "open" || outcome.reason === "aborted";
  return outcome.kind === "refused";
}

/**
 * The attempt at which the current wait began. The wait restarts after a final response, and after the client held the
 * key itself.
 */
function firstWaiting(contract: Contract, tries: readonly Recorded[]): Recorded | null {
  const turns = tries.filter((one) => wasItsOwnTurn(contract, one)).slice(0, OWN_TURNS_MAX);
  const answers = tries.filter(({ outcome }) => isFinal(contract, outcome));
  const since = [...turns, ...answers].reduce((last, { completedAt }) => Math.max(last, completedAt), -Infinity);
  return tries.find(({ invokedAt }) => invokedAt > since) ?? null;
}

/**
 * How long the client has waited. The wait starts when the first conflict arrives, because on a busy machine the holder
 * may claim the key long after the request was sent. If a fault removed the holder later, the wait starts then.
 */
function waitedFor(contract: Contract, faults: FaultReach, first: Recorded, last: Recorded): Micros {
  const toldAt = isToldToWait(contract, first.outcome) ? first.completedAt : first.invokedAt;
  const since = Math.max(toldAt, faults.lastHolderLostAt(first, last) ?? toldAt);
  return last.invokedAt - since;
}

/** The fault that removed the holder of the key, if the history shows one. */
function lostHolder({ faults }: History, last: Recorded): FaultWindow | undefined {
  return faults.findLast(
    ({ fault, from, operation }) =>
      natureOf(fault)?.removesHolder === true &&
      (operation === null || operation === last.attempt.operation) &&
      from < last.invokedAt,
  );
}

/** Returns a message suffix that names the fault after which the key got stuck, or an empty string. */
function reasonOf(history: History, last: Recorded): string {
  const found = lostHolder(history, last);
  if (found === undefined) return "";
  const where = found.replica === null ? "" : ` on replica ${found.replica}`;
  return `, after ${faultName(found.fault)}${where} (${seconds(found.from)} into the run)`;
}

/** Builds the violation for a key that is still throttled after the rate limit has ended. */
function keepsItsLimit(tries: readonly Recorded[], last: Recorded): Violation {
  return violation([tries[0] ?? last, last], {
    ...weighed("endless-throttling"),
    message:
      `${name(last)}: this key was throttled ${tries.length} times although its client waited for Retry-After, ` +
      "while requests with new keys succeeded",
    expected: "a normal response after the rate limit has ended",
    actual: describe(last.outcome),
  });
}

/**
 * Builds the violation for an unfinished key record without an expiry. The key is stuck, however long the client
 * retries.
 */
function neverExpires(history: History, tries: readonly Recorded[], last: Recorded): Violation {
  return violation([tries[0] ?? last, last], {
    ...weighed("record-never-expires"),
    message:
      `${name(last)}: the key is still in progress and its record has no expiry, so it stays ` +
      `locked forever${reasonOf(history, last)}`,
    expected: "a final response, or a key record with an expiry",
    actual: `${describe(last.outcome)}, and \`expires\` is null in the record`,
  });
}

/** The key's record or the errors prove the block, so it does not matter how long the client retried. */
function staysBlocked(history: History, outlook: Outlook): Violation {
  const { first, last, fate, claim } = outlook;
  const lastsMs = claim?.expiry?.lastsMs;
  const isError = fate === "fails" || isUnpromisedError(history, last);
  const found =
    fate === "fails"
      ? "every retry gets a server error, while requests with new keys succeed"
      : `the key is ${blockedText(lastsMs)}`;
  return violation([first, last], {
    ...weighed(fate === "fails" ? "endless-errors" : "claim-outlasts-client", { retriesFail: isError }),
    ...(fate === "blocked" && lastsMs !== undefined && { durationMs: lastsMs }),
    message: `${name(last)}: ${found}${reasonOf(history, last)}; ${claimText(outlook)}`,
    expected: `a final response within ${spanText(CLAIM_MS_MAX)}`,
    actual: fate === "fails" ? describe(last.outcome) : `${blockedText(lastsMs)}: ${describe(last.outcome)}`,
  });
}

function accuse(history: History, first: Recorded, last: Recorded, waited: Micros, limitMs: number): Violation {
  const key = history.blockedKeys?.get(last.attempt.operation);
  const claim = key?.claim === undefined ? "" : `; ${claimText(key)}`;
  return violation([first, last], {
    ...weighed("no-final-response", { retriesFail: isServerError(last) }),
    durationMs: limitMs,
    message:
      `${name(last)}: after ${seconds(waited)} of retries since ${first.attempt.id}, the key still has no final ` +
      `response${reasonOf(history, last)}${claim}`,
    expected: `a final response within ${limitMs} ms`,
    actual: describe(last.outcome),
  });
}

function seconds(micros: Micros): string {
  return `${(micros / 1_000_000).toFixed(1)} s`;
}
