/** Lets a phase run until its turn is over, and interrupts it between two trials. It later goes on without playing those again. */
import type { TrialPlan } from "../../model/run/trial-plan.ts";

export class TurnOver extends Error {}

interface Slice {
  /** The phase that runs. Its next slice reuses the results of this one. */
  readonly title: string;
  isOver(): boolean;
  onTrial?(): void;
  /**
   * A phase adds slow work to this list, and that work is done at the end of the run.
   * If the list is undefined, the phase must do the work at once.
   */
  readonly postponed?: (() => Promise<unknown>)[] | undefined;
}

export class Turn<Result> {
  /** For each unfinished phase: the results of its trials so far, by their plans. The rounds of a burst have equal plans. */
  readonly #kept = new Map<string, Map<string, readonly Result[]>>();
  #slice: (Slice & { readonly earlier: Map<string, Result[]>; hasPlayed: boolean }) | undefined;

  /** Runs `work` until the slice is over. Returns false if the phase has trials left. */
  async take(slice: Slice, work: () => Promise<unknown>): Promise<boolean> {
    const results = this.#kept.get(slice.title) ?? new Map<string, readonly Result[]>();
    this.#kept.set(slice.title, results);
    this.#slice = { ...slice, earlier: new Map([...results].map(([id, all]) => [id, [...all]])), hasPlayed: false };
    try {
      await work();
      return this.#kept.delete(slice.title);
    } catch (error) {
      if (!(error instanceof TurnOver)) throw error;
      return false;
    } finally {
      this.#slice = undefined;
    }
  }

  get postponed(): Slice["postponed"] {
    return this.#slice?.postponed;
  }

  /** Ends the turn now. The caller must remember the work that it has done. */
  yield(): never {
    throw new TurnOver();
  }

  yieldIfOver(): void {
    if (this.#slice?.isOver()) this.yield();
  }

  async play(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
    const [id, slice] = [JSON.stringify(plan), this.#slice];
    if (slice === undefined) return work();
    const earlier = slice.earlier.get(id) ?? [];
    if (earlier.length > 0) return earlier.shift() as Result;
    // Each turn plays a trial, because the probes before it may take longer than a turn.
    if (slice.hasPlayed) this.yieldIfOver();
    const result = await work();
    slice.hasPlayed = true;
    slice.onTrial?.();
    const results = this.#kept.get(slice.title);
    results?.set(id, [...(results.get(id) ?? []), result]);
    return result;
  }
}
