/** Repairs for a key whose retries never succeed. */

import {
  isConflict,
  isMarkedReplay,
  isMismatch,
  isRejected,
  isServerError,
  name,
} from "../../../../model/run/responses.ts";
import { isDuring } from "../../../../report/failures/active-faults.ts";
import { faultWords } from "../../../../report/failures/fault-words.ts";
import { claimText } from "../../../judge/evidence/keys/claim-words.ts";
import { apart, isBefore, isInvalid, isSameRequest, isSameResponse, statusOf } from "../attempts.ts";
import { effectsFact } from "../executions.ts";
import type { Incident } from "../incident.ts";
import { keptAfterError, storedForRetry } from "../key-steps.ts";
import type { Repair } from "../repair.ts";
import { quoted } from "../statements.ts";
import { keepThePromise } from "./promises.ts";

export const expireClaims: Repair = {
  id: "expire-claims",
  title: "let a retry take over an abandoned key within the lease",
  code: "update idempotency_keys set token = … where key = $1 and leased_until < now()",
  text: "A request that died cannot free its key. Set the expiry in the same command as the claim, and measure it by the clock of the store.",
  statement: "first-write",
  recipe: { with: ["fault"] },
  explains: [keepThePromise],
  evidence(incident) {
    const {
      first,
      last,
      faults,
      history: { contract },
      violation,
      successes,
    } = incident;
    const fault = faults.find((one) => isDuring(one, first) && one.fault !== "processor");
    if (
      fault === undefined ||
      first === last ||
      !isConflict(contract, last) ||
      successes.some((one) => isBefore(one, last))
    )
      return null;
    const isOverdue = contract.leaseMs !== "undocumented" && last.invokedAt - fault.firedAt > contract.leaseMs * 1_000;
    if (!isOverdue && violation.harm === undefined) return null;
    return { facts: [`${name(first)} was hit by ${faultWords(fault)}.`, waitFact(incident)], attempts: [first, last] };
  },
};

export const shortenClaims: Repair = {
  id: "shorten-claims",
  title: "give a claim a short lease, apart from the retention of the response",
  code: "claim: expires in 30 s, renewed while the request runs; response: expires in 24 h",
  text: "A request that died or failed may not free its key. Let a retry take the claim over when its lease has ended, and make sure that the retry does not repeat an effect that is already there.",
  explains: [expireClaims],
  evidence(incident) {
    const { first, last, history, violation } = incident;
    const key = history.blockedKeys?.get(last.attempt.operation);
    if (key === undefined || violation.kind !== "claim-outlasts-client") return null;
    const found = { facts: [waitFact(incident), `After ${name(first)}, ${claimText(key)}.`], attempts: [first, last] };
    const write = isServerError(first) ? keptAfterError(incident, first) : undefined;
    if (write === undefined) return found;
    return {
      ...found,
      facts: [`${name(first)} wrote its key with ${quoted(write)} after its error.`, ...found.facts],
      text: `The failed request itself keeps its key, with ${quoted(write)}. Release the key there if the work was rolled back. Keep a key for long only together with a response to replay.`,
    };
  },
};

export const resumeAfterErrors: Repair = {
  id: "resume-after-errors",
  title: "let a retry finish what a failed request left behind",
  code: "found the key without a response: continue the work, or start it again",
  text: "The service works for new keys. So each retry fails because of something that the first request left: a stored error, an unfinished record, or a row that it inserts again.",
  evidence({ first, last, violation }) {
    if (violation.kind !== "endless-errors") return null;
    const fact = `${name(last)} still failed ${apart(first, last)} after the first request, while new keys were served.`;
    return { facts: [fact], attempts: [first, last] };
  },
};

export const endClaimOnError: Repair = {
  id: "end-claim-on-error",
  title: "end the claim when a request is refused or fails",
  code: "finally: complete the key, or free it if nothing was done",
  text: "A request that has responded is no longer in flight. Its retry must get the stored response, or run.",
  evidence(incident) {
    const { first, last, faults, history, attempts } = incident;
    const hasEnded = isInvalid(first)
      ? isRejected(history, first)
      : first.attempt.condition === "fails" && isServerError(first);
    if (!hasEnded || faults.length > 0 || !isBefore(first, last) || isSameResponse(first, last)) return null;
    if (!isSameRequest(first, last) && isMismatch(history.contract, last)) return null;
    const others = attempts.filter((one) => one !== first && one.invokedAt <= last.invokedAt);
    if (!others.every((one) => isConflict(history.contract, one))) return null;
    return { facts: [`${name(first)} had ended.`, waitFact(incident)], attempts: [first, last] };
  },
};

export const retryAfterThrottling: Repair = {
  id: "retry-after-throttling",
  title: "let a throttled request run when the limit is over",
  code: "429: free the key, or refuse before you claim it",
  text: "The request never executed, so its retry is a first request.",
  evidence(incident) {
    const { first, last, violation } = incident;
    if (statusOf(last) !== 429 || violation.harm !== "fails-for-good") return null;
    return {
      facts: [
        `${name(last)} was still throttled ${apart(first, last)} after the first request, while new keys were served.`,
      ],
      attempts: [first, last],
    };
  },
};

export const doNotReplayFailures: Repair = {
  id: "do-not-replay-failures",
  title: "do not replay a server error that left no effect",
  code: "failed before any effect: free the key",
  text: "A stored 5xx makes every retry fail, although the request is valid.",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const { first, last, effects, history, calls } = incident;
    if (effects?.length !== 0 || calls.length > 0 || !isServerError(last) || !isBefore(first, last)) return null;
    const write = storedForRetry(incident, first, last);
    if (!isSameResponse(first, last) || (write === undefined && isMarkedReplay(history.contract, last) !== true))
      return null;
    const fact =
      write === undefined
        ? `${name(last)} got the error of ${name(first)}, marked as a replay.`
        : `${name(first)} left its key with ${quoted(write)}. ${name(last)} read the key, and got the same error.`;
    return { facts: [fact, effectsFact(incident)], attempts: [first, last] };
  },
};

function waitFact({
  first,
  last,
  history: {
    contract: { leaseMs },
  },
}: Incident): string {
  const lease = leaseMs === "undocumented" ? "" : ` The lease is ${leaseMs} ms.`;
  return `${name(last)} was told to wait, ${apart(first, last)} after the first request.${lease}`;
}
