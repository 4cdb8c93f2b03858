/** The format of one violation in a report. */

import { z } from "zod";
import { INTERLEAVING_STARTS } from "../model/run/interleaving.ts";
import { VIOLATION_KINDS } from "../model/run/violation-kind.ts";
import { HARM_IDS } from "../model/target/harm.ts";
import { TRIGGERS } from "./failures/trigger.ts";
import { reportedAction } from "./reported-action.ts";
import { failedRoute } from "./reported-route.ts";
import { reportedScript } from "./reported-script.ts";
import { reportedSequence } from "./reported-sequence.ts";
import { reportedSource, reportedTrace } from "./reported-trace.ts";

const witness = z.strictObject({
  id: z.string(),
  /** Such as `POST /orders by alice on replica 0`. */
  request: z.string(),
  /** Microseconds since the run began. */
  invokedAt: z.number(),
  completedAt: z.number().nullable(),
  outcome: z.string(),
  /** Empty if the request came from a client under test. */
  curl: z.string(),
});

/** The interleaving that shows a violation. */
const order = z.strictObject({
  endpoint: z.string(),
  start: z.enum(INTERLEAVING_STARTS),
  /** The position among the interleavings with this endpoint and start, counted from 1. */
  number: z.int(),
  /** The total number of such interleavings. Absent if not all were run. */
  of: z.int().optional(),
  /** How often the scheduler preempted a request that could have continued. */
  switches: z.int(),
  /** The scheduler's choices that produce this interleaving. `again` repeats them. */
  sides: z.array(z.union([z.literal(0), z.literal(1)])),
  /**
   * The full schedule, including statements that were sent in parallel. `again` uses it instead of `sides` if present.
   */
  moves: z.array(z.string()).optional(),
  steps: z.array(
    z.strictObject({
      /** The request that sent the statement: 0 for the first, 1 for the second. */
      request: z.int(),
      replica: z.int(),
      /** The statement without its values. */
      text: z.string(),
      result: z.string(),
      /** Set if the statement waited for a lock that the other request held. */
      hasWaited: z.literal(true).optional(),
    }),
  ),
  /** The number of statements omitted from `steps`. */
  moreSteps: z.int().optional(),
  /** How often this interleaving was run again, and how often it failed again. */
  again: z.strictObject({ times: z.int(), failed: z.int() }).optional(),
});

export const violationSchema = z.strictObject({
  /**
   * Unique in the report, and accepted by `idemproof again`. For example, `at-most-one-effect.2` is that invariant's
   * second violation.
   */
  id: z.string(),
  invariant: z.string(),
  /** What was found. Absent for a client, and if it was not recorded. */
  kind: z.enum(VIOLATION_KINDS).optional(),
  /** For a wrong count: the actual (`found`) and expected (`due`) number of `noun`. */
  count: z.strictObject({ noun: z.string(), found: z.int(), due: z.int() }).optional(),
  /**
   * For a wrong total or state: what was measured, and in which table or column. A total also has its actual (`found`)
   * and expected (`due`) value.
   */
  measure: z
    .strictObject({
      what: z.string(),
      site: z.string().optional(),
      found: z.string().optional(),
      due: z.string().optional(),
    })
    .optional(),
  /** The header's name, if the violation is about a header. */
  header: z.string().optional(),
  /** For a user-defined rule: its name, and the other scenarios that may have written the violating rows. */
  rule: z.strictObject({ name: z.string(), otherScenarios: z.array(z.string()).optional() }).optional(),
  /** For `once`, `scheduled`, and `race` actions: the kind of action and the symptom of the failed trial. */
  action: reportedAction.optional(),
  /** The failed route, if a journey found the violation. */
  route: failedRoute.optional(),
  /** For a group: the command that ran extra trials, beyond those of the normal scenario. */
  searchedBy: z.enum(["fuzz", "explore"]).optional(),
  /** For a timing violation: how long the client waited, or how long the lock was held. */
  durationMs: z.number().optional(),
  message: z.string(),
  scenario: z.string(),
  /** The name of the operation in the target file. Absent for a client, and if it was not recorded. */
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
  /** The harm to the client. Absent if a promise was broken without harm. */
  harm: z.enum(HARM_IDS).optional(),
  /** The line of the target file that permits this behaviour. */
  permit: z.string().optional(),
  /** The dependency route that the violation is about. */
  call: z.strictObject({ dependency: z.string(), route: z.string() }).optional(),
  /** For a client test: the suggested change to the client program. */
  repair: z.string().optional(),
  /** For the main violation of a cause: its trigger, and descriptions of the injected faults. */
  trigger: z.enum(TRIGGERS).optional(),
  faults: z.array(z.string()).optional(),
  /**
   * Set if the failure did not recur when its requests ran alone: how many requests with other idempotency keys were in
   * flight during the original failure.
   */
  otherRequests: z.int().optional(),
  /** The suggested repair, with the recorded facts that support it. Absent if the history supports no repair. */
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
  /** A small set of attempts that proves the violation. */
  witnesses: z.array(witness),
  /** What happened, step by step. Only the violation that is displayed for a cause has a trace. */
  trace: reportedTrace.optional(),
  /** The interleaving that shows the violation, if there is one. */
  order: order.optional(),
  /** For `fuzz`: the generated sequence that shows the violation. */
  sequence: reportedSequence.optional(),
  /** The command that runs this scenario again. */
  repeat: z.string(),
  /** The command that runs the scenario several times and counts its failures. Empty without replay settings. */
  replay: z.string(),
});
