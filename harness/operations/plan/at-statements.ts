/** Injects a fault at each statement of a request in turn. Each statement gets an operation of its own. */
import type { AttemptPlan, During, Endpoint, PlanContext, Step } from "../../model/run/scenario.ts";
import type { StatementFault, StatementPlace } from "../../model/run/statement-fault.ts";
import { withTwin } from "./stopping-clients.ts";

/**
 * The maximum number of statements that get a fault, because a request may send hundreds. Half are taken from the end,
 * where there is the most to undo or repeat.
 */
const PLACES_MAX = 24;

export interface NumberedPlace extends StatementPlace {
  /** The position among all statements of the operation, counted from 1. */
  readonly number: number;
}

export function placesFor({ statements = [] }: Endpoint, fault: StatementFault): readonly NumberedPlace[] {
  const all = statements.map((place, index) => ({ ...place, number: index + 1 }));
  const able = all.filter(({ faults }) => faults.includes(fault));
  return able.filter((_, index) => index < PLACES_MAX / 2 || index >= able.length - PLACES_MAX / 2);
}

/**
 * Builds the faults that abort a transaction. A quick run injects each only at a transaction's last eligible statement.
 * There, a service that ignores the rollback loses the most work, and one that restarts repeats the most.
 */
export function conflictsAt(context: PlanContext, endpoint: Endpoint): readonly During[] {
  return (["deadlock", "serialization-failure"] as const).flatMap((fault) => {
    const all = placesFor(endpoint, fault);
    const isLast = (place: NumberedPlace) => all.findLast((one) => one.transaction === place.transaction) === place;
    return atStatements(context, endpoint, fault, context.isCoreOnly ? all.filter(isLast) : all);
  });
}

interface Trials {
  /** A word for the operation names, which keeps them distinct across calls of `atStatements`. */
  readonly word?: string;
  /**
   * Returns the operations that get the fault at one statement, in order. Default: two, one of which is resent after it
   * succeeds.
   */
  readonly clientsOf?: (attempt: AttemptPlan) => readonly AttemptPlan[];
}

/** Builds the injections for a `while-fired` step. */
export function atStatements(
  { callers: [caller] }: PlanContext,
  { name: endpoint }: Endpoint,
  fault: StatementFault,
  places: readonly NumberedPlace[],
  { word = fault, clientsOf = withTwin }: Trials = {},
): readonly During[] {
  // Choose the statements at which the fault must fire. If a statement cannot be traced to the request (`isOwn` is
  // false), it may come from a background job, so its fault is optional. If no statement can be traced, require the
  // fault at the first one, so that the scenario cannot pass without any fault.
  const required = places.some(({ isOwn }) => isOwn) ? places.filter(({ isOwn }) => isOwn) : places.slice(0, 1);
  return places.flatMap((place) =>
    clientsOf({ operation: `${endpoint}: ${word} at statement ${place.number}`, endpoint, caller }).map(
      (plan): During => ({
        do: "during",
        fault: { fault, statement: place.number },
        steps: [{ do: "send", attempts: [plan] }],
        ...(!required.includes(place) && { mayMiss: true }),
      }),
    ),
  );
}

/** Reads the effects after the faults, and then retries the operations that have begun. */
export function readAndRetried(attempts: readonly AttemptPlan[]): readonly Step[] {
  return [{ do: "observe" }, { do: "persist", attempts, only: "begun" }, { do: "send", attempts, only: "begun" }];
}
