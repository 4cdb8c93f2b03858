/** Learns what each start writes even without a due row, such as a line in a log. That is no work of its job. */

import { differencesBetween, type StateChange, siteOfDifference } from "../../../model/run/state-changes.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { type JourneyRequest, writesIn } from "../journey-requests.ts";

export class RoutineWrites {
  /** The tables and columns that trials do not compare. */
  readonly ignored = new Set<string>();
  #changes: readonly StateChange[] | undefined;

  /** It takes two starts, because the first may find seeded rows that are due. */
  async learn([first]: readonly JourneyRequest[], start: (from: Checkpoint) => Promise<JourneyRequest>): Promise<void> {
    if (first) this.#changes ??= (await start((await start(first.before)).settled)).changes;
  }

  without(changes: readonly StateChange[]): readonly StateChange[] {
    const routine = writesIn(this.#changes ?? []);
    return changes.filter((one) => writesIn([one]).some((write) => !routine.includes(write)));
  }

  /** Two starts rightly make these writes twice. The tables of requests stay compared. Returns true for a new one. */
  ignoreIn(target: RestorableTarget, all: readonly JourneyRequest[]): boolean {
    const { size } = this.ignored;
    const ofRequests = new Set(all.flatMap(({ changes }) => changes.map(({ place }) => place)));
    const own = (this.#changes ?? []).filter(({ place }) => !ofRequests.has(place));
    for (const site of differencesBetween(own, [], {}).map(siteOfDifference)) {
      this.ignored.add(site);
      target.varying[site] = "write";
    }
    return this.ignored.size > size;
  }
}
