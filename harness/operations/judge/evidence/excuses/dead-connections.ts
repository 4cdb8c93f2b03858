/**
 * Excuses errors from dead pooled connections. A pool notices that a fault closed a connection only at its next use,
 * which may be in a later scenario. Each such connection excuses one server error on its replica, if that replica
 * recovers afterwards.
 */
import { onceFor } from "../../../../core/once-for.ts";
import { connectionsOf, cutsConnections } from "../../../../model/run/fault-nature.ts";
import type { History, Recorded } from "../../../../model/run/history.ts";
import { hasResponse, isServerError } from "../../../../model/run/responses.ts";
import { DEAD_CONNECTION_MS } from "../../../../model/run/tolerances.ts";
import type { Micros } from "../../../../model/target/operation.ts";
import { isUnpromisedError, refusedByStore, repeatedErrors } from "./errors.ts";
import { faultReach } from "./fault-reach.ts";
import { isReconnecting } from "./reconnecting.ts";

/** Cached per environment, because its scenarios share the same connection pools. */
const excusedOf = onceFor(excusedIn);

export function mayBeOfDeadConnection({ environment }: History, { attempt }: Recorded): boolean {
  return excusedOf(environment).has(attempt.id);
}

function excusedIn(environment: readonly History[]): ReadonlySet<string> {
  const excused = new Set<string>();
  const cuts = environment
    .flatMap(({ faults }) => faults.filter(cutsConnections))
    .sort((one, other) => one.from - other.from);
  if (cuts.length === 0) return excused;
  const errors = environment.flatMap(candidatesIn).sort((one, other) => one.invokedAt - other.invokedAt);
  for (const [replica, workedAt] of lastWorkedAt(environment)) {
    const dead = cuts.map((cut) => ({ ...cut, left: connectionsOf(cut, replica) }));
    for (const { attempt, invokedAt, completedAt } of errors) {
      if (attempt.replica !== replica || completedAt >= workedAt) continue;
      const cut = dead.find(
        ({ left, firedAt, until }) => left > 0 && firedAt < invokedAt && invokedAt <= until + DEAD_CONNECTION_MS * 1000,
      );
      if (cut === undefined) continue;
      cut.left -= 1;
      excused.add(attempt.id);
    }
  }
  return excused;
}

/** The errors that a dead connection may explain. Errors with another known cause are excluded. */
function candidatesIn(history: History): readonly Recorded[] {
  const refused = refusedByStore(history);
  return history.attempts.filter(
    (one) =>
      isUnpromisedError(history, one) &&
      one.attempt.condition !== "fails" &&
      !refused.has(one.attempt.id) &&
      !repeatedErrors(history).has(one) &&
      faultReach(history).lastTouching(one) === null &&
      !isReconnecting(history, one),
  );
}

/** For each replica: the start time of its last request with a status below 500. */
function lastWorkedAt(environment: readonly History[]): ReadonlyMap<number, Micros> {
  const workedAt = new Map<number, Micros>();
  for (const one of environment.flatMap(({ attempts }) => attempts)) {
    const { attempt, invokedAt } = one;
    if (isServerError(one) || !hasResponse(one)) continue;
    workedAt.set(attempt.replica, Math.max(invokedAt, workedAt.get(attempt.replica) ?? 0));
  }
  return workedAt;
}
