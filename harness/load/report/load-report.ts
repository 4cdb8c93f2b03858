/** The format of `load.json`. Reporters and `merge` see nothing else of a load. */

import { z } from "zod";
import { shardStartSchema } from "../../model/run/shard.ts";
import { spendingSchema } from "../../model/run/spending.ts";
import { VIOLATION_KINDS } from "../../model/run/violation-kind.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import { proofSchema } from "../../report/proof.ts";
import { warningSchema, watchedSchema } from "../../report/remarks/watched.ts";
import { baselineSchema } from "./load-baseline.ts";
import { machineSchema, PACES } from "./measurement.ts";

const percentiles = z.strictObject({
  p50: z.number(),
  p90: z.number(),
  p99: z.number(),
  "p99.9": z.number(),
  max: z.number(),
});

/** The latencies of one kind of request. */
const latencies = z.strictObject({ requests: z.int(), latencyMicros: percentiles, histogram: z.string() });

const counts = z.strictObject({
  /** The start of this time span, in milliseconds since the load began. */
  atMs: z.number(),
  durationMs: z.number(),
  /** Operations that were started. */
  operations: z.int(),
  /** Operations that were due, and that the generator could not start. */
  notStarted: z.int(),
  /** Operations that got their first success within this span. */
  completed: z.int(),
  /** Includes duplicates and retries. */
  requests: z.int(),
  /** Requests that got 429 or 503, or timed out. */
  shed: z.int(),
  /** Shed requests, other server errors, lost connections, and refusals of valid requests. */
  errors: z.int(),
  /** Operations that were due, per second. */
  offeredRate: z.number(),
  /** `completed` per second. */
  achievedRate: z.number(),
  requestRate: z.number(),
  /**
   * The latency of all requests, including failed ones, measured from their scheduled start. Null if there was no
   * request.
   */
  latencyMicros: percentiles.nullable(),
  /** The latencies in microseconds, as a compressed HdrHistogram (V2) in base64. */
  histogram: z.string(),
  /** The requests that succeeded, with replays. Left out if there was none, or if they were not recorded. */
  successes: latencies.optional(),
  /** The same for all others: shed requests, timeouts, errors, conflicts, and refused mismatches. */
  refusals: latencies.optional(),
  /** The requests by their status, or by `timeout` or `no response`. Absent if there was none, or if not recorded. */
  statuses: z.record(z.string(), z.int()).optional(),
  /** Operations that sent no request because their setup failed. Absent if there were none. */
  failedSetups: z.int().optional(),
});

/** What happened in a span of time. */
const figures = counts.extend({
  /** For a mix: the same figures for each operation. Their `notStarted` is 0. */
  byOperation: z.record(z.string(), counts).optional(),
});

export const STEP_KINDS = [
  /** A fixed rate from `--rate`, or a part of a ramp from `--stages`. */
  "rate",
  /** A rate that the search tries. */
  "search",
  /** A longer run that confirms the highest rate that the search found. */
  "confirm",
  "faults",
  "overload",
  "recovery",
  "warm-up",
  "with-keys",
  "without-keys",
] as const;

/** A part of the load with one purpose. Its requests are those of the operations that started in it. */
const step = figures.extend({
  kind: z.enum(STEP_KINDS),
  /** True if the backlog of unfinished operations did not grow during the step. */
  keepsUp: z.boolean(),
  /** The service kept up, and met the limits for latency and errors. */
  isHeld: z.boolean(),
  /** The first limit that the step missed, such as `p99 < 1s`. Absent if it missed none, or if that was not recorded. */
  missed: z.string().optional(),
  /** How late the generator started operations, at p99. */
  lateMicros: z.number(),
});

/** One interval of the timeline. It counts the requests that ended in it. */
const point = counts.extend({
  /** Violations whose first request was sent in this interval. */
  violations: z.int(),
});

/** A fault, or the overload step of a rate search, with the service's recovery time. */
const disruption = z.strictObject({
  /** The id of a fault, or `overload`. */
  id: z.string(),
  /** A readable description, such as "replica 1 is killed". */
  label: z.string(),
  atMs: z.number(),
  untilMs: z.number(),
  /** `unknown`: the service was unhealthy before, or the load ended too soon. */
  recovery: z.enum(["recovered", "not-recovered", "unknown"]),
  /** From `untilMs` until requests succeed in time again. Null unless it recovered. */
  recoveryMs: z.number().nullable(),
});

/** All violations of one invariant, with the first as the example. */
const violation = z.strictObject({
  invariant: z.string(),
  statement: z.string(),
  /** The kind of the example violation. Absent if it was not recorded. */
  kind: z.enum(VIOLATION_KINDS).optional(),
  harm: z.enum(HARM_IDS).optional(),
  /** The rule of the target file that was broken. `count` is then the number of its rows. */
  rule: z.string().optional(),
  count: z.int(),
  atMs: z.number(),
  beganAtRate: z
    .number()
    .optional()
    .describe("For the sums of a journey: the rate of the search after which they were first wrong"),
  message: z.string(),
  expected: z.string(),
  actual: z.string(),
  key: z.string().nullable(),
  /** All operations that the violations hit. Absent if the message names the routes, or if they were not recorded. */
  operations: z.array(z.string()).optional(),
  attempts: z.array(
    z.strictObject({
      id: z.string(),
      replica: z.int(),
      sentAtMs: z.number(),
      endedAtMs: z.number().nullable(),
      outcome: z.string(),
    }),
  ),
  /**
   * The history with the evidence, relative to this report. Null if only the totals of the whole load show the
   * violation, or if its history was removed.
   */
  history: z.string().nullable(),
  /** The report.html of that history, relative to this report, or null. */
  page: z.string().nullable(),
});

