/**
 * Finds operations that lack a final response because of the run's own timing. They still count after the scenario is
 * repeated.
 */
import { counted } from "../../core/counted.ts";
import type { History, OperationRecord, Recorded } from "../../model/run/history.ts";
import type { Reason } from "../../model/run/repeat.ts";
import { name } from "../../model/run/responses.ts";
import { isFinal } from "../../model/run/retry-policy.ts";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import { isShed, isUnderLoad } from "../../model/run/shed-load.ts";
import { excusesOf, isSlowness } from "./evidence/excuses/excuses.ts";
import { explanationOf } from "./evidence/excuses/explanation.ts";
import { clientsThatGaveUp } from "./evidence/keys/abandoned-keys.ts";
import { isVariation } from "./evidence/keys/told-apart.ts";
import { isInLastTry } from "./evidence/tries.ts";

export function openOperations(history: History): readonly OperationRecord[] {
  const gaveUp = new Set(clientsThatGaveUp(history));
  const isLeftOpen = (one: Recorded): boolean =>
    gaveUp.has(one) || isSlowness(excusesOf(history).get(one)) || isUnanswered(history, one);
  return history.operations.filter((one) => awaitsResponse(history, one) && one.attempts.some(isLeftOpen));
}

/**
 * Whether the operation's client would retry. Excludes unusual values, which the target may refuse, and requests
 * without a valid key.
 */
export function awaitsResponse({ contract }: History, { kinds, attempts }: OperationRecord): boolean {
  if (kinds.some((kind) => kind.key === null || kind.malformed !== null || isVariation(kind))) return false;
  return !attempts.some(({ outcome }) => isFinal(contract, outcome));
}

/** True if there was no response, although the client did not disconnect and no fault explains it. */
export function isUnanswered(history: History, recorded: Recorded): boolean {
  const { outcome } = recorded;
  if (outcome.kind === "responded") return false;
  if (outcome.kind === "indeterminate" && outcome.reason === "aborted") return false;
  if (history.scenario.id === LOAD_SCENARIO || (isUnderLoad(history.scenario) && isShed(outcome))) return false;
  return explanationOf(history, recorded, ["fault"]) === null;
}

/**
 * Reports keys from an earlier try that still got no final response when the scenario was repeated. Expired keys are
 * not retried, so they do not count.
 */
export function stillOpenReasons(history: History): readonly Reason[] {
  if (history.scenario.repeats === undefined) return [];
  const retries = openOperations(history).flatMap(({ attempts }) => {
    const own = attempts.filter((one) => isInLastTry(history, one));
    return own.length < attempts.length ? own.slice(-1) : [];
  });
  const [first] = retries;
  if (first === undefined) return [];
  const text = `${counted(retries.length, "key")} of an earlier try got no final response, such as at ${name(first)}`;
  return [{ text, remedy: "retry-keys" }];
}
