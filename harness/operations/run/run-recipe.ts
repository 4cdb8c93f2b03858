/** Runs the steps that reproduce a failure (a "recipe") once, and waits until all clients have stopped retrying. */

import type { Step } from "../../model/run/scenario.ts";
import { recipeScenario } from "../plan/recipe-scenario.ts";
import { endClients } from "./claims/last-retries.ts";
import { play } from "./scenario-runner.ts";
import type { Stage } from "./stage.ts";

export async function runRecipe(stage: Stage, id: string, steps: readonly Step[]): Promise<void> {
  try {
    await play(stage, recipeScenario({ steps, isFaulty: stage.name !== "calm" }, id), steps);
  } finally {
    await endClients(stage, false);
  }
}
