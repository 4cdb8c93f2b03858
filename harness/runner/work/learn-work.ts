/** Sends each operation twice, alone, and learns which statements and calls follow its response. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  patternOf,
  SAMPLED_REPLICA,
  type Sighting,
  timersIn,
  type WorkPattern,
  type WorkSample,
} from "../../environment/work/work-pattern.ts";
import type { Workers } from "../../environment/work/workers.ts";
import { stretchedMs } from "../../model/run/load.ts";
import { namesOfKey } from "../../model/target/key-forms.ts";
import { firstCallerOf, sendPlain } from "../calibration/plain-request.ts";
import { AttemptBuilder } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";

const IDLE_MS = 600;
const LONG_IDLE_MS_MAX = 4_000;
/** Job libraries poll every two seconds or more often, unless the target file says that work takes longer to come. */
const FIRST_STEP_MS = { usual: 3_000, max: 15_000 };
/** The longest pause within the work, as when an outbox feeds a queue that is polled too. */
const PAUSE_MS = 1_200;
/** A timer that the idle time did not show must not keep a sample open. */
const SAMPLE_MS_MAX = 10_000;
const LOOK_EVERY_MS = 20;

export async function learnWork(
  stage: Stage,
  workers: Workers,
  endpoints: readonly string[],
): Promise<ReadonlyMap<string, WorkPattern>> {
  const builder = new AttemptBuilder(stage, "work");
  const patterns = new Map<string, WorkPattern>();
  const planOf = (endpoint: string, number: number) => ({
    operation: `${endpoint}-${number}`,
    endpoint,
    caller: firstCallerOf(stage),
    replica: SAMPLED_REPLICA,
  });
  await builder.prepare(endpoints.flatMap((endpoint) => [planOf(endpoint, 1), planOf(endpoint, 2)]));
  let idle = await idleSightings(stage, workers);
  let isIdleLong = false;
  for (const endpoint of endpoints) {
    const sample = (number: number): Promise<WorkSample> => {
      const plan = planOf(endpoint, number);
      const keyNames = namesOfKey(builder.namesOf(plan.operation).uuid);
      return sampleOf(stage, workers, { idle, keyNames, send: () => sendPlain(stage, builder, plan) });
    };
    const samples = [await sample(1), await sample(2)] as const;
    let pattern = patternOf(idle, ...samples);
    // A slower timer, such as the maintenance of a queue, can fall into both samples and look like their last steps.
    if (pattern !== null && pattern.delayMs > IDLE_MS && !isIdleLong) {
      const ms = Math.min(pattern.delayMs + PAUSE_MS, LONG_IDLE_MS_MAX);
      idle = [...idle, ...(await workers.watch.record([], () => sleep(ms, undefined, { signal: stage.signal })))];
      isIdleLong = true;
      pattern = patternOf(idle, ...samples);
    }
    if (pattern !== null) patterns.set(endpoint, pattern);
  }
  return patterns;
}

/** Earlier requests may have left jobs. What is in two watches in a row is a timer, and no work of theirs. */
async function idleSightings({ signal }: Stage, { watch }: Workers): Promise<readonly Sighting[]> {
  const look = () => watch.record([], () => sleep(IDLE_MS, undefined, { signal }));
  const end = performance.now() + FIRST_STEP_MS.usual;
  let seen = await look();
  while (timersIn(seen).size > 0 && performance.now() < end) seen = await look();
  return seen;
}

interface Sampling {
  readonly idle: readonly Sighting[];
  readonly keyNames: readonly string[];
  send(): Promise<unknown>;
}

async function sampleOf(stage: Stage, { watch }: Workers, { idle, keyNames, send }: Sampling): Promise<WorkSample> {
  const { running, target, timeoutMs, signal } = stage;
  const timers = timersIn(idle);
  const declaredMs = Math.min(target.file.work?.comesBackMs ?? 0, FIRST_STEP_MS.max);
  const firstMs = Math.max(stretchedMs(FIRST_STEP_MS.usual, timeoutMs), declaredMs);
  let respondedAt = Infinity;
  const calledAt = (): number | null => {
    const at = running.dependencies?.log.calls.at(-1)?.at ?? -Infinity;
    return at > respondedAt ? at : null;
  };
  const sightings = await watch.record(keyNames, async (seen) => {
    await send();
    respondedAt = performance.now();
    const endOf = (): number => {
      const late = seen.filter(({ at, process }) => at >= respondedAt || process !== SAMPLED_REPLICA);
      const last = late.findLast(({ name, isEmpty }) => !isEmpty && !timers.has(name));
      const activeAt = Math.max(last?.at ?? 0, calledAt() ?? 0);
      return activeAt === 0
        ? respondedAt + firstMs
        : Math.min(activeAt + PAUSE_MS, respondedAt + firstMs + SAMPLE_MS_MAX);
    };
    while (performance.now() < endOf()) await sleep(LOOK_EVERY_MS, undefined, { signal });
  });
  return { sightings, respondedAt, calledAt: calledAt() };
}
