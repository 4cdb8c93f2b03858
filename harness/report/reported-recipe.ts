/** The minimal steps that reproduce a cause, as a report stores them. */
import { z } from "zod";
import { INGREDIENTS } from "../model/run/recipe.ts";

export const reportedRecipe = z.strictObject({
  /** The steps as text, such as "send A", "send B with another key", "send A again". */
  words: z.array(z.string()),
  failed: z.int(),
  tries: z.int(),
  /** Control experiments: the recipe without one of its conditions. Only those that passed every trial are listed. */
  controls: z.array(
    z.strictObject({ without: z.enum(INGREDIENTS), words: z.array(z.string()), fine: z.int(), tries: z.int() }),
  ),
  ingredients: z.array(z.enum(INGREDIENTS)),
  /** True if the harm is in a background job, where workers may run concurrently. */
  isOfJob: z.boolean().optional(),
  /** The trace shows two replicas, but a control experiment also failed with one. */
  failsOnOneToo: z.boolean().optional(),
  /** Maps each operation of the displayed trial to its letter in `words`. */
  labels: z.record(z.string(), z.string()),
  /** The steps that `again --keep` runs. Their format may change between releases. */
  steps: z.array(z.unknown()),
  isFaulty: z.boolean(),
});
