/** What `run --against` tells the author of a pull request about their change. No verdict depends on it. */
import { z } from "zod";

const texts = z.array(z.string());
const sourceLine = z.strictObject({ file: z.string(), line: z.int() });

export const changeFactsSchema = z.strictObject({
  changedLines: z.array(sourceLine).optional().describe("The lines in the traces of failures that the branch changes"),
  differences: z
    .array(
      z.strictObject({
        request: z.string().describe("A recorded request, as in `operations` of a route"),
        lost: texts.describe("What the base does for it, and the branch does not"),
        added: texts.describe("What only the branch does for it"),
        failedOnBase: texts.describe("The trials of its route that the base fails too"),
      }),
    )
    .optional()
    .describe("How the statements and calls of a failing request differ from those of the base"),
  fixed: z
    .array(z.strictObject({ id: z.string(), route: z.string(), headline: z.string() }))
    .optional()
    .describe("The problems that the base has shown, in trials that the branch passes"),
  writes: z
    .array(sourceLine.extend({ route: z.string(), place: z.string() }))
    .optional()
    .describe("Where each route with a finding writes its tables and makes its calls"),
});

export type ChangeFacts = z.output<typeof changeFactsSchema>;

export const CHANGE_FACTS = changeFactsSchema.keyof().options;
