/**
 * Job queues keep many keys for each job. One of them shows that a job was added. The others are bookkeeping for that
 * job or for the workers' timers. Each of them would otherwise cause a question to the user.
 */
import type { JobState } from "../../../model/run/store-state.ts";
import type { Statement } from "../../store-proxy/statement.ts";

/** In a `job` key, each new row is a new job. */
type QueueKey = "job" | "bookkeeping";

const BULL_OWN = new RegExp(
  ":(id|meta|meta-paused|wait|paused|active|completed|failed|delayed|delay|priority|prioritized|pc|marker|events|stalled|" +
    "stalled-check|limiter|repeat|waiting-children|lock|logs|dependencies|processed|unsuccessful)$|:(metrics|de|repeat|limiter):",
);
const BULL_DEFAULT = /^\{?bull(mq)?\}?:[^:]*(?=:|$)/;
/** The fields that every Bull and BullMQ job has. */
const BULL_JOB_FIELDS = ["data", "opts", "timestamp"];
/** A worker's scripts name one of these keys, together with other keys of the queue. */
const BULL_SCRIPT_KEY = /:(wait|meta|meta-paused|marker|stalled|stalled-check)$/;
/** The bookkeeping keys of Celery, Kombu, Sidekiq, and RQ. Their jobs are list items. */
const OTHERS_OWN = new RegExp(
  "(^|[:_])(_kombu\\.|unacked(_index|_mutex)?$|celery-task(set)?-meta-|chord-unlock-)|\\.celery\\.pidbox|" +
    "^(stat:(processed|failed)|queues$|processes$|j\\||h\\|)|^rq:(?!queue:)|^rq:.*:intermediate:first_seen:",
);
const JOB_LIST = /^(celery|queue:.+|rq:queue:.+)$/;

/**
 * Keys that hold due jobs. Redis removes such a key with its last job. Celery's workers also hold jobs that will run
 * later.
 */
const DUE_JOBS = /(^|[:_])unacked$|^rq:wip:|^asynq:.*:(pending|active)$/;
const DELAYED_JOBS = /^rq:scheduled:|^(retry|schedule)$|^asynq:.*:(retry|scheduled|groups)$/;

/** Bull and BullMQ allow any key prefix, so this class learns their queues from the keys seen on one server. */
export class QueueKeys {
  /** The queue names with their prefixes, such as `{shop}:orders`. */
  readonly #queues = new Set<string>();

  /**
   * Returns true if this key reveals a new queue. `fields` lists a hash's fields, and `has` checks whether the server
   * has a key.
   */
  learn(key: string, fields: readonly string[], has: (key: string) => boolean): boolean {
    const queue = this.#queueOf(key) === undefined ? queueShownBy(key, fields, has) : undefined;
    if (queue !== undefined) this.#queues.add(queue);
    return queue !== undefined;
  }

  /** Returns null if the key belongs to no known queue. */
  kindOf(key: string, type: string, fields: readonly string[] = []): QueueKey | null {
    if (BULL_DEFAULT.test(key)) return type === "hash" && !BULL_OWN.test(key) ? "job" : "bookkeeping";
    // Under a custom prefix, accept only known Bull keys and jobs, because the service may store its own data there
    // too.
    const queue = this.#queueOf(key);
    if (queue !== undefined && BULL_OWN.test(key.slice(queue.length))) return "bookkeeping";
    if (queue !== undefined && isBullJob(fields)) return "job";
    if (key.startsWith("asynq:")) return key.includes("}:t:") ? "job" : "bookkeeping";
    if (OTHERS_OWN.test(key)) return "bookkeeping";
    return type === "list" && JOB_LIST.test(key) ? "job" : null;
  }

  /**
   * Replaces the job id in a key with `1`. A job id can be any word, and all jobs of a queue must get the same pattern.
   */
  usualJobKey(key: string): string {
    const queue = this.#queueOf(key);
    return queue === undefined ? key.replace(/(?<=^[^:]*:[^:]*:).*/s, "1") : `${queue}:1`;
  }

  /** Returns undefined if none of the keys belongs to a known queue. */
  jobStateOf(keys: readonly (readonly [key: string, type: string])[]): JobState | undefined {
    const ofQueues = keys.filter(([key, type]) => this.kindOf(key, type) !== null);
    if (ofQueues.length === 0) return undefined;
    // A Celery queue can be a list with any name, so also recognise it by its Kombu binding key.
    const isJobList = (key: string) =>
      JOB_LIST.test(key) || ofQueues.some(([one]) => one.endsWith(`_kombu.binding.${key}`));
    const hasBull = (end: RegExp) => ofQueues.some(([key]) => end.test(key) && this.#queueOf(key) !== undefined);
    const isDue = keys.some(([key, type]) => DUE_JOBS.test(key) || (type === "list" && isJobList(key)));
    if (isDue || hasBull(/:(wait|active|prioritized)$/)) return "due";
    return keys.some(([key]) => this.holdsDelayedJobs(key)) ? "delayed" : "none";
  }

  holdsDelayedJobs(key: string): boolean {
    return DELAYED_JOBS.test(key) || (key.endsWith(":delayed") && this.#queueOf(key) !== undefined);
  }

  #queueOf(key: string): string | undefined {
    return BULL_DEFAULT.exec(key)?.[0] ?? [...this.#queues].find((queue) => key.startsWith(`${queue}:`));
  }
}

/** Whether the keys of a worker's command belong to a job queue. */
export function namesQueue(keys: readonly string[]): boolean {
  const [known, ofBull] = [new QueueKeys(), new Set(keys.filter((key) => BULL_OWN.test(key)))];
  const isBullScript = ofBull.size > 1 && keys.some((key) => BULL_SCRIPT_KEY.test(key));
  return isBullScript || keys.some((key) => known.kindOf(key, "") !== null);
}

/** Whether a command's keys are only queue bookkeeping, with no job and no data of the service. */
export function keepsBooksOfQueue(keys: readonly string[]): boolean {
  const known = new QueueKeys();
  return keys.length > 0 && keys.every((key) => known.kindOf(key, "hash") === "bookkeeping");
}

/**
 * The list of waiting jobs that a command may change, if workers poll that list. `isPoll`: the command takes a job.
 * Of the known queues, only Asynq polls. The others use blocking reads.
 */
export function polledListOf({ namesKeys, writes }: Statement): { list: string; isPoll: boolean } | undefined {
  const list = namesKeys ? writes.find((key) => /^asynq:.*:pending$/.test(key)) : undefined;
  if (list === undefined) return undefined;
  const has = (name: string): boolean => writes.includes(list.replace(/pending$/, name));
  return { list, isPoll: writes.length === 4 && has("paused") && has("active") };
}

function queueShownBy(key: string, fields: readonly string[], has: (key: string) => boolean): string | undefined {
  if (key.endsWith(":stalled-check") || (key.endsWith(":meta") && fields.includes("opts.maxLenEvents")))
    return key.slice(0, key.lastIndexOf(":"));
  if (!isBullJob(fields)) return undefined;
  return [...key.matchAll(/:/g)].map(({ index }) => key.slice(0, index)).findLast((queue) => has(`${queue}:id`));
}

function isBullJob(fields: readonly string[]): boolean {
  return BULL_JOB_FIELDS.every((field) => fields.includes(field));
}
