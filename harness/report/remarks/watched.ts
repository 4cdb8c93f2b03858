/** What a run watched for effects, and where its evidence was too weak for a verdict. */

import { z } from "zod";
import { isPattern } from "../../model/run/writes.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import { GROUP_LISTS } from "../../model/target/related.ts";
import { reportedSource, reportedTrace } from "../reported-trace.ts";

const kind = z.enum([...GROUP_LISTS, "once", "scheduled", "journey"]);

export const watchedSchema = z.strictObject({
  /** The tables whose change stream was judged. Empty if no operation has an effect in any of them. */
  tables: z.array(z.string()),
  /** The dependencies whose calls were recorded. */
  dependencies: z.array(z.string()),
  /** Which of `effects` and `totals` the target file has. */
  queries: z.array(z.string()),
  rules: z.array(z.string()).optional().describe("The names of the `rules` of the target file, if it has any"),
  /** What was not watched, and why, in sentences. */
  omitted: z.array(z.string()),
  missesWrites: z.boolean().optional().describe("The service has a store or a file whose writes were not watched"),
  missedTrials: z.array(z.string()).optional().describe("The trials of journeys whose hold or fault was not reached"),
  /** True if the service receives webhooks or queue messages. Absent if it serves client requests. */
  isReceiver: z.literal(true).optional(),
  unrelated: z
    .array(z.string())
    .optional()
    .describe("The deliveries that are in no group of `related`, if there are several"),
  groups: z
    .array(z.strictObject({ name: z.string(), trials: z.number(), hasRead: z.boolean(), kind: kind.optional() }))
    .optional()
    .describe("Only for the run of `related`: its groups, each with the number of its objects"),
  checksContract: z
    .literal(true)
    .optional()
    .describe("Only for journeys: their keyed routes got the checks of `contract`"),
  groupKinds: z.array(kind).optional().describe("Only for the run of `related`: the kinds of all groups of the file"),
  leads: z
    .array(z.strictObject({ harm: z.string(), topic: z.string(), fix: z.string() }))
    .optional()
    .describe("What the run saw that may be a harm, each with the line of the target file that makes it a failure"),
  /** The scenarios that tested only the first of several operations. Absent if there are none. */
  firstOperationOnly: z
    .strictObject({
      operation: z.string(),
      scenarios: z.array(z.string()),
      apart: z.array(z.string()).optional().describe("The operations that write their keys with other statements"),
    })
    .optional(),
  /** What one fault-free operation writes, and how each write is judged. */
  footprints: z
    .array(z.strictObject({ operation: z.string(), name: z.string(), role: z.string(), seen: z.string() }))
    .optional(),
});

/** The expected writes to SQL tables, excluding Redis keys and files. */
export function sqlWritesIn(watched: z.output<typeof watchedSchema> | undefined) {
  return (watched?.footprints ?? []).filter(({ name }) => !isPattern(name));
}

const askedRepeat = z.strictObject({
  effect: z.string().describe("What the repeat does"),
  source: reportedSource.optional(),
  likely: z
    .strictObject({
      sign: z.string(),
      repair: z.strictObject({ title: z.string(), text: z.string() }),
      trace: reportedTrace.optional(),
    })
    .optional()
    .describe("Only for a likely defect: the first request marks a row, and the repeat ignores that mark"),
});

export const incompleteRepair = z.strictObject({
  improved: z.string(),
  remains: z.array(z.string()).describe("What still goes wrong, the worst first"),
  repair: z.strictObject({ title: z.string(), text: z.string() }).describe("How to finish"),
  source: reportedSource.optional(),
});

const singleWarningSchema = z.strictObject({
  /** The table or column in question. Left out for other warnings. */
  name: z.string().optional(),
  isAboutProvider: z.literal(true).optional().describe("It asks what a provider responds, or whether it honours keys"),
  changedRoute: z.string().optional().describe("It asks about this route, which differs from the snapshot"),
  column: z.string().optional().describe("For a question about a route: the column that its repeat changes again"),
  repeat: askedRepeat.optional().describe("Only if the question is whether a repeat may run again"),
  incomplete: incompleteRepair
    .extend({ trace: reportedTrace.optional() })
    .optional()
    .describe("Only with `--against`, if the question is about a repair that leaves a surplus"),
  /** The harms that stay undecided until the target file answers this question, if any. */
  harms: z.array(z.enum(HARM_IDS)).readonly().optional(),
  message: z.string(),
  /** Alternative target file lines that resolve the warning. `when` says when a line fits, such as "if it is a log". */
  choices: z.array(z.strictObject({ when: z.string(), line: z.string() })),
});

export const warningSchema = singleWarningSchema.extend({
  joins: z
    .array(singleWarningSchema)
    .optional()
    .describe("If this question stands for several: each of them. `name` is that of the first"),
});
