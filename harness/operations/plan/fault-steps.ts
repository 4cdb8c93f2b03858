/** Injects faults into many operations, and wraps the steps that run during these faults. */
import type { FaultStep, ProcessorBehaviour } from "../../model/run/fault.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";

/** Runs the steps while all these faults are armed or active. The first fault is the outermost step. */
export function underFaults(faults: readonly FaultStep[], steps: readonly Step[]): readonly Step[] {
  return faults.reduceRight<readonly Step[]>((inner, fault) => [{ do: "during", fault, steps: inner }], steps);
}

/** Returns one copy of the fault per operation. Each fires when its operation first reaches `phase`. */
export function placedAt(phase: string, fault: FaultStep, attempts: readonly AttemptPlan[]): readonly FaultStep[] {
  return attempts.map(({ operation }) => ({ ...fault, at: { operation, phase, pass: 1 } }));
}

/** Returns faults that make the mock processor apply `behaviour` to the next call of each operation. */
export function processorWill(behaviour: ProcessorBehaviour, attempts: readonly AttemptPlan[]): readonly FaultStep[] {
  return attempts.map(({ operation }) => ({ fault: "processor", operation, behaviours: [behaviour] }));
}
