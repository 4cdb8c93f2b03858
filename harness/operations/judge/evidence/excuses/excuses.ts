/**
 * Assigns at most one excuse to each server error and timeout of a scenario. The verdict and the report's counts both
 * use the result.
 */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isShed, isUnderLoad } from "../../../../model/run/shed-load.ts";
import { isVariation } from "../keys/told-apart.ts";
import { oncePerHistory } from "../once.ts";
import { isErrorOrTimeout, isTimeout, repeatedErrors } from "./errors.ts";
import { type Explanation, explanationOf } from "./explanation.ts";
import { faultReach } from "./fault-reach.ts";
import { followsInjectedFailure } from "./injected-failure.ts";

/**
 * The accepted causes (excuses) of server errors and timeouts, each with its evidence and limits. The texts appear in
 * `harness/operations/judge/TOLERANCES.md`.
 */
export const EXCUSES = {
  fault: "A fault reached the request's key, replica, or database. Ends `AFTERMATH_MS` after the fault.",
  blocked:
    "The replica waited for a lock of a request that a fault held up. The store reported the wait, or a retry of the frozen request failed after `SLOW_MS`. Ends `AFTERMATH_MS` after the wait.",
  reconnecting:
    "The replica served no request after its connections were cut. Ends with its first success, and after " +
    "`RECOVERY_MS` at the latest.",
  "cut-connection":
    "A pool still held a connection that a fault had cut. One error for each connection of that replica, within `DEAD_CONNECTION_MS`.",
  "stored-error": "The key got the same error as under a fault, and the contract allows stored errors. That key only.",
  "injected-failure": "Idemproof made a request with this key fail. That key only; timeouts for `RECOVERY_MS`.",
  "unusual-value":
    "Idemproof generated an unusual value or key that the service does not have to accept. That request only.",
  overloaded: "A 503 with `Retry-After`. Ends if the key stays refused while new keys are served.",
  "missed-deadline":
    "A 502, 503, or 504 after `PROCESSOR_PATIENCE_MS`, from an operation that calls a provider. Limited by `SLOW_ERRORS_MAX`.",
  "busy-machine": "A server error after `OWN_TIMEOUT_MS`, while the machine lacked CPU. Limited by `SLOW_ERRORS_MAX`.",
  "slow-machine":
    "The request timed out while other requests were slow too, the machine stalled, or a busy machine let requests queue up. The scenario is [repeated](../../../docs/start/pass.md#inconclusive-runs).",
  "shed-load": "A 503 or a timeout in `bench` or `load`. It is a figure for thresholds there.",
} as const;

export type Excuse = keyof typeof EXCUSES;

const OF_FAULTS = ["fault", "reconnecting", "cut-connection"] as const satisfies readonly Explanation[];
const OF_LOAD = [
  "overloaded",
  "missed-deadline",
  "busy-machine",
  "slow-machine",
] as const satisfies readonly Explanation[];
const STORABLE: readonly unknown[] = [...OF_FAULTS, "blocked", "stored-error"] satisfies readonly Excuse[];

/** Maps every server error and timeout, in order, to its excuse or to null. */
export const excusesOf = oncePerHistory((history): ReadonlyMap<Recorded, Excuse | null> => {
  const excuses = new Map<Recorded, Excuse | null>();
  for (const one of history.attempts) {
    if (!isErrorOrTimeout(history, one)) continue;
    const before = repeatedErrors(history).get(one);
    excuses.set(one, excuseOf(history, one, before !== undefined && STORABLE.includes(excuses.get(before))));
  }
  return excuses;
});

function excuseOf(history: History, error: Recorded, isStored: boolean): Excuse | null {
  if (followsInjectedFailure(history, error)) return "injected-failure";
  const fault = explanationOf(history, error, OF_FAULTS);
  if (fault === "fault" && !faultReach(history).reachesDirectly(error)) return "blocked";
  if (fault !== null) return fault;
  if (isUnderLoad(history.scenario) && isShed(error.outcome)) return "shed-load";
  if (isStored) return "stored-error";
  const isOddKey = error.attempt.malformed !== null && history.contract.key.malformed === "undocumented";
  if (!isTimeout(error) && (isOddKey || isVariation(error.attempt))) return "unusual-value";
  return explanationOf(history, error, OF_LOAD);
}

/** Whether the error is excused only by a slow machine. */
export function isSlowness(excuse: Excuse | null | undefined): boolean {
  return excuse === "slow-machine" || excuse === "busy-machine" || excuse === "missed-deadline";
}

/** How many errors each excuse covers. */
export function excusedCounts(history: History): ReadonlyMap<Excuse, number> {
  const counts = new Map<Excuse, number>();
  // Does not count slowness for groups of related messages, because their verdicts do not depend on errors.
  const isOfGroups = (history.related ?? []).length > 0;
  for (const excuse of excusesOf(history).values())
    if (excuse !== null && !(isOfGroups && isSlowness(excuse))) counts.set(excuse, (counts.get(excuse) ?? 0) + 1);
  return counts;
}
