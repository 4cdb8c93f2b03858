/** Measures how long the phases take, and estimates the time that the rest of a run needs. */
import type { ListedPhase } from "../listed-phase.ts";

/** The plays of a phase that states none. Most such phases apply only to a request that promises "once". */
const USUAL_PLAYS = { once: 2.5, other: 0.3 };

export class Costs {
  /** About how long a killed replica takes to start again. */
  restartMs = 0;
  readonly #phases = new Map<string, { ms: number; count: number }>();
  readonly #all = { ms: 0, plays: 0, sharedMs: 0 };

  /** Records one slice of a phase. `isDone`: the route has finished the phase with it. `atWork`: the busy environments. */
  note(
    phase: ListedPhase,
    isOnce: boolean,
    { ms, plays, isDone, atWork }: { ms: number; plays: number; isDone: boolean; atWork: number },
  ): void {
    const id = `${isOnce} ${phase.title}`;
    const sum = this.#phases.get(id) ?? { ms: 0, count: 0 };
    if (isDone) this.#phases.set(id, { ms: sum.ms + ms, count: sum.count + 1 });
    this.#all.ms += ms;
    this.#all.sharedMs += ms * atWork;
    this.#all.plays += plays;
  }

  /** The time that one route still needs for these phases. 0 before the first trial. */
  msOf(phases: readonly ListedPhase[], isOnce: boolean): number {
    const playMs = this.#all.ms / Math.max(1, this.#all.plays);
    const restartMs = isOnce && playMs > 0 ? this.restartMs : 0;
    const each = phases.map(({ title, restarts, plays = USUAL_PLAYS[isOnce ? "once" : "other"] }) => {
      // The guess counts as one measurement, so that one slow route does not stand for all.
      const { ms, count } = this.#phases.get(`${isOnce} ${title}`) ?? { ms: 0, count: 0 };
      return (ms + plays * playMs + (restarts ? restartMs : 0)) / (count + 1);
    });
    // Only one environment can work on a route, so count those that have had work, and not those that run.
    return each.reduce((sum, ms) => sum + ms, 0) / Math.max(1, this.#all.sharedMs / Math.max(1, this.#all.ms));
  }
}
