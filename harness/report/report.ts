/** The format of a finished report, which is published as JSON. Reporters see nothing else and only lay it out. */

import { z } from "zod";
import type { KeyClass } from "../judge/reconciliation.ts";
import { INTERLEAVING_STARTS } from "../model/run/interleaving.ts";
import { replaySettingsSchema } from "../model/run/replay-settings.ts";
import { shardStartSchema } from "../model/run/shard.ts";
import { SKIP_KINDS } from "../model/run/skip-kind.ts";
import { VIOLATION_KINDS } from "../model/run/violation-kind.ts";
import { LEVELS } from "../model/target/contract.ts";
import { HARM_IDS, SITUATIONS } from "../model/target/harm.ts";
import { reportedAction } from "./failures/keyless.ts";
import { TRIGGERS } from "./failures/trigger.ts";
import { reportedSearch, reportedSequence } from "./fuzz/sequence-report.ts";
import { mergedShards } from "./parts/shard-report.ts";
import { wholeSchema } from "./parts/whole.ts";
import { proofSchema } from "./proof.ts";
import { warningSchema, watchedSchema } from "./remarks/watched.ts";
import { reportedRecipe } from "./reported-recipe.ts";
import { failedRoute, reportedRoute } from "./reported-route.ts";
import { reportedSource, reportedTrace } from "./reported-trace.ts";
import { summarySchema } from "./summary.ts";

/** Further violations of an invariant are only counted, unless they lead a cause. */
export const VIOLATIONS_LISTED_MAX = 10;

const result = z.enum(["pass", "fail", "inconclusive", "skip"]);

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

const start = z.enum(INTERLEAVING_STARTS);

