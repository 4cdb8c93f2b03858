/** Wraps a minimised failure (recipe) in a scenario, so that the runner can execute it. */
import { allSteps } from "../../model/run/recipe.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";

/** A recipe in the format of the report. */
interface StoredRecipe {
  readonly steps: readonly unknown[];
  readonly isFaulty: boolean;
}

export function recipeScenario(recipe: StoredRecipe, id = "recipe"): Scenario {
  const steps = recipe.steps as readonly Step[];
  const all = allSteps(steps);
  return {
    id,
    title: "The recipe of a failure",
    requirement: "",
    exercises: [],
    faulty: recipe.isFaulty,
    usesLinks: all.some((step) => step.do === "during" && "link" in step.fault),
    usesStoreProxy: all.some((step) => step.do === "interleavings"),
    plan: () => steps,
  };
}
