/**
 * Learns an operation's background work. It sends the operation twice while nothing else runs, and records the
 * statements and calls after each response.
 */

import { stretchedMs } from "../../../model/run/load.ts";
import { namesOfKey } from "../../../model/target/key-forms.ts";
import { untilQuiet } from "../../../service/until-quiet.ts";
import {
  patternOf,
  SAMPLED_REPLICA,
  type Sighting,
  timersIn,
  type WorkPattern,
  type WorkSample,
} from "../../../service/work/work-pattern.ts";
import type { Workers } from "../../../service/work/workers.ts";
import { firstCallerOf, sendPlain } from "../calibration/plain-request.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";

const IDLE_MS = 600;
const LONG_IDLE_MS_MAX = 4_000;
/** The longest wait for the jobs of earlier requests to finish. */
const BACKLOG_MS = 10_000;
/**
 * The wait for a job's first step. Job libraries poll at least every two seconds. `work.comesBackMs` can extend the
 * wait up to `max`.
 */
const FIRST_STEP_MS = { usual: 3_000, max: 15_000 };
/**
 * Background work counts as finished after a pause of this length. Shorter pauses occur when an outbox feeds a queue
 * that is also polled.
 */
const PAUSE_MS = 1_200;
/** Limit for one sample, so that a timer that was not seen during the idle time cannot keep it open. */
const SAMPLE_MS_MAX = 10_000;

export async function learnWork(
  stage: Stage,
  workers: Workers,
  endpoints: readonly string[],
): Promise<ReadonlyMap<string, WorkPattern>> {
  const builder = new AttemptBuilder(stage, "work");
  const patterns = new Map<string, WorkPattern>();
  const plansOf = (endpoint: string, numbers: readonly number[]) =>
    numbers.map((number) => ({
      operation: `${endpoint}-${number}`,
      endpoint,
      caller: firstCallerOf(stage),
      replica: SAMPLED_REPLICA,
    }));
  await builder.prepare(endpoints.flatMap((endpoint) => plansOf(endpoint, [1, 2])));
  let idle = await idleSightings(stage, workers);
  let isIdleLong = false;
  const lookForTimers = async (ms: number): Promise<void> => {
    if (!isIdleLong) idle = [...idle, ...(await withoutJobs(stage, workers, Math.min(ms, LONG_IDLE_MS_MAX)))];
    isIdleLong = true;
  };
  /**
   * `isCutShort` means that statements which looked like the job ended a sample before a slow poller could have
   * started.
   */
  const learn = async (plans: ReturnType<typeof plansOf>) => {
    const samples: WorkSample[] = [];
    let isCutShort = false;
    for (const plan of plans) {
      const keyNames = namesOfKey(builder.namesOf(plan.operation).uuid);
      const sample = await sampleOf(stage, workers, { idle, keyNames, send: () => sendPlain(stage, builder, plan) });
      samples.push(sample);
      const delayMs = patternOf(idle, sample, sample)?.delayMs;
      if (delayMs === undefined) continue;
      isCutShort ||= delayMs + PAUSE_MS < firstStepMs(stage);
      // Watch the idle service for longer. A slow timer, such as queue maintenance, could otherwise be mistaken for the
      // job's last steps.
      if (delayMs > IDLE_MS) await lookForTimers(delayMs + PAUSE_MS);
    }
    const [first, second] = samples;
    return { pattern: first && second ? patternOf(idle, first, second) : null, isCutShort };
  };
  for (const endpoint of endpoints) {
    let { pattern, isCutShort } = await learn(plansOf(endpoint, [1, 2]));
    if (pattern === null && isCutShort) {
      const plans = plansOf(endpoint, [3, 4]);
      await builder.prepare(plans);
      await lookForTimers(LONG_IDLE_MS_MAX);
      ({ pattern } = await learn(plans));
    }
    if (pattern !== null) patterns.set(endpoint, pattern);
  }
  return patterns;
}

/**
 * Watches the idle service repeatedly. Earlier requests may have left jobs that name no operation, so only statements
 * that keep coming are timers.
 */
async function idleSightings(stage: Stage, workers: Workers): Promise<readonly Sighting[]> {
  const end = performance.now() + FIRST_STEP_MS.usual;
  let seen = await withoutJobs(stage, workers, IDLE_MS);
  while (timersIn(seen).size > 0 && performance.now() < end) seen = await watched(stage, workers, IDLE_MS);
  return seen;
}

/** Watches until no statement names an operation. Otherwise a remaining job would be mistaken for a timer. */
async function withoutJobs(stage: Stage, workers: Workers, ms: number): Promise<readonly Sighting[]> {
  const end = performance.now() + BACKLOG_MS;
  let seen = await watched(stage, workers, ms);
  while (seen.some(({ hasKey, isEmpty }) => hasKey && !isEmpty) && performance.now() < end)
    seen = await watched(stage, workers, ms);
  return seen;
}

/** Records statements for `ms`. It looks for the run id, because every marker begins with it. */
function watched({ runId, signal }: Stage, { watch }: Workers, ms: number): Promise<readonly Sighting[]> {
  return watch.record([runId], () => untilQuiet({ quietMs: () => ms, signal }));
}

function firstStepMs({ target, timeoutMs }: Stage): number {
  const declaredMs = Math.min(target.file.work?.comesBackMs ?? 0, FIRST_STEP_MS.max);
  return Math.max(stretchedMs(FIRST_STEP_MS.usual, timeoutMs), declaredMs);
}

interface Sampling {
  readonly idle: readonly Sighting[];
  readonly keyNames: readonly string[];
  send(): Promise<unknown>;
}

async function sampleOf(stage: Stage, { watch }: Workers, { idle, keyNames, send }: Sampling): Promise<WorkSample> {
  const { running, signal } = stage;
  const timers = timersIn(idle);
  const firstMs = firstStepMs(stage);
  let respondedAt = Infinity;
  const calledAt = (): number | null => {
    const at = running.dependencies?.log.calls.at(-1)?.at ?? -Infinity;
    return at > respondedAt ? at : null;
  };
  const sightings = await watch.record(keyNames, async (seen) => {
    await send();
    respondedAt = performance.now();
    const isWork = ({ at, process, name, isEmpty }: Sighting): boolean =>
      (at >= respondedAt || process !== SAMPLED_REPLICA) && !isEmpty && !timers.has(name);
    const activeAt = (): number => Math.max(seen.findLast(isWork)?.at ?? 0, calledAt() ?? 0);
    const quietMs = (): number => (activeAt() === 0 ? firstMs : PAUSE_MS);
    await untilQuiet({ activeAt, quietMs, withinMs: firstMs + SAMPLE_MS_MAX, signal });
  });
  return { sightings, respondedAt, calledAt: calledAt() };
}
