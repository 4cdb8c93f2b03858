/** Lets a phase run until its turn is over, and interrupts it between two trials. It later goes on without playing those again. */
import type { TrialPlan } from "../../model/run/trial-plan.ts";

class TurnOver extends Error {}

interface Slice {
  /** The phase that runs. Its next slice reuses the results of this one. */
  readonly title: string;
  isOver(): boolean;
  onTrial?(): void;
}

export class Turn<Result> {
  /** For each unfinished phase: the results of its trials so far, by their plans. */
  readonly #kept = new Map<string, ReadonlyMap<string, Result>>();
  #slice: (Slice & { readonly earlier: Map<string, Result>; readonly results: Map<string, Result> }) | undefined;

  /** Runs `work` until the slice is over. Returns false if the phase has trials left. */
  async take(slice: Slice, work: () => Promise<unknown>): Promise<boolean> {
    const { title } = slice;
    const results = new Map(this.#kept.get(title));
    this.#slice = { ...slice, earlier: new Map(results), results };
    this.#kept.set(title, results);
    try {
      await work();
      return this.#kept.delete(title);
    } catch (error) {
      if (!(error instanceof TurnOver)) throw error;
      return false;
    } finally {
      this.#slice = undefined;
    }
  }

  /** Ends the turn if its time is over. The caller must remember the work that it has done. */
  yieldIfLate(): void {
    if (this.#slice?.isOver()) throw new TurnOver();
  }

  async play(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
    const [id, slice] = [JSON.stringify(plan), this.#slice];
    if (slice === undefined) return work();
    // A result stands for one trial only, because the rounds of a burst have equal plans.
    if (slice.earlier.delete(id)) return slice.results.get(id) as Result;
    if (slice.isOver()) throw new TurnOver();
    const result = await work();
    slice.onTrial?.();
    slice.results.set(id, result);
    return result;
  }
}
