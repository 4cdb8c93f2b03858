/** The format of a finished bench report, which is published as JSON. Reporters use only this data. */

import { z } from "zod";
import { COSTS } from "../../../model/run/cost.ts";
import { spendingSchema } from "../../../model/run/spending.ts";
import { machineSchema, PACES, QUANTILES, type Quantile } from "../../report/measurement.ts";
import { BENCH_CLASSES } from "./bench-class.ts";
import { cleanupSchema } from "./cleanup-report.ts";
import { storageSchema, volumeSchema } from "./storage-report.ts";

/** A value with its 95 % interval. */
const estimate = z.strictObject({ value: z.number(), low: z.number(), high: z.number() });

export const SHARES: Readonly<Record<Quantile, number>> = { p50: 0.5, p90: 0.9, p99: 0.99, "p99.9": 0.999 };
/**
 * The minimum number of samples for a 95 % confidence interval of each quantile. With fewer, all samples too often fall
 * on one side of the true value.
 */
export const SAMPLES_MIN: Readonly<Record<Quantile, number>> = { p50: 6, p90: 40, p99: 400, "p99.9": 10_000 };

const figure = z.strictObject({
  quantile: z.enum(QUANTILES),
  /** Microseconds from the intended start to the end of the response. */
  absolute: estimate,
  /**
   * The extra latency in microseconds, compared with the class in `comparedWith`. Null if that class has too few
   * samples.
   */
  difference: estimate.nullable(),
  ratio: estimate.nullable(),
});

const costs = z.partialRecord(z.enum(COSTS), z.number());

const benchClass = z.strictObject({
  class: z.enum(BENCH_CLASSES),
  /** Why this class was not measured, or null. */
  left: z.string().nullable(),
  samples: z.int(),
  /** Requests that got a response that is not expected for this class. */
  strayed: z.int(),
  /** The unexpected responses, counted by status. */
  strayedAs: z.array(z.strictObject({ status: z.int(), count: z.int() })),
  /** How many of `strayed` were conflicts that found their key free. Only these are left out of the samples. */
  unmeasured: z.int(),
  /** Requests that got no response. */
  unanswered: z.int(),
  /** Shed load: the requests that got an unexpected 429 or 503, or timed out. Absent if not recorded. */
  shed: z.int().optional(),
  /** How many of `unanswered` timed out. Absent if not recorded. */
  timedOut: z.int().optional(),
  /** Requests that were not sent, because no suitable key was ready. */
  impossible: z.int(),
  /** The requests that got 429, with `--url` or `--rate-limit`. They count in no other statistic. */
  throttled: z.int().optional(),
  /** The quantiles for which there are enough samples. */
  figures: z.array(figure),
  maxMicros: z.number().nullable(),
  /** Latency by percentile: pairs of a share from 0 to 1 and its latency in microseconds. */
  curve: z.array(z.tuple([z.number(), z.number()])),
  /** The latencies in microseconds, as a compressed HdrHistogram (V2) in base64. */
  histogram: z.string().nullable(),
  /** The costs of one request. Null if they were not measured. */
  costs: costs.nullable(),
  /** The costs of one request of the class in `comparedWith`, for comparison. */
  costsOfReference: costs.nullable(),
});

/**
 * The latency in microseconds of the requests that were planned to start in one time slice. With under 100 samples, p99
 * is the maximum.
 */
const latency = z.strictObject({ samples: z.int(), p50: z.number(), p99: z.number() });

/** One slice of the measured time. Rates are requests per second, of all classes. */
const point = z.strictObject({
  /** The start of the slice, counted from the end of the warm-up. */
  atMs: z.number(),
  durationMs: z.number(),
  /** Requests that were planned to start. */
  offered: z.number(),
  /** Expected responses that arrived. */
  achieved: z.number(),
  shed: z.number(),
  firstUse: latency.nullable(),
  /** The latency of the class in `comparedWith`: the baseline or the replays. */
  compared: latency.nullable(),
});

/**
 * The database work of a request with a new key, either for the key handling or for the rest. Each figure is the median
 * of all traced requests.
 */
const storeWork = z.strictObject({
  statements: z.number(),
  roundTrips: z.number(),
  /** The number of committed transactions that wrote data. */
  commits: z.number(),
  /** For how long the request waited for these statements. */
  micros: estimate,
});

/** The cost of a key, from the statements of single requests. It leaves out the work inside the service's process. */
const keyPrice = z.strictObject({
  requests: z.int(),
  /** The tables that hold only key records, or the name of a store without tables. */
  places: z.array(z.string()),
  /** The tables that hold the key in the row of the effect. Writing that row counts in `rest`. */
  sharedPlaces: z.array(z.string()),
  key: storeWork,
  rest: storeWork,
});

/** First uses per second, from clients that send their next request as soon as they have a response. */
const capacity = z.strictObject({
  withKeys: z.number(),
  /** The rate of requests without a key. Null if the target has no such baseline request. */
  withoutKeys: z.number().nullable(),
  clients: z.int(),
  requests: z.int(),
  /** False if more clients might reach a higher rate. */
  isSaturated: z.boolean(),
});

const load = z.strictObject({
  /** Requests per second, for all targets together. */
  rate: z.number(),
  durationMs: z.number(),
  pace: z.enum(PACES),
  blocks: z.int(),
});

const verdict = z.enum(["pass", "fail", "inconclusive", "skip"]);

