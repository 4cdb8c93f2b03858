/** Waits for the work that follows responses: within a scenario, and before the last reading. */
import { setTimeout as sleep } from "node:timers/promises";
import { stretchedMs } from "../../model/run/load.ts";
import { siteOf } from "../../model/run/outbound.ts";
import type { Step } from "../../model/run/scenario.ts";
import type { Stage } from "../stage.ts";

/** Job libraries try a failed job again within this time, or much later. */
const RETRY_MS = 4_000;
/** Work that keeps failing must not hold its scenario up. */
const QUIET_TIMES_MAX = 4;
/** The jobs of earlier scenarios get this long to end. */
const BACKLOG_MS = 15_000;
/** The steps of another job can look like a takeover, so a pause lasts its whole lease up to this length. */
const WHOLE_LEASE_MS_MAX = 5_000;
const LOOK_EVERY_MS = 50;

/**
 * A first try does not wait for a job to come back, so that all leases run at the same time. The job may then meet the
 * next fault too. If that leaves anything open, the scenario is repeated, and then it waits.
 */
export async function settle(stage: Stage, step: Extract<Step, { do: "settle" }>, isRepeat: boolean): Promise<void> {
  const { running, target, timeoutMs, signal } = stage;
  const { comesBackMs = 0 } = target.file.work ?? {};
  // An earlier job would take the steps of the next one, so that its fault comes at another step, and ends too early.
  if (running.workers?.mayHaveBacklog) {
    await sleep(Math.min(comesBackInMs(stage), RETRY_MS), undefined, { signal });
    await running.workers.untilIdle(BACKLOG_MS, signal);
  }
  const backMs = isRepeat ? Math.max(comesBackMs, RETRY_MS) : step.untilBack ? comesBackMs : 0;
  const quietMs = backMs + stretchedMs(step.quietMs, timeoutMs);
  await Promise.all([
    running.workers?.watch.untilSettled(quietMs, backMs + QUIET_TIMES_MAX * (quietMs - backMs), signal),
    step.untilBack && sleep(Math.min(comesBackMs, WHOLE_LEASE_MS_MAX), undefined, { signal }),
  ]);
  // Only then do calls without a name belong to the next operation.
  if (running.dependencies?.plans.late?.unnamed.size) await running.dependencies.late.settle(signal);
}

/**
 * Sends requests after faults in the work, and waits for their jobs. Else the next scenario would aim its faults at a
 * worker that is not back yet, or hit these jobs, and it would have to be repeated.
 */
export function withTheirJobs({ running, signal }: Stage, send: () => Promise<void>): Promise<void> {
  const { workers, dependencies } = running;
  const from = dependencies?.log.calls.length;
  const calledAt = (): number =>
    dependencies?.log.calls.slice(from).findLast((call) => dependencies.plans.isLate(siteOf(call)))?.at ?? 0;
  return workers?.untilIdle(BACKLOG_MS, signal, { send, calledAt }) ?? send();
}

/** Resolves when the job has ended without coming to the step of its fault, or when `signal` is aborted. */
export async function untilPassedBy({ running }: Stage, signal: AbortSignal): Promise<void> {
  while (!running.workers?.watch.hasPassedBy && !signal.aborted) await sleep(LOOK_EVERY_MS);
}

/** How long the jobs that a fault has met may still take to come back. */
export function comesBackInMs({ target, running, state }: Stage): number {
  const { comesBackMs } = target.file.work ?? {};
  if (comesBackMs === undefined || state.healedAt === undefined) return 0;
  return Math.max(0, state.healedAt + comesBackMs + (running.workers?.delayMs ?? 0) - performance.now());
}

export async function untilWorkIsBack(stage: Stage): Promise<void> {
  const ms = comesBackInMs(stage);
  if (ms > 0) await sleep(ms, undefined, { signal: stage.signal });
}
