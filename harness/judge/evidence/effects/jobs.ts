/** The outcomes of the jobs of asynchronous operations. */

import { counted } from "../../../core/counted.ts";
import type { History, OperationRecord, Recorded } from "../../../model/run/history.ts";
import { hasEnded, type Job } from "../../../model/target/job.ts";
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
 * Must this success have an effect by the end of the run? A job that vanished before its key expired is a lost
 * operation.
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

/** Why the scenario is inconclusive: neither the target nor its database shows the outcome of a job. */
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
  // A job that vanished without its effect is missing work, which the ledger judges.
  if (count !== null && (count(reference) > 0 || attempts.some((one) => hasVanished(history, one)))) return undefined;
  // A changed payload may have changed the marker that identifies the effect.
  const jobs = attempts.flatMap((one) => (one.attempt.payload.kind === "changed" ? [] : (jobOf(history, one) ?? [])));
  return jobs.some((job) => hasEnded(job) || job.ending === "open") ? undefined : jobs[0];
}
