/** The steps of `--connections`. */
import type { LoadStep } from "../report/load-report.ts";

const WARM_UP_MS = 1_000;

type ClosedStep = Pick<LoadStep, "kind" | "durationMs">;

/**
 * Runs the baseline without keys both before and after the step with keys, so that a change in machine speed affects
 * both equally.
 */
export function closedSteps(durationMs: number, hasBaseline: boolean): readonly ClosedStep[] {
  const baseline = hasBaseline ? [{ kind: "without-keys", durationMs: durationMs / 2 } as const] : [];
  return [{ kind: "warm-up", durationMs: WARM_UP_MS }, ...baseline, { kind: "with-keys", durationMs }, ...baseline];
}
