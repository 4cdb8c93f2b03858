/** Finds the rate at which the service broke. Faults and a late generator say nothing about that rate. */
import type { LoadReport, LoadStep } from "../../load-report.ts";

const RATE_KINDS: readonly LoadStep["kind"][] = ["rate", "search", "confirm", "overload"];

export interface Limit {
  readonly held: LoadStep | null;
  /** The lowest rate above `held` that the service did not hold. */
  readonly broken: LoadStep | null;
  /** Instead of `broken`: the generator fell behind at this rate, before the service broke. */
  readonly late: LoadStep | null;
}

/** The steps that offered a rate without a fault, the lowest rate first. */
export function rateSteps({ steps, disruptions }: LoadReport): LoadStep[] {
  const faults = disruptions.filter(({ id }) => id !== "overload");
  const hasFault = ({ atMs, durationMs }: LoadStep): boolean =>
    faults.some((fault) => fault.atMs < atMs + durationMs && fault.untilMs + (fault.recoveryMs ?? 0) > atMs);
  return steps
    .filter((step) => RATE_KINDS.includes(step.kind) && (step.isHeld || !hasFault(step)))
    .sort((one, other) => one.offeredRate - other.offeredRate);
}

export function isLate({ lateMicros }: LoadStep, { load }: LoadReport): boolean {
  return lateMicros > load.lateMicrosMax;
}

export function limitOf(report: LoadReport): Limit {
  const held = report.held === null ? null : (report.steps[report.held] ?? null);
  const beyond = rateSteps(report).filter((step) => !step.isHeld && step.offeredRate > (held?.offeredRate ?? 0));
  // The last step of an interrupted load is too short to tell.
  const cut = report.ending === "done" ? undefined : report.steps.at(-1);
  const first = beyond.find((step) => step !== cut) ?? null;
  if (first === null) return { held, broken: null, late: null };
  const isGenerator = isLate(first, report) || report.generatorFailure !== null;
  return { held, broken: isGenerator ? null : first, late: isGenerator ? first : null };
}
