/** Excuses the errors of a replica that is still reconnecting after a fault closed its connections. */
import { onceFor } from "../../../../core/once-for.ts";
import { connectionsOf, cutsConnections, natureOf } from "../../../../model/run/fault-nature.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { recoversWithinMs } from "../../../../model/run/recovery.ts";
import { isSuccess } from "../../../../model/run/responses.ts";
import { AFTERMATH_MS } from "../../../../model/run/tolerances.ts";
import { isErrorOrTimeout, refusedByStore } from "./errors.ts";

/** Cached per environment, because an outage also affects clients of earlier scenarios that are still retrying. */
const errorsOf = onceFor((_: History["environment"], history: History) => errorsOfOutages(history));

export function isReconnecting(history: History, recorded: Recorded): boolean {
  if (!isErrorOrTimeout(history, recorded)) return false;
  return errorsOf(history.environment, history).has(recorded.attempt.id);
}

/**
 * The ids of the attempts that failed during an outage. An outage ends with the replica's first success, and excuses
 * nothing if there is none.
 */
function errorsOfOutages(history: History): ReadonlySet<string> {
  const { environment, run } = history;
  const errors = new Set<string>();
  const cuts = environment.flatMap(({ faults }) => faults.filter(cutsConnections));
  if (cuts.length === 0) return errors;
  const signs = new Set(environment.flatMap(signsOfOutage));
  const attempts = environment.flatMap((one) => one.attempts).sort((one, other) => one.invokedAt - other.invokedAt);
  for (const replica of new Set(attempts.map(({ attempt }) => attempt.replica))) {
    const own = attempts.filter(({ attempt }) => attempt.replica === replica);
    for (const cut of cuts.filter((one) => connectionsOf(one, replica) > 0)) {
      // A fault in a single request has no grace period for other requests, so its outage starts immediately.
      const from = natureOf(cut.fault)?.reach === "operation" ? cut.firedAt : cut.until + AFTERMATH_MS * 1000;
      const later = own.filter(({ invokedAt }) => invokedAt > from);
      const backAt = later.find((one) => isSuccess(history, one))?.completedAt ?? -Infinity;
      const end = Math.min(backAt, cut.until + recoversWithinMs(run.patienceMs) * 1000);
      const failed = later.filter((one) => one.invokedAt <= end && isErrorOrTimeout(history, one));
      const count = failed.findLastIndex((one) => signs.has(one)) + 1;
      for (const { attempt } of failed.slice(0, count)) errors.add(attempt.id);
    }
  }
  return errors;
}

/**
 * The attempts whose failure can indicate an outage: first attempts, and those whose retry succeeded. Retries of a key
 * that always fails do not.
 */
function signsOfOutage(history: History): readonly Recorded[] {
  const refused = refusedByStore(history);
  return history.operations.flatMap(({ attempts }) => {
    const lastSuccess = attempts.findLastIndex((one) => isSuccess(history, one));
    return attempts.slice(0, Math.max(1, lastSuccess)).filter(({ attempt }) => !refused.has(attempt.id));
  });
}