/** The interleaving that shows a violation. */
const order = z.strictObject({
  endpoint: z.string(),
  start,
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

const violation = z.strictObject({
  /** Unique in the report. `idemproof replay` takes it. at-most-one-effect.2 is the second violation in the list. */
  id: z.string(),
  invariant: z.string(),
  /** What was found. Left out by older releases. */
  kind: z.enum(VIOLATION_KINDS).optional(),
  /** For a kind that counts: how many there are of `noun`, and how many are right. */
  count: z.strictObject({ noun: z.string(), found: z.int(), due: z.int() }).optional(),
  /** For a total or a state: what was measured, and its table or column. */
  measure: z.strictObject({ what: z.string(), site: z.string().optional() }).optional(),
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
      facts: z.array(z.string()),
      source: reportedSource.optional(),
    })
    .optional(),
  /** Ids of the attempts that the invariant names. */
  attempts: z.array(z.string()),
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

/** `failure`: the violation in the trial that is shown. It has the id of the violation that leads its cause. */
const causeRecipe = reportedRecipe.extend({ failure: violation });

export type ReportedRecipe = z.output<typeof causeRecipe>;

const race = z.strictObject({
  bursts: z.int(),
  /** Bursts in which at least two attempts were in flight together. */
  overlapped: z.int(),
  medianReleaseSpreadMicros: z.number(),
  medianArrivalSpreadMicros: z.number().nullable(),
  medianInFlight: z.number(),
  /** A low quantile of the distance between a burst's two closest arrivals. Null when too few bursts overlapped. */
  windowFoundMicros: z.number().nullable(),
});

const counts = z.strictObject({
  "exactly-once": z.int(),
  duplicated: z.int(),
  lost: z.int(),
  ghost: z.int(),
  refused: z.int(),
  "resolved-unknown": z.int(),
  "unresolved-unknown": z.int(),
  /** These two are left out while they are 0. Earlier releases counted a key that failed for good as lost. */
  "failed-for-good": z.int().optional(),
  undecided: z.int().optional(),
} satisfies Record<KeyClass, z.ZodType>);

/** What became of every key. It compares the clients' history, the database, the processor, and the key records. */
const reconciliation = z.strictObject({
  counts,
  /** Keys that were used after their retention, when a second execution is correct. */
  notCompared: z.int(),
  /** Why nothing was compared, or null. */
  reason: z.string().nullable(),
  /** The first keys whose outcome the evidence does not show. */
  unresolved: z.array(
    z.strictObject({
      scenario: z.string(),
      reference: z.string(),
      key: z.string().nullable(),
      /** The last response that a client got. */
      lastAnswer: z.string(),
      effects: z.int(),
      charges: z.int().nullable(),
      record: z.string().nullable(),
    }),
  ),
});

/** A broken promise, without what differs from run to run. */
const defect = z.strictObject({
  invariant: z.string(),
  scenario: z.string(),
  operation: z.string().optional(),
  /** The harm of its cause, or the invariant that shows the cause best. */
  cause: z.string().optional(),
  /** Only for a journey: the table or the call that ends wrong. `operation` is then its route, and `cause` the kind of its trial. */
  place: z.string().optional(),
});

/** Reports of earlier releases must still be read. So a field that is added here must be optional. */
export const reportSchema = z.strictObject({
  format: z.literal(1),
  verdict: result,
  reasons: z.array(z.string()),
  /** The result for each harm, and for the promises. Left out by older releases, and for clients. */
  summary: summarySchema.optional(),
  /** One entry for each route. Left out by older releases, under load, and for clients. */
  routes: z.array(reportedRoute).optional(),
  /** How the run ended. `cut`: its history ends before it does. Left out by older releases, and for clients. */
  ending: z.enum(["done", "interrupted", "target-lost", "failed", "cut"]).optional(),
  target: z.string(),
  contract: z.string(),
  seed: z.number(),
  version: z.string(),
  startedAt: z.string(),
  durationMs: z.number(),
  attempts: z.int(),
  books: z.strictObject({
    effects: z.boolean(),
    records: z.boolean(),
    /** Idemproof's processor keeps its own records. */
    downstream: z.boolean(),
    /** Left out by releases that did not know totals. */
    totals: z.boolean().optional(),
  }),
  /** Left out by older releases, and for clients. */
  watched: watchedSchema.optional(),
  /** Left out if the run failed, by older releases, and for clients. */
  proof: proofSchema.optional(),
  /** Findings that do not change the verdict until the target file settles them. */
  weakEvidence: z.array(warningSchema).optional(),
  /** Lines of the history that could not be used, and remarks of scenarios. */
  notes: z.array(z.string()),
  excused: z
    .array(z.object({ explanation: z.string(), errors: z.number() }))
    .optional()
    .describe("How many server errors and timeouts each explanation excused. Left out if there were none"),
  command: z.string(),
  /** What a replay needs. Null for histories that do not contain it. */
  recipe: replaySettingsSchema.nullable(),
  race: race.nullable(),
  reconciliation,
  scenarios: z.array(
    z.strictObject({
      id: z.string(),
      title: z.string(),
      requirement: z.string(),
      verdict: result,
      reasons: z.array(z.string()),
      /** The kind of the first reason, if the scenario or its main check was skipped. Left out by older releases. */
      skipKind: z.enum(SKIP_KINDS).optional(),
      attempts: z.int(),
      failed: z.array(z.string()),
      /** Left out for a scenario that did not run to its end. */
      durationMs: z.number().optional(),
      /**
       * Why the run took it up again, for each repeat. `run-again`: it ran again with new keys. `retry-keys`: only its open
       * keys were retried. Left out if it ran once.
       */
      repeats: z.array(z.strictObject({ remedy: z.enum(["run-again", "retry-keys"]), reason: z.string() })).optional(),
    }),
  ),
  /** Only for `client` and `stutter`: each start of the program, what it reported or why it was stopped, and its log. */
  starts: z
    .array(
      z.strictObject({
        scenario: z.string(),
        attempts: z.int(),
        outcome: z.enum([
          "succeeded",
          "failed",
          "unknown",
          "error",
          "silent",
          "hung",
          "endless",
          "flooded",
          "interrupted",
        ]),
        log: z.string().nullable(),
      }),
    )
    .optional(),
  /** Violations with one cause, harm first, by trigger. Left out by releases that did not know causes. */
  causes: z
    .array(
      z.strictObject({
        harm: z.enum(HARM_IDS).optional(),
        /** The id of its repair. Left out if the history proves none. */
        repair: z.string().optional(),
        /** The id of the violation that shows it best. */
        violation: z.string(),
        /** Ids of violations that follow from it. */
        consequences: z.array(z.string()),
        /** Every scenario that shows it. Left out by older releases. */
        scenarios: z.array(z.string()).optional(),
        /** The operations of the target file that show it. Left out if it is only one. */
        operations: z.array(z.string()).optional(),
        /** The smallest recipe that still fails. */
        recipe: causeRecipe.optional(),
        /** Why it has no recipe. Left out if it was not tried. */
        notMinimised: z.string().optional(),
      }),
    )
    .optional(),
  /** For each pair of requests: how many interleavings of their statements were run. */
  orders: z
    .array(
      z.strictObject({
        scenario: z.string(),
        endpoint: z.string(),
        start,
        played: z.int(),
        /** Interleavings that are known and were not run. */
        left: z.int(),
        /** Every interleaving with at most this many switches was run. Null: every interleaving. */
        switches: z.int().nullable(),
        /** Why there was no interleaving to run, or why some of them prove less. */
        reason: z.string().optional(),
        /** What the interleavings do not cover. */
        gaps: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  /** Only for `fuzz`: how much it searched. */
  fuzz: reportedSearch.optional(),
  /** Only with `--shard`: the report covers this part of a run. */
  shard: shardStartSchema.optional(),
  /** Only for `merge`. */
  shards: mergedShards.optional(),
  /** Only in the first report of a target file with several parts. The other fields cover the first part alone. */
  whole: wholeSchema.optional(),
  /** The comparison with earlier reports (`--known`). */
  known: z
    .strictObject({
      /** The verdict without what the earlier reports have. It decides the exit code. */
      result,
      new: z.array(defect),
      /** What the earlier reports have, and this run did not see although it ran the scenario. */
      fixed: z.array(defect),
    })
    .optional(),
  /** A documented limit was seen, and `--fail-on-limits` makes the run fail. `verdict` does not show that. */
  failsOnLimits: z.literal(true).optional(),
  /** Harms that happened and that the publisher documents. */
  limits: z
    .array(
      z.strictObject({
        harm: z.enum(HARM_IDS),
        when: z.enum(SITUATIONS),
        says: z.string(),
        source: z.string(),
        count: z.int(),
        scenario: z.string(),
        message: z.string(),
      }),
    )
    .optional(),
  invariants: z.array(
    z.strictObject({
      id: z.string(),
      statement: z.string(),
      level: z.enum(LEVELS),
      verdict: result,
      checked: z.int(),
      reasons: z.array(z.string()),
      /** The kind of the first reason of a skip. Left out by older releases. */
      skipKind: z.enum(SKIP_KINDS).optional(),
      violationCount: z.int(),
      violations: z.array(violation),
    }),
  ),
});

export type Report = z.output<typeof reportSchema>;
export type ReportedViolation = z.output<typeof violation>;
