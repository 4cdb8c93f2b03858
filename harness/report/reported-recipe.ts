/** The recipe of a cause in a report. */
import { z } from "zod";
import { INGREDIENTS } from "../model/run/recipe.ts";

export const reportedRecipe = z.strictObject({
  /** Such as "send A", "send B with another key", "send A again". */
  words: z.array(z.string()),
  failed: z.int(),
  tries: z.int(),
  /** The recipe without one ingredient. Only those that passed every trial are listed. */
  controls: z.array(
    z.strictObject({ without: z.enum(INGREDIENTS), words: z.array(z.string()), fine: z.int(), tries: z.int() }),
  ),
  ingredients: z.array(z.enum(INGREDIENTS)),
  /** The harm is in the work after the response, where workers may overlap. */
  isOfJob: z.boolean().optional(),
  /** Its trace has two replicas, but a control failed on one. */
  failsOnOneToo: z.boolean().optional(),
  /** The letter in `words` of each operation of the trial that is shown. */
  labels: z.record(z.string(), z.string()),
  /** What `again --keep` runs. Their form may change between releases. */
  steps: z.array(z.unknown()),
  isFaulty: z.boolean(),
});
