/** What the trials of a recipe prove. */
import { type Control, type Ingredient, ingredientsOf, type Recipe } from "../../model/run/recipe.ts";

/** A control that a rare failure would have passed by luck more often than this proves nothing. */
const LUCK_MAX = 0.1;

/** The controls in which the failure did not occur, although it would have occurred in so many trials of the recipe. */
export function provingControls({ controls, failed, tries }: Recipe): readonly Control[] {
  return controls.filter((one) => one.failed === 0 && (1 - failed / tries) ** one.tries < LUCK_MAX);
}

/** A race keeps its second replica for a clearer trace, even if it fails on one replica too. */
export function neededIngredients({ steps, controls }: Recipe): readonly Ingredient[] {
  const failsOnOne = controls.some(({ without, failed }) => without === "second-replica" && failed > 0);
  return ingredientsOf(steps).filter((one) => one !== "second-replica" || !failsOnOne);
}

/** What a repair demands of the recipe of a failure. */
export interface RecipeNeeds {
  readonly with?: readonly Ingredient[];
  readonly without?: readonly Ingredient[];
  /** A control has shown that the failure goes away without it. */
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
