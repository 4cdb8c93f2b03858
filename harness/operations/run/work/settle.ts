/** Waits for background jobs, both within a scenario and before the final read of the effects. */
import { setTimeout as sleep } from "node:timers/promises";
import { stretchedMs } from "../../../model/run/load.ts";
import { siteOf } from "../../../model/run/outbound.ts";
import type { Step } from "../../../model/run/scenario.ts";
import type { Stage } from "../stage.ts";

/** Job libraries retry a failed job either within this time or much later. */
const RETRY_MS = 4_000;
/** Limit for the wait, in quiet periods, so that work that keeps failing cannot block its scenario. */
const QUIET_TIMES_MAX = 4;
/** The longest wait for the jobs of earlier scenarios to finish. */
const BACKLOG_MS = 15_000;
/**
 * A pause lasts for the whole lease, up to this limit. It cannot end sooner, because another job's steps can look like
 * a takeover.
 */
const WHOLE_LEASE_MS_MAX = 5_000;
const LOOK_EVERY_MS = 50;

/**
 * A scenario's first try does not wait for a failed job to be retried, so that all leases expire in parallel. That job
 * may then also hit the next fault. If the result is unclear, the scenario is repeated with the wait.
 */
export async function settle(stage: Stage, step: Extract<Step, { do: "settle" }>, isRepeat: boolean): Promise<void> {
  const { running, target, timeoutMs, signal } = stage;
  const { comesBackMs = 0 } = target.file.work ?? {};
  // Drain earlier jobs first. Their steps would count as those of the next job, so its fault would hit the wrong step
  // and end too early.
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
  // Wait for pending calls that name no operation, so that they are not attributed to the next one.
  if (running.dependencies?.plans.late?.unnamed.size) await running.dependencies.late.settle(signal);
}

/**
 * Sends requests after faults in background work, and waits for their jobs. Otherwise the next scenario's faults could
 * target a worker that is still down, or hit these jobs, and that scenario would need a repeat.
 */
export function withTheirJobs({ running, signal }: Stage, send: () => Promise<void>): Promise<void> {
  const { workers, dependencies } = running;
  const from = dependencies?.log.calls.length;
  const calledAt = (): number =>
    dependencies?.log.calls.slice(from).findLast((call) => dependencies.plans.isLate(siteOf(call)))?.at ?? 0;
  return workers?.untilIdle(BACKLOG_MS, signal, { send, calledAt }) ?? send();
}

/**
 * Resolves when the job has ended without reaching the step where the fault should fire, or when `signal` is aborted.
 */
export async function untilPassedBy({ running }: Stage, signal: AbortSignal): Promise<void> {
  while (!running.workers?.watch.hasPassedBy && !signal.aborted) await sleep(LOOK_EVERY_MS);
}

/** The remaining time within which jobs that a fault has hit may be retried. */
export function comesBackInMs({ target, running, state }: Stage): number {
  const { comesBackMs } = target.file.work ?? {};
  if (comesBackMs === undefined || state.healedAt === undefined) return 0;
  return Math.max(0, state.healedAt + comesBackMs + (running.workers?.delayMs ?? 0) - performance.now());
}

export async function untilWorkIsBack(stage: Stage): Promise<void> {
  const ms = comesBackInMs(stage);
  if (ms > 0) await sleep(ms, undefined, { signal: stage.signal });
}
