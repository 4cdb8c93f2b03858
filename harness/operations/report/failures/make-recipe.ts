/** Builds the report's recipe for a cause: the minimal steps that reproduce it. */
import type { History } from "../../../model/run/history.ts";
import { allSteps, INGREDIENTS, ingredientsOf, type Recipe, requestsIn, trialIn } from "../../../model/run/recipe.ts";
import { workerIn } from "../../../report/failures/fault-words.ts";
import type { ReportedRecipe, ReportedViolation } from "../../../report/report.ts";
import { neededIngredients, provingControls } from "../advice/experiment.ts";
import { lettersOf, recipeWords } from "./recipe-words.ts";

export function recipeFor(recipe: Recipe, trial: History, failure: ReportedViolation): ReportedRecipe {
  const { steps, failed, tries, isFaulty } = recipe;
  const letters = lettersOf(steps);
  const fine = provingControls(recipe).filter((one) => one.fine === one.tries);
  const isOfReplica = trial.faults.some(({ fault }) => fault.endsWith("-replica") || fault === "redeploy");
  const wording = {
    letters,
    worker: workerIn(trial),
    hasOverlap: ingredientsOf(steps).includes("overlap"),
    struck: allSteps(steps).filter((step) => step.do === "during").length === 1 ? trial.faults[0]?.struck : undefined,
    namesReplicas: isOfReplica || fine.some(({ without }) => without === "second-replica"),
  };
  const wordsOf = (some: Recipe["steps"]) => recipeWords(some, wording);
  // Shows the control experiment without the retry only if the failure needs nothing else.
  const others = ingredientsOf(steps).filter((one) => one !== "second-replica" || trialIn(steps) === undefined);
  const telling = fine.filter(({ without }) => without !== "retry" || others.length === 1);
  const controls = telling.map((one) => {
    return { without: one.without, words: wordsOf(one.steps), fine: one.fine, tries: one.tries };
  });
  const labels = trial.operations.flatMap(({ operation }) => {
    const name = operation.slice(operation.indexOf("/") + 1).replace(/~\d+$/, "");
    // Also tries the name without the numeric suffix that an interleaving adds.
    const letter = letters.get(name) ?? letters.get(name.replace(/-\d+$/, ""));
    return letter === undefined ? [] : [[operation, letter] as const];
  });
  const needed = neededIngredients(recipe);
  // The failure may still need a second replica, because requests without a planned replica are sent round-robin.
  const mayNeedReplica =
    !ingredientsOf(steps).includes("second-replica") &&
    new Set(trial.attempts.map(({ attempt }) => attempt.replica)).size > 1 &&
    requestsIn(steps).some(({ replica }) => replica === undefined);
  return {
    words: wordsOf(steps),
    failed,
    tries,
    controls: [...new Map(controls.map((one) => [one.words.join(), one])).values()],
    ingredients: INGREDIENTS.filter((one) => needed.includes(one) || (one === "second-replica" && mayNeedReplica)),
    ...(ingredientsOf(steps).includes("second-replica") &&
      !needed.includes("second-replica") && { failsOnOneToo: true }),
    labels: Object.fromEntries(labels),
    steps: [...steps],
    isFaulty,
    failure,
  };
}
