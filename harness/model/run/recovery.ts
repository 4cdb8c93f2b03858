/** Defines when a replica has recovered from the faults of a scenario. The runner and the judge share these rules. */

import { meantStatus } from "../target/inner-error.ts";
import type { Micros, Outcome } from "../target/operation.ts";
import { RECOVERY_MS } from "./tolerances.ts";

/** A health check that sends new operations to one replica after the last fault of a scenario. */
export interface RecoveryCheck {
  readonly replica: number;
  /** Ids of the attempts, in order. */
  readonly attempts: readonly string[];
  /** Enough consecutive attempts succeeded. */
  readonly hasRecovered: boolean;
  /** The replica's pools can hold at most this many connections that the scenario cut. */
  readonly deadConnections: number;
  /**
   * How many of the first attempts were sent concurrently. The rest were sent one at a time. Absent if not recorded.
   */
  readonly together?: number;
}

export interface Probe {
  readonly invokedAt: Micros;
  readonly outcome: Outcome;
}

export function recoversWithinMs(patienceMs: number | undefined): number {
  return Math.max(RECOVERY_MS, patienceMs ?? 0);
}

/**
 * Returns the failed requests that cannot be blamed on the time to reconnect or on a dead pooled connection. `failed`
 * must be sorted by time.
 */
export function lateFailures<Failed extends Probe>(
  failed: readonly Failed[],
  deadConnections: number,
  withinMs: number,
): readonly Failed[] {
  const deadline = (failed[0]?.invokedAt ?? 0) + withinMs * 1000;
  return failed.filter(({ invokedAt, outcome }, index) => {
    // A dead connection fails immediately, so it cannot be the cause of a timeout.
    const isTimeout = outcome.kind === "indeterminate" && outcome.reason === "timeout";
    return invokedAt >= deadline && (isTimeout || index >= deadConnections);
  });
}

/**
 * Whether the response is an authentication error or a rate limit. Neither says anything about the replica's health.
 */
export function isAboutTheCaller({ outcome }: Probe): boolean {
  return outcome.kind === "responded" && [401, 403, 429].includes(meantStatus(outcome));
}
