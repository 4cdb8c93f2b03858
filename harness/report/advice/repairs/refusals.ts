/** Repairs for a final refusal that leaves an effect, or that meets a valid request. */
import { counted } from "../../../core/counted.ts";
import { callsOf } from "../../../judge/evidence/calls-of.ts";
import { isRejected, name } from "../../../judge/evidence/responses.ts";
import { isVariation } from "../../../judge/evidence/told-apart.ts";
import { excerpt } from "../../../model/target/operation.ts";
import { bodyOf, hasUnknownOutcome, isBefore, isInvalid, isSameResponse } from "../attempts.ts";
import { effectsFact, freshSuccesses } from "../executions.ts";
import { faultWords } from "../faults.ts";
import type { Incident } from "../incident.ts";
import type { Evidence, Repair } from "../repair.ts";

export const refusalLeavesNothing: Repair = {
  id: "refusal-leaves-nothing",
  title: "leave no effect behind when you refuse a request",
  code: "validate every item; only then write",
  text: "The client corrects a refused request and sends all of it again. Check the whole request first, or roll back on a refusal.",
  requires:
    "an invalid request was refused without a fault, and there are more effects than the valid requests can have made",
  recipe: { with: ["other-request"], without: ["fault", "overlap"] },
  evidence(incident) {
    const { attempts, history, effects, faults } = incident;
    const refused = attempts.find(
      (one) => (isInvalid(one) || (one === incident.first && isVariation(one.attempt))) && isRejected(history, one),
    );
    const fresh = freshSuccesses(incident);
    if (refused === undefined || faults.length > 0 || attempts.some(hasUnknownOutcome)) return null;
    if (fresh.some((one) => isBefore(one, refused))) return null;
    const isReplayed =
      fresh.every((one) => isSameResponse(one, fresh[0] ?? one)) &&
      incident.controls.harmlessRetry(refused.attempt.endpoint, false);
    const valid = isReplayed ? fresh.slice(0, 1) : fresh;
    if ((effects?.length ?? 0) <= valid.length) return null;
    return {
      facts: [
        `${name(refused)} was invalid and was refused.`,
        `The key had ${counted(valid.length, "successful execution")}.`,
        effectsFact(incident),
      ],
      attempts: [refused, ...valid.slice(0, 1)],
    };
  },
};

/** A call failed without a decline, and the client got a final refusal. */
export function refusedForProvider({ history, faults, first, last, successes }: Incident): Evidence | null {
  const fault = faults.find((one) => one.fault === "processor" && one.operation === first.attempt.operation);
  const calls = callsOf(history, first.attempt.reference);
  if (fault === undefined || successes.length > 0 || isInvalid(first) || !isRejected(history, last)) return null;
  if (calls.length === 0 || calls.some(({ result }) => result === "declined" || result === "mismatch")) return null;
  // A retry that calls again was refused for another reason.
  if (first !== last && calls.some(({ at }) => at > last.invokedAt)) return null;
  return {
    facts: [
      `The provider declined no call, but ${name(last)} was refused after ${faultWords(fault)}: ${excerpt(bodyOf(last))}`,
    ],
    attempts: [first, last],
    text: "An error or a timeout of the provider is not a decline, and the call may have taken effect. Respond with a 5xx and leave the key open, so that a retry repeats the call with the same provider key.",
  };
}

export function failedAndRefused(incident: Incident): Evidence | null {
  const { witnesses, last, history, faults, successes } = incident;
  const failed = witnesses.find((one) => hasUnknownOutcome(one) && isBefore(one, last));
  if (failed === undefined || successes.length > 0 || isInvalid(failed) || !isRejected(history, last)) return null;
  if (faults.length === 0 && failed.attempt.condition !== "fails") return null;
  // The operation is complete, and its retry would be refused without the fault too.
  if (incident.violation.harm === "wrong-answer" && incident.controls.refusesPlainRetries()) return null;
  return {
    facts: [
      `${name(failed)} was valid and failed under a fault.`,
      `Its retry ${name(last)} was refused: ${excerpt(bodyOf(last))}`,
    ],
    attempts: [failed, last],
  };
}
