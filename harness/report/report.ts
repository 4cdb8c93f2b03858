/** The format of a finished report, which is published as JSON. Reporters see nothing else and only lay it out. */

import { z } from "zod";
import { comparisonSchema } from "../model/run/base-comparison.ts";
import { defectSchema } from "../model/run/defect.ts";
import { INTERLEAVING_STARTS } from "../model/run/interleaving.ts";
import type { KeyClass } from "../model/run/reconciliation.ts";
import { replaySettingsSchema } from "../model/run/replay-settings.ts";
import { routeListSchema } from "../model/run/route-list.ts";
import { reportedCrash } from "../model/run/service-crash.ts";
import { shardStartSchema } from "../model/run/shard.ts";
import { SKIP_KINDS } from "../model/run/skip-kind.ts";
import { spendingSchema } from "../model/run/spending.ts";
import { LEVELS } from "../model/target/contract.ts";
import { HARM_IDS, SITUATIONS } from "../model/target/harm.ts";
import { selectionSchema } from "../model/target/selection.ts";
import { mergedShards } from "./parts/shard-report.ts";
import { wholeSchema } from "./parts/whole.ts";
import { proofSchema } from "./proof.ts";
import { warningSchema, watchedSchema } from "./remarks/watched.ts";
import { fitSchema } from "./reported-fit.ts";
import { reportedObject } from "./reported-objects.ts";
import { reportedRecipe } from "./reported-recipe.ts";
import { reportedRoute } from "./reported-route.ts";
import { reportedSearch } from "./reported-sequence.ts";
import { summarySchema } from "./summary.ts";
import { violationSchema } from "./violation-schema.ts";

/** The maximum number of listed violations per invariant. The main violation of a cause is always listed. */
export const VIOLATIONS_LISTED_MAX = 10;

const result = z.enum(["pass", "fail", "inconclusive", "skip"]);

/** `failure` is the violation in the displayed trial. It has the id of its cause's main violation. */
const causeRecipe = reportedRecipe.extend({ failure: violationSchema });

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
  /** A refused request took effect. */
  ghost: z.int(),
  refused: z.int(),
  "resolved-unknown": z.int(),
  "unresolved-unknown": z.int(),
  /** This count and the next are absent when 0. */
  "failed-for-good": z.int().optional(),
  undecided: z.int().optional(),
} satisfies Record<KeyClass, z.ZodType>);

/**
 * The final outcome of every key, from comparing client responses, the database, the payment processor, and the key
 * records.
 */
