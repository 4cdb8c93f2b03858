/** The outcomes of the jobs of asynchronous operations. */

import { counted } from "../../../../core/counted.ts";
import type { History, OperationRecord, Recorded } from "../../../../model/run/history.ts";
import { hasEnded, type Job } from "../../../../model/target/job.ts";
import { oncePerHistory } from "../once.ts";
import { effectCounter } from "./effect-counts.ts";
import { mayHaveNoEffect } from "./messages.ts";

const byAttempt = oncePerHistory(
  ({ jobs }): ReadonlyMap<string, Job> => new Map(jobs.flatMap((job) => job.attempts.map((id) => [id, job]))),
);

/** The job that the attempt's response led to. */
export function jobOf(history: History, recorded: Recorded): Job | undefined {
  return history.jobs.length === 0 ? undefined : byAttempt(history).get(recorded.attempt.id);
}

/**
 * Whether this successful response requires an effect by the end of the run. The effect is still required if the job
 * disappeared before the key expired.
 */
export function promisesEffect(history: History, success: Recorded): boolean {
  if (mayHaveNoEffect(history, success)) return false;
  const job = jobOf(history, success);
  if (job === undefined || job.ending === "done") return true;
  const { retentionMs } = history.contract;
  if (job.ending !== "gone") return false;
  const goneAt = history.lastReadAt ?? job.askedUntil ?? Infinity;
  return retentionMs === "undocumented" || goneAt < success.invokedAt + retentionMs * 1000;
}

/** Whether the job of this response disappeared although its effect was still expected. */
export function hasVanished(history: History, recorded: Recorded): boolean {
  return jobOf(history, recorded)?.ending === "gone" && promisesEffect(history, recorded);
}

/**
 * Whether these are two different jobs. Two URLs of one job may differ in a signature, but then return the same result.
 */
export function areTwoJobs(one: Job | undefined, other: Job | undefined): boolean {
  if (!one?.path || !other?.path || one.path === other.path) return false;
  return (
    one.path.split("?")[0] !== other.path.split("?")[0] || (hasEnded(one) && hasEnded(other) && one.got !== other.got)
  );
}

/**
 * Returns a reason for an inconclusive result if a job's outcome is visible neither in responses nor in the database.
 */
export function unfollowedReasons(history: History): readonly string[] {
  if (history.jobs.length === 0) return [];
  const jobs = history.operations.flatMap((operation) => unfollowedJob(history, operation) ?? []);
  const [first] = jobs;
  if (first === undefined) return [];
  const why = first.path === null ? `the response ${first.got} names no job` : `GET ${first.path} got ${first.got}`;
  return [
    `the outcome of ${counted(jobs.length, "job")} is unknown: ${why}. The service must report the status of each ` +
      "job until the run ends",
  ];
}

function unfollowedJob(history: History, { reference, attempts }: OperationRecord): Job | undefined {
  const count = effectCounter(history);
  // The outcome is known if the effect exists or the job has disappeared. The latter is checked elsewhere as a lost
  // effect.
  if (count !== null && (count(reference) > 0 || attempts.some((one) => hasVanished(history, one)))) return undefined;
  // Skips changed payloads, because the changed field may be the marker that identifies the effect.
  const jobs = attempts.flatMap((one) => (one.attempt.payload.kind === "changed" ? [] : (jobOf(history, one) ?? [])));
  return jobs.some((job) => hasEnded(job) || job.ending === "open") ? undefined : jobs[0];
}
