/** Ends the trials of journeys for `--budget` and `--bail`, and shows their progress until then. */

import type { RouteWatch } from "../../journeys/journey-context.ts";
import type { CellCount, Progress } from "../../model/run/progress.ts";
import { JOURNEY } from "../../model/run/test-choice.ts";
import { Budget } from "../../operations/run/budget.ts";
import { withLinks } from "../../operations/run/faulty-queue.ts";
import { allOrNone } from "../../operations/run/running-order.ts";
import { ENDED_EARLY, playOrSkip, skip } from "../../operations/run/skips.ts";
import type { Again, Stage } from "../../operations/run/stage.ts";
import { isVerbose } from "../terminal/verbose.ts";
import type { RunOptions } from "./run-options.ts";
import type { RunWatch } from "./run-watch.ts";

const RECORDING = "recording";
const BASELINES = "baselines";

/** Calls `play` once Toxiproxy is ready. The signal of its stage aborts when the time is over, or after an error. */
export async function withinBudget(
  given: Stage,
  { size: { scenariosUntil: endsAt }, progress, watch }: RunOptions,
  play: (stage: Stage, trialWatch: RouteWatch | undefined) => Promise<Again>,
): Promise<void> {
  const budget = new Budget(endsAt, watch);
  const playUntil = async (signal: AbortSignal): Promise<void> => {
    const stage = await withLinks({ ...given, signal }, progress).catch((error: unknown) => {
      skip(given, JOURNEY, ENDED_EARLY);
      throw error;
    });
    if (budget.signal.aborted) return skip(stage, JOURNEY, { reason: budget.skip.skip, kind: budget.skip.kind });
    const shown = beginProgress(progress, watch);
    const trialWatch = watch && { ...watch.routesOf(JOURNEY.id), ...shown, bails: watch.bail !== undefined, endsAt };
    await playOrSkip(stage, JOURNEY, budget, () => play(budget.timingRestarts(stage), trialWatch));
  };
  await allOrNone([given.signal, budget.signal], (signal) => [playUntil(signal)]);
}

/** Counts the finished routes where `progress` can show them. Only `--verbose` names the phases of the trials. */
export function beginProgress(progress: Progress, watch?: RunWatch): Pick<RouteWatch, "tell" | "countWith"> {
  if (progress.cells === undefined) {
    const { title } = JOURNEY;
    progress.phase?.("scenarios");
    progress.scenario(1, 1, title);
    return {
      tell(text, phase) {
        if (phase !== undefined) watch?.beginPhase?.(phase);
        progress.scenario(1, 1, `${title}: ${text}`);
      },
    };
  }
  progress.phase?.(RECORDING);
  let count = (): CellCount => ({ done: 0, left: 0, routes: { done: 0, all: 0 } });
  return {
    tell(text, phase) {
      if (phase !== undefined) progress.phase?.(phase);
      if (phase !== undefined) watch?.beginPhase?.(phase);
      const { leftMs = 0, ...counts } = count();
      const { baseMs = 0, possibleBaseMs = 0 } = watch ?? {};
      const cells = { ...counts, leftMs: leftMs && leftMs + baseMs, possibleBaseMs };
      const isShown = phase === undefined || phase === RECORDING || isVerbose();
      const inShort = phase === BASELINES ? "finding the requests that write" : "playing trials";
      if (cells.routes.all > 0) progress.cells?.(cells, isShown ? text : "");
      else progress.step(isShown ? text : inShort);
    },
    countWith(given) {
      count = given;
    },
  };
}
