/** The format of `summary.json`: all that a program needs to repair a service. A field that is added must be optional. */

import { z } from "zod";
import { comparisonSchema } from "../model/run/base-comparison.ts";
import { routeListSchema } from "../model/run/route-list.ts";
import { reportedCrash } from "../model/run/service-crash.ts";
import { HARM_IDS } from "../model/target/harm.ts";
import { selectionSchema } from "../model/target/selection.ts";
import { incompleteRepair } from "./remarks/watched.ts";
import { stepAtFault } from "./reported-route.ts";
import { reportedSource } from "./reported-trace.ts";

const number = z.int().optional().describe("From 1: new failures, and then questions. `idemproof accept` takes it");

const reportedFinding = z.object({
  number,
  id: z.string().describe("The same in each run that blames the same statements"),
  state: z.enum(["new", "known", "fixed"]).describe("`known`: the user has accepted it, or the merge base has it too"),
  headline: z.string(),
  routes: z.array(z.string()).describe("The routes or operations that take part"),
  harm: z.enum(HARM_IDS).optional().describe("Absent for a broken promise, and for a fixed entry of known.json"),
  trial: z.string().optional().describe("What Idemproof did to show it"),
  actual: z.string().optional(),
  expected: z.string().optional(),
  details: z.array(z.string()).optional(),
  code: reportedSource.optional(),
  statements: z.array(stepAtFault).describe("The statements and calls at fault. Empty if the trace singles none out"),
  repair: z
    .object({ id: z.string().optional(), title: z.string(), steps: z.array(z.string()), evidence: z.array(z.string()) })
    .optional()
    .describe("Absent if the trace supports none"),
  steps: z.array(z.string()).optional().describe("Without a repair or its statements: the main steps of the trace"),
  rerun: z.string().optional().describe("The command that tests it again"),
  script: z
    .object({
      file: z.string().optional().describe("Its path, relative to this summary"),
      variables: z.array(z.string()).optional().describe("The environment variables that it needs"),
      urls: z.int().optional().describe("How many URLs of replicas it needs as arguments"),
      flags: z.array(z.string()).optional().describe("The flags with which it sends what the run sent"),
      whyNot: z.string().optional().describe("Why the finding has no script. The other fields are then absent"),
    })
    .optional()
    .describe("Reproduces the finding without Idemproof: exits with 1 before the repair, and with 0 after it"),
  recheck: z
    .object({
      result: z.enum(["fixed", "still-fails", "fails-otherwise", "unrelated", "cannot-tell"]),
      details: z.array(z.string()),
    })
    .optional()
    .describe("Only from `again`. `unrelated`: no earlier run had found it"),
});

export const runSummarySchema = z.object({
  format: z.literal(1),
  passed: z.boolean().describe("Whether the gate passed. Of a run in shards, only `merge` decides that"),
  result: z.enum(["pass", "fail", "inconclusive", "error"]),
  findings: z.array(reportedFinding).describe("A run lists new ones first, and the worst first among them"),
  questions: z.array(
    z.object({
      number,
      text: z.string(),
      answers: z
        .array(z.object({ when: z.string(), line: z.string() }))
        .describe("Add the `line` that fits to the target file"),
      repeats: z
        .array(z.object({ route: z.string(), effect: z.string(), code: reportedSource.optional() }))
        .optional()
        .describe("If the question is whether repeats may run again: what each of them does"),
      likelyDefect: z
        .object({
          sign: z.string(),
          repair: z.object({ title: z.string(), text: z.string() }),
          steps: z.array(z.string()).optional().describe("The main steps of the trace"),
        })
        .optional()
        .describe("Such questions come first"),
      incomplete: incompleteRepair
        .extend({ steps: z.array(z.string()).optional().describe("The main steps of the trace") })
        .optional()
        .describe("Only with `--against`: the route's repair leaves a surplus"),
      accept: z.string().optional().describe("The command that accepts these repeats, or what the repair leaves"),
    }),
  ),
  reasons: z.array(z.string()).describe("What else keeps the gate from passing"),
  crashes: z
    .array(reportedCrash)
    .optional()
    .describe("Exits of the service that the run did not cause. They fail nothing"),
  notCovered: z
    .array(z.string())
    .optional()
    .describe("The columns with a dash or a `?`, and `some routes` if a route got no request. A defect may hide there"),
  notTested: z
    .array(z.string())
    .optional()
    .describe("What the run has not watched or has checked only in part, and the reason for each dash"),
  untestedJobs: z
    .array(
      z.object({
        route: z.string().describe("The name of the job"),
        reason: z.string().describe("Why, and what to change"),
      }),
    )
    .optional()
    .describe("The timed jobs that got no trials"),
  routeList: routeListSchema.optional().describe("Only for journeys: the writing routes that no test sends"),
  since: selectionSchema
    .optional()
    .describe(
      "Only with `--since`: the selected routes with their reasons, the unchanged ones, and new writes that never ran",
    ),
  against: comparisonSchema.optional().describe("Only if `--against` has started the merge base: what it has too"),
  resume: z.string().optional().describe("The command that continues an unfinished run"),
  error: z.object({ exitCode: z.int(), message: z.string() }).optional().describe("What ended the command"),
});

export type RunSummary = z.output<typeof runSummarySchema>;
export type ReportedFinding = z.output<typeof reportedFinding>;
