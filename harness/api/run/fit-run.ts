/** Gives the rest of a run the sizes and the timeout that its calibration has chosen. */
import type { ReplaySettings } from "../../model/run/replay-settings.ts";
import type { Fit, PlannedRun } from "../../operations/run/calibration/calibrate.ts";
import type { EnvironmentsOptions } from "../../operations/run/environments.ts";

export interface FitOptions extends EnvironmentsOptions, Pick<PlannedRun, "fitsExcept"> {
  readonly timeoutMs: number;
  /** The settings for replaying a violation of the run. Without them, no replay is possible. */
  readonly recipe?: ReplaySettings;
}

/**
 * The request timeout until the target's speed is measured. It is long, because a large application's first request is
 * by far its slowest.
 */
export const FIRST_TIMEOUT_MS = 20_000;

export function fitRun<Options extends FitOptions>(given: Options, fit: Fit | undefined): Options {
  if (fit === undefined) return given;
  const { recipe } = given;
  const { speed, sizing, timeoutMs } = fit;
  const size = { ...given.size, ...fit.size };
  return {
    ...given,
    size,
    timeoutMs,
    ...(recipe && { recipe: { ...recipe, size: { ...recipe.size, ...fit.size }, timeoutMs, speed, sizing } }),
  };
}
