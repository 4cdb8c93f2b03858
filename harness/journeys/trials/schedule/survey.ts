/** Schedules the first baseline runs of a recording. A route's trials can start as soon as its own baseline is done. */
import type { Stretch } from "../../record/find-writers.ts";
import type { JourneyRequest } from "../../record/journey-requests.ts";
import { mostUrgentFirst } from "./route-order.ts";

export class Survey {
  /** The recording, split into groups of consecutive requests. The riskiest of the selected routes come first. */
  readonly stretches: readonly Stretch[];
  readonly #writing: Stretch;
  readonly #open: Set<Stretch>;

  /** `stretches` are groups of consecutive requests, in the order of the recording. */
  constructor(stretches: readonly Stretch[], isSelected: (request: JourneyRequest) => boolean) {
    const all = stretches.flat();
    const rankOf = (stretch: Stretch): number => (stretch.some(isSelected) ? 0 : 1);
    this.stretches = mostUrgentFirst(stretches, (one) => one, all).toSorted(
      (one, other) => rankOf(one) - rankOf(other),
    );
    this.#writing = all.filter(({ changes }) => changes.length > 0);
    this.#open = new Set(this.stretches);
  }

  /** Whether the request with this name still waits for its baseline run. */
  isOpen(name: string): boolean {
    return [...this.#open].some((stretch) => stretch.some((one) => one.name === name));
  }

  /**
   * Whether any request to the same route still waits for its baseline.
   * They share one snapshot entry, so they must be compared together.
   */
  hasOpenLine(request: JourneyRequest): boolean {
    return this.#writing.some((one) => sharesLine(one, request) && this.isOpen(one.name));
  }

  /**
   * Runs the baselines of a group of requests, and of the requests that its trials depend on: the first one that starts
   * the same background job, and those that share its snapshot entry.
   */
  async play(stretch: Stretch, hasSnapshot: boolean, playBaselines: (one: Stretch) => Promise<unknown>): Promise<void> {
    const writing = this.#writing;
    const needed = stretch
      .filter((own) => writing.includes(own))
      .flatMap((own) => [
        writing.find((one) => jobOf(own) !== "" && jobOf(one) === jobOf(own)),
        ...writing.filter((one) => hasSnapshot && sharesLine(one, own)),
      ]);
    for (const one of this.#open) {
      if (one !== stretch && !one.some((request) => needed.includes(request))) continue;
      await playBaselines(one);
      this.#open.delete(one);
    }
  }
}

function sharesLine(one: JourneyRequest, other: JourneyRequest): boolean {
  return one.route === other.route || one.snapshotLine === other.snapshotLine;
}

function jobOf({ ofJobs = [] }: JourneyRequest): string {
  return [...new Set(ofJobs)].sort().join();
}