const benchTarget = z.strictObject({
  target: z.string(),
  operation: z.string(),
  contract: z.string(),
  comparedWith: z.enum(["baseline", "replay"]),
  /** The verdict of the invariants on the history of all requests. */
  verdict,
  reasons: z.array(z.string()),
  /** The first violation of each invariant. `idemproof check` lists all of them with their attempts. */
  violations: z.array(
    z.strictObject({
      invariant: z.string(),
      statement: z.string(),
      count: z.int(),
      message: z.string(),
      expected: z.string(),
      actual: z.string(),
    }),
  ),
  attempts: z.int(),
  /** The path of the history, relative to this report. Empty for a route of a journey, which has none. */
  history: z.string(),
  /** The command that lists every violation with its attempts. Run it in the folder where the bench was started. */
  check: z.string(),
  /** Why effects were not checked. Null if they were. */
  booksNote: z.string().nullable(),
  /** Set only with `--url` or `--rate-limit`. */
  spent: spendingSchema.optional(),
  /** What the first probe requests found. Set only with `--url`. */
  notes: z.array(z.string()).optional(),
  /** The names of the `rules` of the target file. Absent if it has none. */
  rules: z.array(z.string()).optional(),
  /**
   * Whether the A/A test, which compares two sets of equal requests, found no difference at p50. Null if it was not
   * requested or had too few samples.
   */
  againHoldsZero: z.boolean().nullable(),
  classes: z.array(benchClass),
  /** Absent if not recorded. */
  timeline: z.array(point).optional(),
  /** Why there are no exact costs, or what they leave out. Null if neither applies. */
  costsNote: z.string().nullable(),
  /**
   * The statements that handle the key. Null if none was found. This field and the next four are absent if
   * not recorded.
   */
  price: keyPrice.nullable().optional(),
  /** The reason why `price` is null. Otherwise null. */
  priceNote: z.string().nullable().optional(),
  /** The measured maximum throughput. Null with `--rate`, or for the reason in `capacityNote`. */
  capacity: capacity.nullable().optional(),
  capacityNote: z.string().nullable().optional(),
  /** The load that this entry was measured under. Each route of a journey gets its own load. */
  load: load.optional(),
  /** The size of key records on disk. Null if it was not measured. */
  storage: storageSchema.nullable(),
  /** Why storage was not measured, or null. */
  storageNote: z.string().nullable(),
  /** How the removal of expired records affects requests. Null if that was not requested or not measured. */
  cleanup: cleanupSchema.nullable(),
  /** Why the cleanup was not measured, or null. */
  cleanupNote: z.string().nullable(),
});

const threshold = z.strictObject({
  text: z.string(),
  target: z.string(),
  result: z.enum(["met", "missed", "unknown"]),
  reason: z.string(),
});

export const benchSchema = z.strictObject({
  format: z.literal(1),
  /** `missed`: no invariant was violated and everything was measured, but a threshold was missed. */
  result: z.enum(["pass", "fail", "inconclusive", "missed"]),
  reasons: z.array(z.string()),
  /**
   * Why the figures may not hold in production, in sentences. They change no result. Absent if not
   * recorded.
   */
  caveats: z.array(z.string()).optional(),
  version: z.string(),
  command: z.string(),
  startedAt: z.string(),
  durationMs: z.number(),
  seed: z.number(),
  /** The load that was sent. With several routes, it has their highest rate, and their total duration and blocks. */
  load,
  machine: machineSchema,
  generator: z.strictObject({
    started: z.int(),
    notStarted: z.int(),
    mostInFlight: z.int(),
    lateMicros: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
    /** The limit for `lateMicros` at p99. Beyond it the tails are unreliable. */
    lateMicrosMax: z.number(),
    /**
     * True if the lateness made the bench inconclusive. If it is absent, `lateMicrosMax`
     * decides.
     */
    isLate: z.boolean().optional(),
  }),
  /** The volume for which storage is projected. */
  volume: volumeSchema,
  targets: z.array(benchTarget),
  thresholds: z.array(threshold),
  /** Set only with `--against`. Each entry of the branch is then followed by that of the base, if it was measured. */
  against: z
    .strictObject({
      ref: z.string(),
      /** The commit of the merge base. */
      base: z.string(),
      /** The result of all limits of growth, which `thresholds` lists. `none`: no route had a key on the base. */
      result: z.enum(["met", "missed", "unknown", "none"]),
      notes: z.array(z.string()),
    })
    .optional(),
});

export type BenchReport = z.output<typeof benchSchema>;
export type BenchTarget = z.output<typeof benchTarget>;
export type KeyPrice = z.output<typeof keyPrice>;
export type StoreWork = z.output<typeof storeWork>;
export type Capacity = z.output<typeof capacity>;
export type BenchPoint = z.output<typeof point>;
export type ClassReport = z.output<typeof benchClass>;
export type Estimate = z.output<typeof estimate>;
export type ThresholdResult = z.output<typeof threshold>;

/** Formats statuses as ` (429, 503)`, the most frequent first. Returns an empty string if there are none. */
export function statusesText(strayedAs: ClassReport["strayedAs"]): string {
  const statuses = [...strayedAs].sort((one, other) => other.count - one.count).map(({ status }) => status);
  return statuses.length === 0 ? "" : ` (${statuses.join(", ")})`;
}