const reconciliation = z.strictObject({
  counts,
  /** The number of keys that were skipped because they were reused after expiry, when a second execution is correct. */
  notCompared: z.int(),
  /** Why nothing was compared, or null. */
  reason: z.string().nullable(),
  /** The keys with an unknown outcome. The list may be truncated. */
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

/** A change that a stored report does not fit needs a new number, and a step in `upgrade/`. */
export const REPORT_FORMAT = 2;

export const reportSchema = z.strictObject({
  format: z.literal(REPORT_FORMAT),
  verdict: result,
  reasons: z.array(z.string()),
  /** The result for each harm, and for the contract's promises. Absent in client tests. */
  summary: summarySchema.optional(),
  /** One entry per route. Absent in load tests and client tests, and if no route was recorded. */
  routes: z.array(reportedRoute).optional(),
  /** The number of `routes` that had trials. Set only if the run recorded a test suite. */
  testedRoutes: z.int().optional(),
  /** The service's writing routes that no test sends. Set only if the run tests all routes of its journeys. */
  routeList: routeListSchema.optional(),
  /** The states of each object on which a journey acts. Absent if the run searched for none. */
  objects: z.array(reportedObject).optional(),
  /** How the run ended. `cut` means that the history is truncated. Absent for clients. */
  ending: z.enum(["done", "interrupted", "target-lost", "failed", "cut"]).optional(),
  target: z.string(),
  contract: z.string(),
  seed: z.number(),
  version: z.string(),
  startedAt: z.string(),
  durationMs: z.number(),
  attempts: z.int(),
  /** The sources of effects that the run could read. */
  books: z.strictObject({
    effects: z.boolean(),
    records: z.boolean(),
    /** The run read the records of Idemproof's mock processor. */
    downstream: z.boolean(),
    /** True if the run had a `totals` query. */
    totals: z.boolean().optional(),
  }),
  /** The tables and dependencies that the run watched for effects. Absent in client tests, and if they were not recorded. */
  watched: watchedSchema.optional(),
  /** The results of the self-check. Absent if the run failed, and for clients. */
  proof: proofSchema.optional(),
  /** Warnings and open questions. They do not change the verdict until the target file answers them. */
  weakEvidence: z.array(warningSchema).optional(),
  /** The exits of the service that the run did not cause. They do not change the verdict. */
  crashes: z.array(reportedCrash).optional(),
  /** Lines of the history that could not be used, and remarks of scenarios. */
  notes: z.array(z.string()),
  excused: z
    .array(z.object({ explanation: z.string(), errors: z.number() }))
    .optional()
    .describe("How many server errors and timeouts each explanation excused. Left out if there were none"),
  command: z.string(),
  /** The options that chose the run's routes and scenarios. `command` lacks them. */
  narrowedBy: z.string().optional(),
  /** Set if `explore` made the report. `command` then repeats only single scenarios. */
  explores: z.literal(true).optional(),
  /** The settings that `again` needs to repeat the run. Null if the history lacks them. */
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
      /** The category of `reasons[0]`, if the scenario or its main check was skipped. */
      skipKind: z.enum(SKIP_KINDS).optional(),
      attempts: z.int(),
      failed: z.array(z.string()),
      /** Left out for a scenario that did not run to its end. */
      durationMs: z.number().optional(),
      /**
       * The reason for each repeat of the scenario. `run-again` reruns it with new keys, and `retry-keys` retries only
       * its unfinished keys. Absent if it ran once.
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
  /** The violations grouped by cause, sorted by harm and then by trigger. May be absent if there are none. */
  causes: z
    .array(
      z.strictObject({
        harm: z.enum(HARM_IDS).optional(),
        /** The id of the advised repair. Absent if the history supports none. */
        repair: z.string().optional(),
        /** The id of the violation that best shows this cause. */
        violation: z.string(),
        /** The ids of the other violations with this cause. */
        consequences: z.array(z.string()),
        /** Every scenario that shows this cause. Absent if that was not recorded. */
        scenarios: z.array(z.string()).optional(),
        /** The operations of the target file that show this cause. Absent if there is only one. */
        operations: z.array(z.string()).optional(),
        /** The minimal steps that reproduce the failure. */
        recipe: causeRecipe.optional(),
        /** Why the failure could not be minimised. Absent if that was not tried. */
        notMinimised: z.string().optional(),
      }),
    )
    .optional(),
  code: z
    .array(z.strictObject({ file: z.string(), line: z.int(), first: z.int(), lines: z.array(z.string()).readonly() }))
    .optional()
    .describe("The text around each line that a failure or a question points to. `first` is the number of `lines[0]`"),
  /** For each pair of requests: how many interleavings of their statements were run. */
  orders: z
    .array(
      z.strictObject({
        scenario: z.string(),
        endpoint: z.string(),
        start: z.enum(INTERLEAVING_STARTS),
        played: z.int(),
        /** The number of interleavings that were found but not run. */
        left: z.int(),
        /** All interleavings with at most this many context switches ran. Null if all interleavings ran. */
        switches: z.int().nullable(),
        /** Why no interleaving could run, or why some of them are weaker evidence. */
        reason: z.string().optional(),
        /** What the interleavings do not cover. */
        gaps: z.array(z.string()).optional(),
      }),
    )
    .optional(),
  /** Which published contract fits the service best. Set only for `run --url` without `--contract`. */
  fit: fitSchema.optional(),
  /** The requests sent and the objects created. Set only for a service that Idemproof did not start. */
  spent: spendingSchema.optional(),
  /** Only for `fuzz`: how much it searched. */
  fuzz: reportedSearch.optional(),
  /** The routes that `--since` has selected. If it selects none, the verdict is `skip`, and the exit code is 0. */
  since: selectionSchema.optional(),
  /**
   * Only if `--against` has started the merge base: the findings that the base has too. `known` then has the verdict
   * without them.
   */
  against: comparisonSchema.optional(),
  /** Only for an unfinished run of journeys: the command that continues it. */
  resume: z.string().optional(),
  /** Only with `--shard`: the report covers this part of a run. */
  shard: shardStartSchema.optional(),
  /** The shards that this report combines. Set only by `merge`. */
  shards: mergedShards.optional(),
  /**
   * The combined result of a target file with several parts. Set only in the first part's report, whose other fields
   * cover that part alone.
   */
  whole: wholeSchema.optional(),
  /** The comparison with earlier reports (`--known`). */
  known: z
    .strictObject({
      /** The verdict without the known failures. It decides the exit code. */
      result,
      new: z.array(defectSchema),
      /** The known failures that this run did not find, although it ran their scenario. */
      fixed: z.array(
        defectSchema.extend({
          finding: z.string().optional().describe("The id under which it was saved"),
          isPartial: z
            .literal(true)
            .optional()
            .describe("Other entries of that finding still fail, or were not tested"),
        }),
      ),
      /** What the earlier reports tested and this run did not. With `trial`: a known failure that it could not confirm. */
      untested: z
        .array(
          z.strictObject({
            route: z.string(),
            cells: z.array(z.string()),
            trial: z.string().optional(),
            reason: z.string(),
          }),
        )
        .optional(),
      /** The tables of known failures that a route now writes under another name. */
      renamed: z.array(z.strictObject({ route: z.string(), from: z.string(), to: z.string() })).optional(),
      /**
       * True if a journey's failure matches only a known entry without `trials`. Such an entry can also hide other
       * defects.
       */
      isCoarse: z.literal(true).optional(),
    })
    .optional(),
  /** A documented limit was seen, and `--fail-on-limits` makes the run fail. `verdict` does not show that. */
  failsOnLimits: z.literal(true).optional(),
  /** Harms that occurred, but that the service's publisher documents as known limitations. */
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
      /** The category of `reasons[0]`, if the invariant was skipped. */
      skipKind: z.enum(SKIP_KINDS).optional(),
      violationCount: z.int(),
      violations: z.array(violationSchema),
    }),
  ),
});

export type Report = z.output<typeof reportSchema>;
export type ReportedViolation = z.output<typeof violationSchema>;
