/**
 * Finds the lowest rate that the service could not sustain. Ignores steps that failed during a fault, or because the
 * load generator fell behind.
 */

import type { LoadReport, LoadStep } from "./load-report.ts";
import { isLate } from "./load-steps.ts";

/** The steps that test whether the service holds a rate. */
export const RATE_KINDS: readonly LoadStep["kind"][] = ["rate", "search", "confirm", "overload"];

export interface Limit {
  readonly held: LoadStep | null;
  /** The step with the lowest rate above `held` that the service could not sustain. */
  readonly broken: LoadStep | null;
  /** Set instead of `broken` if the generator fell behind at this rate. */
  readonly late: LoadStep | null;
}

/** The steps that test a rate, lowest rate first. Omits steps that failed during a fault, and short trials that a later one refuted. */
export function rateSteps({ steps, disruptions }: LoadReport): LoadStep[] {
  const faults = disruptions.filter(({ id }) => id !== "overload");
  const hasFault = ({ atMs, durationMs }: LoadStep): boolean =>
    faults.some((fault) => fault.atMs < atMs + durationMs && fault.untilMs + (fault.recoveryMs ?? 0) > atMs);
  const isRefuted = ({ kind, atMs, offeredRate }: LoadStep): boolean =>
    kind === "search" && steps.some((one) => one.isHeld && one.atMs > atMs && one.offeredRate >= offeredRate);
  return steps
    .filter((step) => RATE_KINDS.includes(step.kind) && (step.isHeld || !(hasFault(step) || isRefuted(step))))
    .sort((one, other) => one.offeredRate - other.offeredRate);
}

/** Must agree with the headline about when the generator was the limit. */
export function limitOf(report: LoadReport): Limit {
  const { steps, load, ending, generatorFailure } = report;
  const held = steps[report.held ?? -1] ?? null;
  // Ignores the last step of a load that ended early, because it is too short to judge.
  const cut = ending === "done" ? undefined : steps.at(-1);
  const nearest = rateSteps(report)
    .filter((step) => !step.isHeld && step !== cut && step.offeredRate > (held?.offeredRate ?? 0))
    .slice(0, 2);
  const broken = nearest.find((step) => !isLate(step, report)) ?? null;
  const lateInSearch = broken === null ? nearest[0] : undefined;
  const late = (load.mode === "search" ? lateInSearch : steps.find((step) => isLate(step, report))) ?? null;
  return { held, broken: late === null && generatorFailure === null ? broken : null, late };
}
