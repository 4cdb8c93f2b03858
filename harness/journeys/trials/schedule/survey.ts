/** The order of the first clean plays of a recording. A route can have trials as soon as its own have ended. */
import type { Stretch } from "../../record/find-writers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { mostUrgentFirst } from "./route-order.ts";

export class Survey {
  /** The most urgent first. */
  readonly stretches: readonly Stretch[];
  readonly #writing: Stretch;
  readonly #open: Set<Stretch>;

  /** `stretches`: in the order of the journey. */
  constructor(stretches: readonly Stretch[]) {
    const all = stretches.flat();
    this.stretches = mostUrgentFirst(stretches, (one) => one, all);
    this.#writing = all.filter(({ changes }) => changes.length > 0);
    this.#open = new Set(this.stretches);
  }

  /** Its clean plays are still to come. */
  isOpen(name: string): boolean {
    return [...this.#open].some((stretch) => stretch.some((one) => one.name === name));
  }

  /** A snapshot has one line for all requests of a route, so it can only be compared with all of them. */
  hasOpenLine(request: JourneyRequest): boolean {
    return this.#writing.some((one) => sharesLine(one, request) && this.isOpen(one.name));
  }

  /** Plays the stretch, and those that its trials need. A quick run tests a job on the first route that starts it. */
  async play(stretch: Stretch, hasSnapshot: boolean, playClean: (one: Stretch) => Promise<unknown>): Promise<void> {
    const writing = this.#writing;
    const needed = stretch
      .filter((own) => writing.includes(own))
      .flatMap((own) => [
        writing.find((one) => jobOf(own) !== "" && jobOf(one) === jobOf(own)),
        ...writing.filter((one) => hasSnapshot && sharesLine(one, own)),
      ]);
    for (const one of this.#open) {
      if (one !== stretch && !one.some((request) => needed.includes(request))) continue;
      await playClean(one);
      this.#open.delete(one);
    }
  }
}

function sharesLine(one: JourneyRequest, other: JourneyRequest): boolean {
  return one.route === other.route || one.formerRoute === other.formerRoute;
}

function jobOf({ ofJobs = [] }: JourneyRequest): string {
  return [...new Set(ofJobs)].sort().join();
}
