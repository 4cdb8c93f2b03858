/** A scenario that never produced its situation does not pass, even if every invariant holds. */
import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { hasResponse, isKeyRefused, isSuccess } from "../../model/run/responses.ts";
import { isFinal } from "../../model/run/retry-policy.ts";
import { isUnderLoad } from "../../model/run/shed-load.ts";
import { describe } from "../../model/target/operation.ts";
import { repeatedErrors, storesErrors } from "./evidence/excuses/errors.ts";
import { isVariation } from "./evidence/keys/told-apart.ts";
import { attemptsOfLastTry } from "./evidence/tries.ts";

/** Explains why the scenario's test situation cannot occur in this service. Null if it can occur. */
export function impossibility(history: History): string | null {
  const { attempts, impossibleFault } = history;
  if (impossibleFault !== undefined) return cameTooLate(history) ? null : impossibleFault.reason;
  const [absent, ...others] = history.absentFaults ?? [];
  const since = history.scenario.repeats?.at(-1)?.at ?? -Infinity;
  const fired = history.faults.filter(({ from }) => from >= since).length;
  if (absent !== undefined && others.length + 1 > fired) return absentFaultNotes(history).join();
  const isRefusedValue = (one: Recorded): boolean => isVariation(one.attempt) && !isSuccess(history, one);
  if (attempts.length === 0 || !attempts.every((one) => hasResponse(one) && isRefusedValue(one))) return null;
  return `the service accepted none of the unusual requests of this scenario (${outcomesOf(attempts)})`;
}

export function absentFaultNotes({ absentFaults = [] }: History): readonly string[] {
  const [first] = absentFaults;
  if (first === undefined) return [];
  return [`${counted(absentFaults.length, "fault")} found no step to fire at in two tries, such as ${first}`];
}

export function nothingTestedReasons(history: History): readonly Reason[] {
  const { attempts, scenario, contract } = history;
  if (cameTooLate(history))
    return [{ text: "the slow request ended before the fault could reach it", remedy: "run-again" }];
  if (isUnderLoad(scenario) || impossibility(history) !== null) return [];
  // A server error counts as a test result if it was requested, promised by the contract, or stored.
  const isSubject = (one: Recorded): boolean =>
    one.attempt.condition === "fails" ||
    isKeyRefused(contract, one) ||
    (storesErrors(contract) && repeatedErrors(history).has(one));
  const shows = (one: Recorded): boolean => isFinal(contract, one.outcome) || (hasResponse(one) && isSubject(one));
  if (attempts.some(shows)) return [];
  return [{ text: `no request got a final response (${outcomesOf(attempts)})`, remedy: "run-again" }];
}

/**
 * Whether the slow request ended before the fault. An earlier fault might have had something to hit, such as its lock.
 */
function cameTooLate(history: History): boolean {
  if (history.impossibleFault === undefined) return false;
  const { at } = history.impossibleFault;
  return attemptsOfLastTry(history).some(
    ({ attempt, completedAt }) => attempt.condition === "slow" && completedAt < at,
  );
}

function outcomesOf(attempts: readonly Recorded[]): string {
  return [...new Set(attempts.map(({ outcome }) => describe(outcome)))].join(", ");
}
