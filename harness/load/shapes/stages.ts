/** `--rate` and `--stages`. A ramp is measured in parts, so that the report can say at which rate the service broke. */
import type { Micros } from "../../model/target/operation.ts";
import type { LoadStage } from "../load-plan.ts";
import { type OpenStep, runOpenStep } from "./open-step.ts";
import { isTrafficOver, type PacedLoad } from "./running-load.ts";

/** A ramp is measured in parts of at most this length. They get longer if there would be more than `PARTS_MAX`. */
const PART_MS_MAX = 2_000;
const PARTS_MAX = 20;

export async function runStages(load: PacedLoad, stages: readonly LoadStage[], from: Micros): Promise<void> {
  for (const step of stepsOf(stages, from)) if (!isTrafficOver(load)) await runOpenStep(load, step);
}

export function stepsOf(stages: readonly LoadStage[], from: Micros): readonly OpenStep[] {
  const steps: OpenStep[] = [];
  let at = from;
  for (const [index, { durationMs, rate }] of stages.entries()) {
    const before = stages[index - 1]?.rate ?? rate;
    const parts = before === rate ? 1 : Math.min(PARTS_MAX, Math.max(1, Math.ceil(durationMs / PART_MS_MAX)));
    const rateAt = (part: number): number => before + ((rate - before) * part) / parts;
    for (let part = 0; part < parts && durationMs > 0; part += 1) {
      const start = at + Math.round((durationMs * 1000 * part) / parts);
      steps.push({
        kind: "rate",
        from: start,
        durationMs: durationMs / parts,
        rates: [rateAt(part), rateAt(part + 1)],
      });
    }
    at += durationMs * 1000;
  }
  return steps;
}
