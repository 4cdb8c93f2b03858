/** Runs generated sequences until a failure is confirmed or the time is over. */
import { counted } from "../../core/counted.ts";
import { median } from "../../core/median.ts";
import type { History } from "../../model/run/history.ts";
import type { Progress } from "../../model/run/progress.ts";
import { assumedLeaseMs, isFinal, isToldToWait, LEASE_MS_MAX } from "../../model/run/retry-policy.ts";
import type { PlanContext } from "../../model/run/scenario.ts";
import type { Sequence } from "../../model/run/sequence.ts";
import type { Shard } from "../../model/run/shard.ts";
import { firstBatch, laneCountOf } from "../../operations/plan/sequence-batch.ts";
import { leftOutOf } from "../../operations/plan/sequence-choices.ts";
import { generateSequences } from "../../operations/plan/sequence-generator.ts";
import { SEED_MAX } from "../run/run-size.ts";
import type { RunBatch } from "./batch-runner.ts";
import { shrinkAndConfirm } from "./shrink.ts";

/**
 * The most sequences per parallel lane. A batch waits for its slowest lane, and with several sequences each, the lanes
 * end at about the same time.
 */
const DEPTH_MAX = 3;
/** The minimum time for shrinking a failing sequence, even if it is found at the end of the budget. */
const SHRINK_MS = 60_000;

interface Search {
  readonly context: PlanContext;
  readonly runBatch: RunBatch;
  readonly shard: Shard;
  /**
   * The deadline, on the clock of `performance.now()`. After the first batch, a batch starts only if it is likely to
   * end in time.
   */
  readonly until: number;
  readonly progress: Progress;
}

export async function search({ context, runBatch, shard, until, progress }: Search): Promise<void> {
  const batchSize = laneCountOf(context);
  // The first batch has one sequence per lane, so its duration predicts that of larger batches.
  let firstBatchMs = Infinity;
  let batches = 0;
  const waits: number[] = [];
  let count = 0;
  do {
    const from = performance.now();
    progress.step(`${counted(count, "sequence")} so far, ${Math.max(0, Math.round((until - from) / 1000))} s left`);
    const leaseMs = Math.min(Math.max(assumedLeaseMs(context.contract), median(waits)), LEASE_MS_MAX);
    const depth = Math.min(DEPTH_MAX, Math.max(1, Math.floor((until - from) / firstBatchMs)));
    const sequences = nextBatch(context, batchNumberOf(batches, shard), depth, Math.round(leaseMs));
    const leftOut = count === 0 ? { leftOut: leftOutOf(context) } : {};
    const { history, failures } = await runBatch({ purpose: "search", sequences, ...leftOut });
    // Stops if the batch was skipped. Part of the environment is down, so all further batches would be skipped too.
    if (history.scenario.skipped !== null) return;
    count += sequences.length;
    if (batches === 0) firstBatchMs = performance.now() - from;
    batches += 1;
    if (context.contract.leaseMs === "undocumented") waits.push(...leasesSeenIn(history));
    const shrinkUntil = Math.max(until, performance.now() + SHRINK_MS);
    if (await shrinkAndConfirm(failures, { runBatch, batchSize, until: shrinkUntil, progress })) return;
  } while (performance.now() + firstBatchMs < until);
}

/**
 * Maps a shard's batch to its number in the unsharded search. Shards take two batches at a time, so that each gets both
 * kinds.
 */
export function batchNumberOf(own: number, { index, count }: Shard): number {
  return 2 * (Math.floor(own / 2) * count + index - 1) + (own % 2);
}

/**
 * Generates a batch from the seed. Every second batch is one sequence that must run alone. The remaining time affects
 * only the number of sequences (`depth`).
 */
function nextBatch(context: PlanContext, number: number, depth: number, leaseMs: number): readonly Sequence[] {
  const seed = context.random.fork(String(number)).below(SEED_MAX);
  const alone = number % 2 === 1 ? generateSequences(context, { seed, leaseMs, count: 1, isAlone: true }) : [];
  if (alone.length > 0) return alone;
  const laneCount = laneCountOf(context);
  const count = 2 * laneCount * depth;
  return firstBatch(generateSequences(context, { seed, leaseMs, count, isAlone: false }), laneCount, depth);
}

/**
 * Estimates the service's lease. For each client that was told to wait, returns the milliseconds from the injected hang
 * to the retry that got a final response.
 */
function leasesSeenIn({ contract, operations, faults }: History): readonly number[] {
  return operations.flatMap(({ operation, attempts }) => {
    const death = faults.findLast((one) => one.fault === "hang" && one.operation === operation);
    const retries = attempts.filter(({ attempt }) => attempt.persistent);
    const hasWaited = retries.some(({ outcome }) => isToldToWait(contract, outcome));
    const final = retries.find(({ outcome }) => isFinal(contract, outcome));
    return death && final && hasWaited ? [(final.invokedAt - death.firedAt) / 1000] : [];
  });
}
