/** Injects a fault at each statement of a request in turn. Each statement gets an operation of its own. */
import type { AttemptPlan, Endpoint, PlanContext, Step } from "../model/run/scenario.ts";
import type { StatementFault, StatementPlace } from "../model/run/statement-fault.ts";
import { withTwin } from "./stopping-clients.ts";

type During = Extract<Step, { do: "during" }>;

/** A request may send a statement for each of hundreds of lines. The last ones have the most to undo or to repeat. */
const PLACES_MAX = 24;

export interface NumberedPlace extends StatementPlace {
  /** Among all places of its operation, from 1. */
  readonly number: number;
}

export function placesFor({ statements = [] }: Endpoint, fault: StatementFault): readonly NumberedPlace[] {
  const all = statements.map((place, index) => ({ ...place, number: index + 1 }));
  const able = all.filter(({ faults }) => faults.includes(fault));
  return able.filter((_, index) => index < PLACES_MAX / 2 || index >= able.length - PLACES_MAX / 2);
}

/**
 * The faults that abort a transaction. A quick run injects each only at the last possible statement of a transaction: a
 * service that goes on after the rollback loses the most there, and one that starts again repeats the most.
 */
export function conflictsAt(context: PlanContext, endpoint: Endpoint): readonly During[] {
  return (["deadlock", "serialization-failure"] as const).flatMap((fault) => {
    const all = placesFor(endpoint, fault);
    const isLast = (place: NumberedPlace) => all.findLast((one) => one.transaction === place.transaction) === place;
    return atStatements(context, endpoint, fault, context.isCoreOnly ? all.filter(isLast) : all);
  });
}

interface Trials {
  /** Keeps the operation names of several calls distinct. */
  readonly word?: string;
  /** The operations that get the fault at one statement, one after another. Default: two, of which one continues after its success. */
  readonly clientsOf?: (attempt: AttemptPlan) => readonly AttemptPlan[];
}

/** For a step `while-fired`. */
export function atStatements(
  { callers: [caller] }: PlanContext,
  { name: endpoint }: Endpoint,
  fault: StatementFault,
  places: readonly NumberedPlace[],
  { word = fault, clientsOf = withTwin }: Trials = {},
): readonly During[] {
  return places.flatMap(({ number, isOwn }, index) =>
    clientsOf({ operation: `${endpoint}: ${word} at statement ${number}`, endpoint, caller }).map(
      (plan): During => ({
        do: "during",
        fault: { fault, statement: number },
        steps: [{ do: "send", attempts: [plan] }],
        ...(!isOwn && index > 0 && { mayMiss: true }),
      }),
    ),
  );
}
