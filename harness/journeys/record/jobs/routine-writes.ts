/** Learns what a job or a start of the service writes even without work, such as a log row. */

import { differencesBetween, type StateChange, siteOfDifference } from "../../../model/run/state-changes.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { type JourneyRequest, writesIn } from "../journey-requests.ts";

export class RoutineWrites {
  /** The tables and columns that trials do not compare. */
  readonly ignored = new Set<string>();
  #changes: readonly StateChange[] | undefined;

  /** Runs the job twice, and keeps the writes of the second run. The first one may also process seeded rows. */
  async learn([first]: readonly JourneyRequest[], start: (from: Checkpoint) => Promise<JourneyRequest>): Promise<void> {
    if (first) this.#changes ??= (await start((await start(first.before)).settled)).changes;
  }

  without(changes: readonly StateChange[]): readonly StateChange[] {
    const routine = writesIn(this.#changes ?? []);
    return changes.filter((one) => writesIn([one]).some((write) => !routine.includes(write)));
  }

  /**
   * Makes trials ignore the tables and columns that every start writes, unless a request writes that table too.
   * Returns true if it ignores any that it did not ignore before.
   */
  ignoreIn(target: RestorableTarget, all: readonly JourneyRequest[]): boolean {
    const { size } = this.ignored;
    const ofRequests = new Set(all.flatMap(({ changes }) => changes.map(({ place }) => place)));
    const own = (this.#changes ?? []).filter(({ place }) => !ofRequests.has(place));
    for (const site of differencesBetween(own, [], {}).map(siteOfDifference)) {
      this.ignored.add(site);
      target.noise.varying[site] = "write";
    }
    return this.ignored.size > size;
  }
}
