/** Faults at one statement of a worker, or at one commit of a request whose work follows its response. */
import type { StepOf } from "../model/run/fault.ts";
import { type Fault, healedBy } from "../model/run/injection.ts";

/** The store proxy holds the statement, or its response. */
export function slowStep<Id extends "slow-commit" | "slow-worker">(id: Id): Fault<StepOf<Id>> {
  return { id, inject: async ({ ms }) => ({ directive: { do: "delay", ms }, heal: healedBy() }) };
}

/** The store refuses the statement. If it has been executed, its response is lost instead. */
export function failingStep<Id extends "commit-refused" | "worker-error">(id: Id): Fault<StepOf<Id>> {
  return { id, inject: async () => ({ directive: { do: "throw" }, heal: healedBy() }) };
}
