/**
 * Tracks the background jobs that the service accepted in one environment. They are polled after the last scenario,
 * because earlier polls would trigger one-time faults and add statements to interleavings.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../../core/settle-all.ts";
import { matchesAny } from "../../../model/target/contract.ts";
import { hasEnded, type JobSight } from "../../../model/target/job.ts";
import { meaningOf } from "../../../model/target/meaning.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { StageParts } from "../stage-parts.ts";
import { type JobLink, type JobStage, linkIn, lookAt, sightOf } from "./job-link.ts";

const LOOKS_AT_ONCE = 4;
/** The pause between polling rounds, per unfinished job. It leaves most of the CPU to the worker. */
const PAUSE_MS_EACH = 10;
const PAUSE_MS_MAX = 2_000;
/** An extra wait after a job has ended, because the queue may remove the job slightly later. */
const TIDY_UP_MS = 250;
/** The longest wait for jobs that cannot be polled, because no response contained their id. */
export const UNNAMED_MS_MAX = 30_000;

export interface Followed extends JobLink {
  readonly acceptedAt: number;
  readonly attempts: string[];
  sight: JobSight;
  /** A retry has already waited for this job. */
  isAwaited?: true;
}

export class Jobs {
  /** The jobs, by scenario and operation. */
  readonly #jobs = new Map<string, Followed[]>();
  #busyUntil = 0;

  note(stage: StageParts, attempt: Attempt, outcome: Outcome): void {
    const { pending } = stage.target.file.operations[attempt.endpoint] ?? {};
    if (pending === undefined) return;
    this.#busyUntil = Math.max(this.#busyUntil, performance.now() + Math.min(pending.withinMs, UNNAMED_MS_MAX));
    const jobs = [...(this.#jobs.get(nameOf(attempt)) ?? [])];
    addJob(jobs, jobIn(stage, attempt, outcome));
    this.#jobs.set(nameOf(attempt), jobs);
  }

  /**
   * Waits for the jobs of the attempt's operation. The wait ends after half of the key's retention, so that a retry
   * still finds the key.
   */
  async untilEnded(stage: StageParts, attempt: Attempt): Promise<void> {
    const jobs = this.#jobs.get(nameOf(attempt)) ?? [];
    const [first] = jobs;
    if (first === undefined) return;
    const { retentionMs } = stage.target.contract;
    const until =
      first.acceptedAt + Math.min(first.pending.withinMs, retentionMs === "undocumented" ? Infinity : retentionMs / 2);
    if (first.isAwaited || performance.now() >= until) return;
    first.isAwaited = true;
    await follow(stage, jobs, until);
    await sleep(TIDY_UP_MS, undefined, { signal: stage.signal });
  }

  /** Polls every job until it ends, and records it. `stage` must have the abort signal of the whole run. */
  async finish(stage: StageParts): Promise<void> {
    const { journal, now, secrets, signal, groundTruth } = stage;
    const jobs = [...this.#jobs.values()].flat();
    await follow(stage, jobs);
    for (const { attempt, attempts, path, sight } of jobs) {
      const job = { path: path && redacted(path, secrets), attempts, askedUntil: now(), ...sight };
      journal.record({ type: "job", at: now(), scenario: attempt.scenario, job });
    }
    // Also wait for unknown jobs. A duplicate, or a request whose response was lost, may have started a job that no
    // response mentions.
    const leftMs = this.#busyUntil - performance.now();
    if (groundTruth.exists && leftMs > 0) await sleep(leftMs, undefined, { signal });
  }
}

/** Adds a job to the `jobs` of one operation. If the job is already listed, only its attempts are added. */
export function addJob(jobs: Followed[], job: Followed | null): void {
  if (job === null) return;
  const same = jobs.find(
    ({ path, sight }) => path === job.path && (path !== null || sight.ending === job.sight.ending),
  );
  if (same === undefined) jobs.push(job);
  else same.attempts.push(...job.attempts);
}

function nameOf({ scenario, operation }: Attempt): string {
  return `${scenario} ${operation}`;
}

/**
 * Finds the job in a response, or returns null if there is none to wait for. A replay may have another status than the
 * first response and show the job's current state.
 */
export function jobIn(stage: JobStage, attempt: Attempt, outcome: Outcome): Followed | null {
  const { file, contract } = stage.target;
  const operation = file.operations[attempt.endpoint];
  if (operation?.pending === undefined || outcome.kind !== "responded") return null;
  if (!meaningOf(contract, operation, outcome).success) return null;
  const { pending } = operation;
  const shown = sightOf(stage, pending, outcome);
  const isAccepted = outcome.status === pending.status;
  const isReplay = matchesAny(contract.replay.statuses, outcome);
  if (!isAccepted && !isReplay && !hasEnded(shown)) return null;
  const link = linkIn(stage, pending, attempt, outcome);
  // Ignore the link in the response of a finished operation. It may lead to the result instead of the job's status.
  const path = isAccepted || !hasEnded(shown) ? link.path : null;
  const sight: JobSight = hasEnded(shown) ? shown : { ...shown, ending: "unknown" };
  return { ...link, path, sight, attempts: [attempt.id], acceptedAt: performance.now() };
}

/**
 * Polls until all jobs have ended, or until `withinMs` passes without any job ending. Each finished job restarts that
 * timeout, because the worker may have a long queue.
 */
export async function follow(stage: StageParts, jobs: readonly Followed[], until = Infinity): Promise<void> {
  let open = jobs.filter(({ path, sight }) => path !== null && !hasEnded(sight));
  let movedAt = performance.now();
  for (let round = 0; open.length > 0; round += 1) {
    const from = performance.now();
    const waitMs = await lookAtAll(stage, open, round);
    if (open.some(({ sight }) => hasEnded(sight))) movedAt = performance.now();
    open = open.filter(({ sight, pending }) => !hasEnded(sight) && from < Math.min(until, movedAt + pending.withinMs));
    const pauseMs = Math.max(waitMs, Math.min(PAUSE_MS_MAX, open.length * PAUSE_MS_EACH));
    if (open.length > 0)
      await sleep(Math.max(0, Math.min(pauseMs, until - performance.now())), undefined, { signal: stage.signal });
  }
}

/** Polls each job once. Resolves to the longest `Retry-After` of the responses, in milliseconds. */
async function lookAtAll(stage: StageParts, jobs: readonly Followed[], round: number): Promise<number> {
  const queue = jobs.values();
  let longestMs = 0;
  const lookAtEach = async (): Promise<void> => {
    for (const job of queue) {
      const from = performance.now();
      const { sight, waitMs } = await lookAt(stage, job, job.attempt.replica + round);
      job.sight = sight;
      longestMs = Math.max(longestMs, waitMs);
      // Stop after one timeout, because a paused target would cost a timeout for each job.
      if (performance.now() - from >= stage.timeoutMs) return;
    }
  };
  await settleAll(Array.from({ length: LOOKS_AT_ONCE }, lookAtEach));
  return longestMs;
}