const judged = z.strictObject({
  /** Operations whose requests were all checked. */
  operations: z.int(),
  /** Operations that took effect more than once. */
  duplicated: z.int(),
  /** Duplicates certainly occurred, but `duplicated` is estimated from extra changes that identify no operation. */
  isEstimate: z.literal(true).optional(),
  /** False if no effect was watched, so that only the responses were checked. */
  hasGroundTruth: z.boolean(),
  /** Why some operations could not be judged. Each reason makes the load inconclusive. */
  gaps: z.array(z.string()),
});

/** A change that a stored file does not fit needs a new number, and a step in `upgrade.ts`. */
export const LOAD_FORMAT = 2;

export const loadSchema = z.strictObject({
  format: z.literal(LOAD_FORMAT),
  /** `missed`: no harm, but a threshold was missed or the service did not recover. */
  result: z.enum(["pass", "fail", "inconclusive", "missed"]),
  /** The result in two sentences: the rate, and the harm. */
  headline: z.tuple([z.string(), z.string()]),
  /** The reasons why the result is not `pass`. */
  reasons: z.array(z.string()),
  /** Set if the load generator or a missing shard limited the figures, so they do not show the service's capacity. */
  limitedBy: z.enum(["generator", "missing-shard"]).nullable(),
  /** What was not checked, and other facts that do not change the result. */
  notes: z.array(z.string()),
  /** Notes that do not limit the result. The terminal prints them only with `--verbose`. */
  details: z.array(z.string()).optional(),
  target: z.string(),
  /** The operation's name. For a mix, all names separated by commas. */
  operation: z.string(),
  contract: z.string(),
  version: z.string(),
  command: z.string(),
  seed: z.number(),
  startedAt: z.string(),
  ending: z.enum(["done", "interrupted", "target-lost", "failed"]),
  endingMessage: z.string().nullable(),
  machine: machineSchema,
  load: z.strictObject({
    mode: z.enum(["rate", "stages", "search", "connections"]),
    connections: z.int().nullable(),
    pace: z.enum(PACES),
    timeoutMs: z.number(),
    /** The percentage of operations that get each kind of extra request. */
    mix: z.strictObject({ duplicates: z.number(), retries: z.number(), mismatches: z.number() }),
    /** For a mix: the share of each operation, from 0 to 1. */
    shares: z.record(z.string(), z.number()).optional(),
    /** True if each operation is one user's whole journey. `shares` and `byOperation` are then keyed by route. */
    isOfJourneys: z.literal(true).optional(),
    /** The limit for `lateMicros`. Beyond it the figures are inconclusive. */
    lateMicrosMax: z.number(),
  }),
  /** The index in `steps` of the highest rate that the service held, or null if it held none. */
  held: z.int().nullable(),
  /**
   * The figures that thresholds are checked against: the highest sustained step of a search, the step with keys of a
   * closed loop, or otherwise `total`.
   */
  figures,
  total: figures,
  /** Completed operations per second, for a closed loop whose target has a baseline without keys. */
  peak: z.strictObject({ withKeys: z.number(), withoutKeys: z.number() }).nullable(),
  steps: z.array(step),
  /** At most 512 points of equal length, from the start of the load. The last one may be shorter. */
  timeline: z.array(point),
  disruptions: z.array(disruption),
  /** Why the service did not serve a plain request after the load. Null if it served it, or none was sent. */
  stillDown: z.string().nullable(),
  /** Why the generator itself could not send requests, such as too many open files. Null if it had no such error. */
  generatorFailure: z.string().nullable(),
  /** The CPU share of processes that the load did not start, from 0 to 1. Absent if it was not recorded. */
  otherWork: z.number().optional(),
  judged,
  /** Where the load looked for effects. Absent if it was not recorded. */
  watched: watchedSchema.optional(),
  /** Warnings and open questions. They do not change the result until the target file says how to treat them. */
  weakEvidence: z.array(warningSchema).optional(),
  /** The database cost of watching tables: the number of changed rows read, and the time spent reading them. */
  watching: z.strictObject({ changes: z.int(), readMs: z.number() }).optional(),
  /** The self-check: whether this load would detect an artificial defect. Absent if it did not run, as after a violation. */
  proof: proofSchema.optional(),
  /** The requests sent to the service, and the objects created there. Set only with `--url` or `--rate-limit`. */
  spent: spendingSchema.optional(),
  /** The violations, most serious first. */
  violations: z.array(violation),
  thresholds: z.array(
    z.strictObject({ text: z.string(), result: z.enum(["met", "missed", "unknown"]), reason: z.string() }),
  ),
  /** The comparison with an earlier load. Set only with `--baseline`. */
  baseline: baselineSchema.optional(),
  /** Only in the report of one shard. */
  shard: shardStartSchema.optional(),
  /** Only in a merged report. */
  shards: z
    .array(
      z.strictObject({ index: z.int(), result: z.enum(["pass", "fail", "inconclusive", "missed"]), total: figures }),
    )
    .optional(),
});

export type LoadReport = z.output<typeof loadSchema>;
export type LoadFigures = z.output<typeof figures>;
export type LoadStep = z.output<typeof step>;
export type LoadPoint = z.output<typeof point>;
export type Disruption = z.output<typeof disruption>;
export type LoadViolation = z.output<typeof violation>;
export type JudgedLoad = z.output<typeof judged>;
