/** Evaluates the trials of a minimised failure (a recipe). */
import { type Control, type Ingredient, ingredientsOf, type Recipe } from "../../../model/run/recipe.ts";

/** A control experiment proves nothing if it could pass by chance with a higher probability than this. */
const LUCK_MAX = 0.1;

/** The control experiments that never failed, with enough tries to rule out chance. */
export function provingControls({ controls, failed, tries }: Recipe): readonly Control[] {
  return controls.filter((one) => one.failed === 0 && (1 - failed / tries) ** one.tries < LUCK_MAX);
}

/** The conditions that the failure needs. Omits the second replica if the recipe keeps it only for a clearer trace. */
export function neededIngredients({ steps, controls }: Recipe): readonly Ingredient[] {
  const failsOnOne = controls.some(({ without, failed }) => without === "second-replica" && failed > 0);
  return ingredientsOf(steps).filter((one) => one !== "second-replica" || !failsOnOne);
}

/** The conditions that a minimised failure must have or lack for a repair to apply. */
export interface RecipeNeeds {
  readonly with?: readonly Ingredient[];
  readonly without?: readonly Ingredient[];
  /** A control experiment must show that the failure disappears without this condition. */
  readonly fineWithout?: Ingredient;
}

export function fits(recipe: Recipe, needs: RecipeNeeds = {}): boolean {
  const has = (one: Ingredient): boolean => neededIngredients(recipe).includes(one);
  return (
    (needs.with ?? []).every(has) &&
    !(needs.without ?? []).some(has) &&
    (needs.fineWithout === undefined || isFineWithout(recipe, needs.fineWithout))
  );
}

export function isFineWithout(recipe: Recipe | null, ingredient: Ingredient): boolean {
  return recipe !== null && provingControls(recipe).some(({ without }) => without === ingredient);
}
