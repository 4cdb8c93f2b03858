/** What a run does itself about an inconclusive scenario. The judge asks for a repeat, and the runner makes it. */

/**
 * - `run-again`: the run failed to arrange the situation, or its own load caused timeouts. Only the last try counts for
 *   such a reason.
 * - `retry-keys`: clients stopped without a final response. They retry when nothing else runs.
 *
 * A reason without a remedy stays: harm may be hidden, and only the user can change that.
 */
export type Remedy = "run-again" | "retry-keys";

/** Why a scenario is inconclusive. */
export interface Reason {
  readonly text: string;
  readonly remedy?: Remedy | undefined;
}

export interface Repeat {
  readonly remedy: Remedy;
  readonly reason: string;
  /** These operations of earlier tries are retried first, whatever the remedy. */
  readonly operations: readonly string[];
}
