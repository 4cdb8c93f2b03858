/** Automatic repeats of an inconclusive scenario. The judge requests a repeat, and the runner executes it. */

/**
 * How a repeat can resolve an inconclusive result:
 * - `run-again`: the run did not produce the situation, or its own load caused timeouts. For these reasons, only the
 *   last try counts.
 * - `retry-keys`: clients stopped without a final response. They retry when nothing else runs.
 *
 * Without a remedy, the result stays inconclusive: harm may be hidden, and only the user can change that.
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
  /** The operations from earlier tries that the repeat retries before it starts. This applies to every `remedy`. */
  readonly operations: readonly string[];
}
