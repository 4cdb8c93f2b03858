/** Describes a minimised failure as labelled lines, which all report formats share. */
import type { ReportedRecipe } from "../../report.ts";
import type { ToldCause } from "./told-causes.ts";

type Line = readonly [label: string, text: string];

/** The maximum number of control experiments to show. report.json has them all. */
const CONTROLS_MAX = 3;
const NOT_FIRST = "The requests of the run came before, and may have left something that it needs.";
const TOO_RARE = "The failure is too rare to show that it needs each of these steps.";

export function recipeLines({ recipe, notMinimised, operations = [], lead }: ToldCause): readonly Line[] {
  const others = operations.filter((name) => name !== lead.operation);
  const alsoIn: Line[] = others.length === 0 ? [] : [["also in", `the operation ${others.join(", ")}`]];
  if (recipe === undefined)
    return notMinimised === undefined ? alsoIn : [["recipe", `none. ${notMinimised} This is the original.`], ...alsoIn];
  const fine = recipe.controls.slice(0, CONTROLS_MAX);
  return [
    ["fails", `${recipe.words.join(", ")} (${recipe.failed} of ${recipe.tries})`],
    ...fine.map((one): Line => ["is fine", `${one.words.join(", ")} (${one.fine} of ${one.tries})`]),
    ...needsLines(recipe),
    ...(fine.length === 0 && recipe.failed < recipe.tries ? [["note", TOO_RARE] as const] : []),
    ...(recipe.ingredients.length === 0 && !recipe.isOfJob && !lead.action ? [["note", NOT_FIRST] as const] : []),
    ...alsoIn,
  ];
}

function needsLines({ ingredients, failure, isOfJob, failsOnOneToo }: ReportedRecipe): readonly Line[] {
  // A fault can cause overlap too: a delayed or disconnected request may still be running when its retry arrives.
  const mayOverlap =
    ingredients.includes("overlap") || (ingredients.includes("fault") && failure.trigger !== "store-loss");
  const onOneReplica = failsOnOneToo
    ? "no second replica (it failed on one too; the trace has two)"
    : "no second replica";
  const spare = [
    ...(mayOverlap ? [] : [isOfJob ? "no concurrent requests" : "no concurrency"]),
    ...(ingredients.includes("fault") ? [] : ["no fault"]),
    ...(ingredients.includes("overlap") && !ingredients.includes("second-replica") ? [onOneReplica] : []),
  ];
  return spare.length === 0 ? [] : [["needs", spare.join(" and ")]];
}
