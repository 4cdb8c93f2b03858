/**
 * Counts how far the simulated users got, and derives the expected value of each sum. Memory does not grow with the
 * load.
 */
import { isRead, type Journey, type JourneyStep } from "./journey.ts";

export interface StepCounts {
  /** The number of users who got the expected (recorded) response at this step. */
  done: number;
  /** Users who stopped here. Their request may have taken effect, in whole or in part. */
  open: number;
  /** Users who stopped without sending this step. */
  unsent: number;
  /** Repeated requests, beyond each user's first. */
  repeats: number;
  /** Requests that got a server error or no response. */
  failed: number;
}

export interface Due {
  readonly least: number;
  readonly most: number;
}

export class Books {
  readonly #counts = new Map<JourneyStep, StepCounts>();

  of(step: JourneyStep): StepCounts {
    let counts = this.#counts.get(step);
    if (counts === undefined) {
      counts = { done: 0, open: 0, unsent: 0, repeats: 0, failed: 0 };
      this.#counts.set(step, counts);
    }
    return counts;
  }

  sum(name: keyof StepCounts, steps: Iterable<JourneyStep> = this.#counts.keys()): number {
    return [...steps].reduce((sum, step) => sum + this.of(step)[name], 0);
  }

  get stopped(): number {
    return this.sum("open") + this.sum("unsent");
  }

  /** The number of users who completed the journey. */
  finished({ steps }: Journey): number {
    return this.sum("done", steps.slice(-1));
  }

  /**
   * The expected range of the sum at `site`. With `isLate`, changes there cannot be assigned to a step, so a user who
   * stopped may have made any of them.
   */
  dueAt(site: string, journeys: readonly Journey[], isLate: boolean): Due {
    let [least, most] = [0, 0];
    const add = (sure: number, unsure: number, unit = 0): void => {
      least += sure * unit + unsure * Math.min(0, unit);
      most += sure * unit + unsure * Math.max(0, unit);
    };
    for (const journey of journeys) {
      const { steps, unit } = journey;
      const [finished, stopped] = [this.finished(journey), this.sum("open", steps) + this.sum("unsent", steps)];
      let rest = unit.get(site) ?? 0;
      for (const step of steps.filter((one) => !isRead(one))) {
        const { done, open } = isLate ? { done: finished, open: stopped } : this.of(step);
        add(done, open, step.unit.get(site));
        rest -= step.unit.get(site) ?? 0;
      }
      add(finished, stopped, rest);
    }
    return { least, most };
  }
}
