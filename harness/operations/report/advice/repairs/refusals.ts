import { callsOf } from "../../../../model/run/calls-of.ts";
import { isRejected, name } from "../../../../model/run/responses.ts";
import { excerpt } from "../../../../model/target/operation.ts";
import { faultWords } from "../../../../report/failures/fault-words.ts";
import { bodyOf, hasUnknownOutcome, isBefore, isInvalid } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import type { Evidence } from "../repair.ts";

/** Detects a final refusal after a provider call that failed without a decline. */
export function refusedForProvider({ history, faults, first, last, successes }: Incident): Evidence | null {
  const fault = faults.find((one) => one.fault === "processor" && one.operation === first.attempt.operation);
  const calls = callsOf(history, first.attempt.reference);
  if (fault === undefined || successes.length > 0 || isInvalid(first) || !isRejected(history, last)) return null;
  if (calls.length === 0 || calls.some(({ result }) => result === "declined" || result === "mismatch")) return null;
  // If the retry called the provider again, the first failed call did not cause its refusal.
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
  // Does not blame the fault if the service refuses retries of completed operations even without faults.
  if (incident.violation.harm === "wrong-answer" && incident.controls.refusesPlainRetries()) return null;
  return {
    facts: [
      `${name(failed)} was valid and failed under a fault.`,
      `Its retry ${name(last)} was refused: ${excerpt(bodyOf(last))}`,
    ],
    attempts: [failed, last],
  };
}
