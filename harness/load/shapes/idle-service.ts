/**
 * Waits until the service has emptied its queues. A request whose client has given up can still take effect, and would
 * slow down the next step.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { describe } from "../../model/target/operation.ts";
import { endedProcessOf } from "../../service/running-target.ts";
import { latencyLimitOf } from "../thresholds.ts";
import type { PacedLoad } from "./running-load.ts";

/** Longer than a minute, because a rate limit often counts by the minute. */
export const IDLE_WITHIN_MS = 90_000;
const PAUSE_MS = 250;

export type Idle =
  /** `marker` belongs to the last plain operation, whose effect must appear in the ground truth. */
  | { readonly marker: string; readonly latencyMs: number; readonly down: null }
  | { readonly marker: null; readonly latencyMs: number; readonly down: string };

/**
 * Resolves when each replica has served a new operation within the latency limit. `usualMs` is the latency before the
 * load. `onDown` is called for each failed or slow try.
 */
export async function untilIdle(load: PacedLoad, usualMs = Infinity, onDown?: (down: string) => void): Promise<Idle> {
  const { clients, stage, plan, signal } = load;
  await clients.settled();
  const endAt = performance.now() + IDLE_WITHIN_MS;
  const limitMs = Math.max(latencyLimitOf(plan.thresholds) / 1000, 3 * usualMs);
  let idle: Idle = { marker: null, latencyMs: 0, down: "the service has no replica" };
  for (const { number } of load.replicas) {
    for (;;) {
      if (signal.aborted) return { marker: null, latencyMs: 0, down: "the load has ended" };
      const from = performance.now();
      const sent = await clients.sendPlain(load.patientTransport, number);
      const { outcome, result, marker, latencyMs = performance.now() - from } = sent;
      if (result === "success" && latencyMs <= limitMs) {
        idle = { marker, latencyMs, down: null };
        break;
      }
      const down = `a plain request to replica ${number} got ${describe(outcome)} after ${Math.round(latencyMs)} ms`;
      if (
        result === "refused" ||
        load.remote?.whyStopped ||
        endedProcessOf(stage.running) !== null ||
        performance.now() > endAt
      )
        return { marker: null, latencyMs, down };
      onDown?.(down);
      await sleep(PAUSE_MS);
    }
  }
  return idle;
}
