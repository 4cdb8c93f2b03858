/**
 * Job queues keep many keys for each job. One of them shows that a job was added. The others follow from it, or from
 * the workers' timers, and would raise a question each.
 */
import type { JobState } from "../../model/run/store-state.ts";

/** `job`: a new row there is a new job. */
type QueueKey = "job" | "bookkeeping";

const BULL_OWN = new RegExp(
  ":(id|meta|meta-paused|wait|paused|active|completed|failed|delayed|delay|priority|prioritized|pc|marker|events|stalled|" +
    "stalled-check|limiter|repeat|waiting-children|lock|logs|dependencies|processed)$|:(metrics|de|repeat):",
);
/** Celery and Kombu, Sidekiq, and RQ. Their jobs are the items of a list. */
const OTHERS_OWN = new RegExp(
  "(^|[:_])(_kombu\\.|unacked(_index|_mutex)?$|celery-task(set)?-meta-|chord-unlock-)|\\.celery\\.pidbox|" +
    "^(stat:(processed|failed)|queues$|processes$|j\\||h\\|)|^rq:(?!queue:)|^rq:.*:intermediate:first_seen:",
);
const JOB_LIST = /^(celery|queue:.+|rq:queue:.+)$/;

/** Redis removes such a key with its last job. Celery's workers also hold the jobs that are to run later. */
const DUE_JOBS = /^\{?bull.*:(wait|active|prioritized)$|(^|[:_])unacked$|^rq:wip:|^asynq:.*:(pending|active)$/;
const DELAYED_JOBS = /^\{?bull.*:delayed$|^rq:scheduled:|^(retry|schedule)$|^asynq:.*:(retry|scheduled)$/;

/** Undefined: no known queue has any of these keys. */
export function jobStateOf(keys: readonly (readonly [key: string, type: string])[]): JobState | undefined {
  const ofQueues = keys.filter(([key, type]) => queueKeyOf(key, type) !== null);
  if (ofQueues.length === 0) return undefined;
  // A Celery worker may take its jobs from a list with any name.
  const isJobList = (key: string) =>
    JOB_LIST.test(key) || ofQueues.some(([one]) => one.endsWith(`_kombu.binding.${key}`));
  if (keys.some(([key, type]) => DUE_JOBS.test(key) || (type === "list" && isJobList(key)))) return "due";
  return keys.some(([key]) => DELAYED_JOBS.test(key)) ? "delayed" : "none";
}

/** Null: no known queue has this key. */
export function queueKeyOf(key: string, type: string): QueueKey | null {
  if (/^\{?bull(mq)?\}?:/.test(key)) return type === "hash" && !BULL_OWN.test(key) ? "job" : "bookkeeping";
  if (key.startsWith("asynq:")) return key.includes("}:t:") ? "job" : "bookkeeping";
  if (OTHERS_OWN.test(key)) return "bookkeeping";
  return type === "list" && JOB_LIST.test(key) ? "job" : null;
}
