/**
 * Assigns at most one excuse to each server error and timeout of a scenario. The verdict and the report's counts both
 * use the result.
 */
import type { Excuse } from "../../../../model/run/excuse.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isShed, isUnderLoad } from "../../../../model/run/shed-load.ts";
import { isNeutral } from "../../../../model/target/harm-only.ts";
import { isVariation } from "../keys/told-apart.ts";
import { oncePerHistory } from "../once.ts";
import { isErrorOrTimeout, isTimeout, repeatedErrors } from "./errors.ts";
import { type Explanation, explanationOf } from "./explanation.ts";
import { faultReach } from "./fault-reach.ts";
import { followsInjectedFailure } from "./injected-failure.ts";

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
  if (!isTimeout(error) && (isOddKey || isVariation(error.attempt) || refusesPayload(history, error)))
    return "unusual-value";
  return explanationOf(history, error, OF_LOAD);
}

/** A service that promises nothing about a used key with another payload may refuse it in any way. */
function refusesPayload({ contract }: History, { attempt: { payload } }: Recorded): boolean {
  return isNeutral(contract) && contract.mismatch === "undocumented" && ["other", "changed"].includes(payload.kind);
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
