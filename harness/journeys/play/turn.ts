/**
 * Gives a route a time slice, and interrupts it between two trials when the time is up.
 * On resuming, finished trials are not run again.
 */
import type { TrialPlan } from "../../model/run/trial-plan.ts";

class TurnOver extends Error {}

export class Turn<Result> {
  #endsAt = Infinity;
  /** The trial results of the interrupted time slice. `#results` has those of the current one. */
  #earlier = new Map<string, Result>();
  #results = new Map<string, Result>();

  /** Runs `work` in a time slice of `mostMs`. Returns false if the time ran out first. */
  async take(mostMs: number, work: () => Promise<unknown>): Promise<boolean> {
    this.#endsAt = performance.now() + mostMs;
    this.#results = new Map();
    try {
      await work();
      this.#earlier = new Map();
      return true;
    } catch (error) {
      if (!(error instanceof TurnOver)) throw error;
      this.#earlier = this.#results;
      return false;
    } finally {
      this.#endsAt = Infinity;
    }
  }

  async play(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
    const id = JSON.stringify(plan);
    if (this.#earlier.has(id)) return this.#earlier.get(id) as Result;
    if (performance.now() > this.#endsAt) throw new TurnOver();
    const result = await work();
    if (this.#endsAt !== Infinity) this.#results.set(id, result);
    return result;
  }
}
