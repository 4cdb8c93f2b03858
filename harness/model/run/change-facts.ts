/** What `run --against` tells the author of a pull request about their change. No verdict depends on it. */
import { z } from "zod";

const texts = z.array(z.string());
const sourceLine = z.strictObject({ file: z.string(), line: z.int() });

export const changeFactsSchema = z.strictObject({
  changedLines: z.array(sourceLine).optional().describe("The lines in the traces of failures that the branch changes"),
  differences: z
    .array(
      z.strictObject({
        route: z.string(),
        request: z.string().describe("Its request in the test"),
        lost: texts.describe("What the base does for it, and the branch does otherwise or not at all"),
        added: texts.describe("What only the branch does for it"),
        failedOnBase: texts.describe("The trials of the route that fail on the base too"),
      }),
    )
    .optional()
    .describe("How the statements and calls of the routes in failures differ from those of the base"),
  fixed: z
    .array(z.strictObject({ id: z.string(), route: z.string(), headline: z.string() }))
    .optional()
    .describe("The problems that the base has shown, in trials that the branch passes"),
  places: z
    .array(sourceLine.extend({ name: z.string() }))
    .optional()
    .describe("The code of each question by its name, and of each wrong table or call by its route and its name"),
});

export type ChangeFacts = z.output<typeof changeFactsSchema>;

export const CHANGE_FACTS = changeFactsSchema.keyof().options;

/** The name in `places` of a table that a route writes, or of a call that it makes. */
export function placeName(route: string, place: string): string {
  return `${route}: ${place}`;
}
