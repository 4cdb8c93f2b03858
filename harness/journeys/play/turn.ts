/**
 * Gives a route a slice of time or a number of trials, and then interrupts it between two trials.
 * On resuming, finished trials are not run again.
 */
import type { TrialPlan } from "../../model/run/trial-plan.ts";

class TurnOver extends Error {}

interface Slice {
  /** The phase that runs. Its next slice reuses the results of this one. */
  readonly title: string;
  readonly ms?: number;
  readonly trials?: number;
  /** Whether the work is only a part of the phase, so that its results are kept even if it finishes. */
  readonly isPart?: boolean;
}

export class Turn<Result> {
  /** For each unfinished phase: the results of its trials so far, by their plans. */
  readonly #kept = new Map<string, ReadonlyMap<string, Result>>();
  #slice:
    | {
        readonly endsAt: number;
        trialsLeft: number;
        readonly earlier: Map<string, Result>;
        readonly results: Map<string, Result>;
      }
    | undefined;

  /** Runs `work` within the limits of the slice. Returns false if the phase has trials left. */
  async take(
    { title, ms = Infinity, trials = Infinity, isPart = false }: Slice,
    work: () => Promise<unknown>,
  ): Promise<boolean> {
    const results = new Map(this.#kept.get(title));
    this.#slice = { endsAt: performance.now() + ms, trialsLeft: trials, earlier: new Map(results), results };
    this.#kept.set(title, results);
    try {
      await work();
      return !isPart && this.#kept.delete(title);
    } catch (error) {
      if (!(error instanceof TurnOver)) throw error;
      return false;
    } finally {
      this.#slice = undefined;
    }
  }

  /** Ends the turn if its time is over. The caller must remember the work that it has done. */
  yieldIfLate(): void {
    if (this.#slice && performance.now() > this.#slice.endsAt) throw new TurnOver();
  }

  async play(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
    const [id, slice] = [JSON.stringify(plan), this.#slice];
    if (slice === undefined) return work();
    // A result stands for one trial only, because the rounds of a burst have equal plans.
    if (slice.earlier.delete(id)) return slice.results.get(id) as Result;
    if (performance.now() > slice.endsAt || slice.trialsLeft === 0) throw new TurnOver();
    slice.trialsLeft -= 1;
    const result = await work();
    slice.results.set(id, result);
    return result;
  }
}
