/** The format of one violation in a report. A field that is added here must be optional. */

import { z } from "zod";
import { INTERLEAVING_STARTS } from "../model/run/interleaving.ts";
import { VIOLATION_KINDS } from "../model/run/violation-kind.ts";
import { HARM_IDS } from "../model/target/harm.ts";
import { reportedAction } from "./failures/keyless.ts";
import { TRIGGERS } from "./failures/trigger.ts";
import { reportedSequence } from "./fuzz/sequence-report.ts";
import { failedRoute } from "./reported-route.ts";
import { reportedScript } from "./reported-script.ts";
import { reportedSource, reportedTrace } from "./reported-trace.ts";

const witness = z.strictObject({
  id: z.string(),
  /** Such as `POST /orders by alice on replica 0`. */
  request: z.string(),
  /** Microseconds since the run began. */
  invokedAt: z.number(),
  completedAt: z.number().nullable(),
  outcome: z.string(),
  /** Empty for the request of a client. */
  curl: z.string(),
});

/** The interleaving that shows a violation. */
const order = z.strictObject({
  endpoint: z.string(),
  start: z.enum(INTERLEAVING_STARTS),
  /** From 1, among the interleavings with this endpoint and this start. */
  number: z.int(),
  /** How many there are. Left out if not all were run. */
  of: z.int().optional(),
  /** How often the scheduler left a request that could have continued. */
  switches: z.int(),
  /** The choices that make this interleaving. `replay` repeats them. */
  sides: z.array(z.union([z.literal(0), z.literal(1)])),
  /** Every step, with the statements that were sent in parallel. `replay` prefers it to `sides`. */
  moves: z.array(z.string()).optional(),
  steps: z.array(
    z.strictObject({
      /** 0: of the first request. 1: of the second one. */
      request: z.int(),
      replica: z.int(),
      /** The statement without its values. */
      text: z.string(),
      result: z.string(),
      /** It waited for a lock of the other request. */
      hasWaited: z.literal(true).optional(),
    }),
  ),
  /** Statements that are left out of `steps`. */
  moreSteps: z.int().optional(),
  /** How often this interleaving was run again, and how often it failed again. */
  again: z.strictObject({ times: z.int(), failed: z.int() }).optional(),
});

export const violationSchema = z.strictObject({
  /** Unique in the report. `idemproof replay` takes it. at-most-one-effect.2 is the second violation in the list. */
  id: z.string(),
  invariant: z.string(),
  /** What was found. Left out by older releases. */
  kind: z.enum(VIOLATION_KINDS).optional(),
  /** For a kind that counts: how many there are of `noun`, and how many are right. */
  count: z.strictObject({ noun: z.string(), found: z.int(), due: z.int() }).optional(),
  /** For a total or a state: what was measured, and its table or column. A total also has its values. */
  measure: z
    .strictObject({
      what: z.string(),
      site: z.string().optional(),
      found: z.string().optional(),
      due: z.string().optional(),
    })
    .optional(),
  /** For a kind about a header: its name. */
  header: z.string().optional(),
  /** For a rule of the target file: its name, and the other scenarios that may have made its rows. */
  rule: z.strictObject({ name: z.string(), otherScenarios: z.array(z.string()).optional() }).optional(),
  /** Only for `once`, `scheduled`, and `race`: which of them, and what the failed trial shows. */
  action: reportedAction.optional(),
  /** Only for a journey. */
  route: failedRoute.optional(),
  /** Only for a group: this command ran trials that its scenario alone does not. */
  searchedBy: z.enum(["fuzz", "explore"]).optional(),
  /** For a kind about time: how long the client waited, or how long the lock was held. */
  durationMs: z.number().optional(),
  message: z.string(),
  scenario: z.string(),
  /** The name of the operation in the target file. Left out by older releases. */
  operation: z.string().optional(),
  isOfJourney: z
    .literal(true)
    .optional()
    .describe("A keyed route of a journey breaks its contract. `operation` is that route"),
  differs: z
    .string()
    .optional()
    .describe("With `isOfJourney`: what was sent and what came back, in words that every run repeats"),
  requirement: z.string(),
  expected: z.string(),
  actual: z.string(),
  key: z.string().nullable(),
  /** What the client suffers. Left out for a promise that was broken without harm. */
  harm: z.enum(HARM_IDS).optional(),
  /** The line of the target file that permits this behaviour. */
  permit: z.string().optional(),
  /** The route of a dependency that it is about. */
  call: z.strictObject({ dependency: z.string(), route: z.string() }).optional(),
  /** For a client: what to change in the program. */
  repair: z.string().optional(),
  /** For the violation that leads a cause: what triggered it, and the injected faults in words. */
  trigger: z.enum(TRIGGERS).optional(),
  faults: z.array(z.string()).optional(),
  /** The repair of its cause, with the facts in the history that support it. Left out if the history proves none. */
  advice: z
    .strictObject({
      id: z.string(),
      title: z.string(),
      code: z.string(),
      text: z.string(),
      steps: z.array(z.string()).optional().describe("`text` as a list, if the repair has several steps"),
      facts: z.array(z.string()),
      source: reportedSource.optional(),
    })
    .optional(),
  /** Ids of the attempts that the invariant names. */
  attempts: z.array(z.string()),
  script: reportedScript.optional().describe("For the violation that leads a cause: how to see it without Idemproof"),
  /** The few attempts that prove it. */
  witnesses: z.array(witness),
  /** What happened, step by step. Only for the violation that shows a cause. */
  trace: reportedTrace.optional(),
  /** Left out if no interleaving shows it. */
  order: order.optional(),
  /** Only for `fuzz`: the generated sequence that shows it. */
  sequence: reportedSequence.optional(),
  /** The command that runs this scenario again. */
  repeat: z.string(),
  /** The command that runs it several times and counts how often it fails again. Empty without replay settings. */
  replay: z.string(),
});
