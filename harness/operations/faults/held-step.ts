/** Faults at one statement of a background worker, or at one commit of a request that starts a background job. */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

/** Builds a fault in which the store proxy delays a statement or its response. */
export function slowStep<Id extends "slow-commit" | "slow-worker">(id: Id): Fault<StepOf<Id>> {
  return { id, inject: async ({ ms }) => ({ directive: { do: "delay", ms }, heal: healedBy() }) };
}

/** Builds a fault that makes a statement fail. If the statement has already run, its response is lost instead. */
export function failingStep<Id extends "commit-refused" | "worker-error">(id: Id): Fault<StepOf<Id>> {
  return { id, inject: async () => ({ directive: { do: "throw" }, heal: healedBy() }) };
}
