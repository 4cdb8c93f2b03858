/** Measures the target, and gives the rest of the run the sizes and the timeout that suit it. */
import { settleAll } from "../core/settle-all.ts";
import type { ReplaySettings } from "../model/run/replay-settings.ts";
import { loadText } from "../report/load-remarks.ts";
import { type FixedLoad, fittedLoad } from "../runner/calibration/fitted-load.ts";
import { measureSpeed, warmUpReplicas } from "../runner/calibration/measure-speed.ts";
import type { EnvironmentsOptions } from "../runner/environments.ts";
import type { Stages } from "../runner/running-order.ts";
import type { Stage } from "../runner/stage.ts";

export interface FitOptions extends EnvironmentsOptions {
  readonly timeoutMs: number;
  /** How one violation of the run is replayed; without one, none can be. */
  readonly recipe?: ReplaySettings;
  /** The run fits its load to the target, except for these values. Default: it keeps `size` and `timeoutMs`. */
  readonly fitsExcept?: FixedLoad;
}

/** The timeout until the target is measured. The first request to a large application is by far its slowest. */
export const FIRST_TIMEOUT_MS = 20_000;

export async function fitRun<Options extends FitOptions>(
  stages: Stages,
  given: Options,
): Promise<{ readonly stages: Stages; readonly options: Options }> {
  const [first, ...others] = stages;
  const options = { ...given, ...(await measured(first, given)) };
  const fitted = (stage: Stage): Stage => ({ ...stage, timeoutMs: options.timeoutMs, load: options.size });
  if (options.size.share !== undefined && first.target.file.start !== undefined)
    await settleAll(stages.map(warmUpReplicas));
  return { stages: [fitted(first), ...others.map(fitted)], options };
}

async function measured(
  stage: Stage,
  { fitsExcept, size: usual, recipe, progress }: FitOptions,
): Promise<Partial<FitOptions>> {
  if (fitsExcept === undefined) return {};
  const speed = await measureSpeed(stage, usual.inFlightMax);
  const { size: changed, timeoutMs } = fittedLoad(speed, usual, fitsExcept);
  const size = { ...usual, ...changed };
  progress.step(loadText(speed, { size, timeoutMs }));
  return {
    size,
    timeoutMs,
    ...(recipe && { recipe: { ...recipe, size: { ...recipe.size, ...changed }, timeoutMs, speed } }),
  };
}
