/** Makes a scenario of a recipe, so that it runs like any other. */
import { allSteps } from "../model/run/recipe.ts";
import type { Scenario, Step } from "../model/run/scenario.ts";

/** As a report stores it. */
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
