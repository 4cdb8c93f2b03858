/**
 * After the last trial, runs each recipe once more with the hook that records source lines, and adds those lines to its
 * trace.
 */
import { devNull } from "node:os";
import { Journal } from "../../history/journal.ts";
import { ingredientsOf, type Recipe } from "../../model/run/recipe.ts";
import { runRecipe } from "../../operations/run/run-recipe.ts";
import { manyListeners, type Stages } from "../../operations/run/running-order.ts";
import { withLineHook } from "../../operations/run/trace/hooked-replays.ts";
import type { Sent } from "../../service/trace/noted-texts.ts";
import { isCovered, withLines } from "../../service/trace/with-lines.ts";
import { until } from "../../service/until.ts";
import type { Trials } from "./trials.ts";

/** The time limit for this run. A recipe that takes longer gets source lines only for its first steps. */
const REPLAY_MS = 2_500;
const LOOK_EVERY_MS = 20;

export async function addRecipeLines(recipes: readonly Recipe[], trials: Trials, stages: Stages): Promise<void> {
  const { scenarios } = trials.history();
  await using journal = new Journal(devNull);
  for (const given of stages) {
    const own = recipes.flatMap(({ trial, steps }) => {
      const { trace, scenario } = scenarios.find((one) => one.scenario.id === trial) ?? {};
      return trace?.steps.length && scenario?.stage === given.name ? { trial, steps, trace } : [];
    });
    if (own.length === 0) continue;
    await withLineHook(given, async (newlySent) => {
      for (const { trial, steps, trace } of own) {
        await newlySent();
        const late = AbortSignal.timeout(REPLAY_MS);
        const signal = manyListeners(AbortSignal.any([given.signal, late]));
        const { running } = trials.stageOf(trial) ?? given;
        await runRecipe({ ...given, running, journal, signal }, `${trial}-lines`, steps).catch((error: unknown) => {
          if (!late.aborted) throw error;
        });
        const sent: Sent[] = [];
        const isOver = async (): Promise<boolean> => {
          sent.push(...(await newlySent()));
          return signal.aborted || !running.workers?.delayMs || isCovered(trace, sent);
        };
        await until(isOver, REPLAY_MS, LOOK_EVERY_MS);
        const ingredients = ingredientsOf(steps);
        const isBurst = ingredients.includes("overlap") && !ingredients.includes("fault");
        trials.replaceTrace(given, trial, withLines(trace, sent, isBurst));
      }
    });
  }
}
