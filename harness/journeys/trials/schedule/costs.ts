/**
 * Measures how long the phases take, and estimates the time of those that are left.
 * The first guess for a phase is its size, times its effort, times one play of the route. Each finished phase corrects
 * the guess for its kind, and all of them together correct it for the kinds that have not run yet.
 */
import type { ListedPhase } from "../listed-phase.ts";
import type { RouteList } from "./route-list.ts";

const USUAL_EFFORT = 1.3;
/** A guess weighs as much as this many plays of measured work. */
const GUESS_PLAYS = 5;
/** The number of environments at work is an average over about this time. */
const RECENT_MS = 15_000;
/** A phase that has outrun its estimate still needs this share of the time that it has had. */
const OVERRUN_SHARE = 0.4;

interface Sums {
  measuredMs: number;
  guessedMs: number;
}

export class Costs {
  /** About how long a killed replica takes to start again. */
  restartMs = 0;
  /** About how many environments have been at work at a time. */
  parallel = 1;
  readonly #phases = new Map<ListedPhase, Sums>();
  readonly #all: Sums = { measuredMs: 0, guessedMs: 0 };

  get hasMeasured(): boolean {
    return this.#all.measuredMs > 0;
  }

  noteTurn(ms: number, atWork: number): void {
    this.parallel += (atWork - this.parallel) * (1 - Math.exp(-ms / RECENT_MS));
  }

  noteFinished(list: RouteList, phase: ListedPhase): void {
    const own = this.#phases.get(phase) ?? { measuredMs: 0, guessedMs: 0 };
    this.#phases.set(phase, own);
    for (const sums of phase.restarts ? [own] : [own, this.#all]) {
      sums.measuredMs += list.workOn(phase).ms;
      sums.guessedMs += this.#guessMs(list, phase);
    }
  }

  leftMsOf(list: RouteList, phase: ListedPhase): number {
    const guessMs = this.#guessMs(list, phase);
    if (guessMs === 0) return 0;
    const priorMs = GUESS_PLAYS * list.playMs;
    const corrected = ({ measuredMs, guessedMs }: Sums, usual: number): number =>
      (measuredMs + usual * priorMs) / (guessedMs + priorMs);
    const overall = phase.restarts ? 1 : corrected(this.#all, 1);
    const { ms: earlierMs, since, trials } = list.workOn(phase);
    const ms = earlierMs + (since === undefined ? 0 : performance.now() - since);
    const times = corrected(this.#phases.get(phase) ?? { measuredMs: 0, guessedMs: 0 }, overall);
    const [size, byGuessMs] = [list.sizes.get(phase) ?? 0, times * guessMs - ms];
    // The route's own trials say more than the guess, once there are a few.
    const byPaceMs = (ms * Math.max(0, size - trials)) / Math.max(1, trials);
    const share = trials / (trials + GUESS_PLAYS);
    return Math.max(share * byPaceMs + (1 - share) * byGuessMs, OVERRUN_SHARE * ms);
  }

  #guessMs({ sizes, playMs }: RouteList, phase: ListedPhase): number {
    const trialMs = (phase.effort ?? USUAL_EFFORT) * playMs + (phase.restarts ? this.restartMs : 0);
    return (sizes.get(phase) ?? 0) * trialMs;
  }
}
