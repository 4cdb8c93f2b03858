/**
 * Measures how long the phases take, and estimates the time of those that are left.
 * The first guess for a phase is its size, times its effort, times one play of the route. Each finished phase corrects
 * the guess for its kind. One route can correct it only a little, because its failure or its search may be the only one.
 */

import { CELLS, PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import { type Begun, type RouteList, SLOWER_MAX } from "./route-list.ts";

const USUAL_EFFORT = 1.3;
/** A guess weighs as much as this many plays of measured work. */
const GUESS_PLAYS = 20;
/** Within a phase, it weighs as much as this many finished parts. */
const GUESS_PARTS = 2;
/** The number of environments at work is an average over about this time. */
const RECENT_MS = 15_000;
/** A phase that has outrun its estimate still needs this share of the time that it has had. */
const OVERRUN_SHARE = 0.4;

const ERRORS = PHASES.find(({ situation }) => situation === "errors") as ListedPhase;
/** The phases that go at the pace of a route's first errors. */
const AFTER_ERRORS = new Set(
  PHASES.filter(
    (one) => one !== ERRORS && (one.situation === "errors" || CELLS[one.situation].follows?.includes(ERRORS.title)),
  ),
);

/** Both count plays, so that fast and slow routes can be compared. */
interface Sums {
  readonly measured: number;
  readonly guessed: number;
}

export class Costs {
  /** About how long a killed replica takes to start again. */
  restartMs = 0;
  /** About how many environments have been at work at a time. */
  parallel = 1;
  readonly #phases = new Map<ListedPhase, Sums>();

  get hasMeasured(): boolean {
    return this.#phases.size > 0;
  }

  noteTurn(ms: number, atWork: number): void {
    this.parallel += (atWork - this.parallel) * (1 - Math.exp(-ms / RECENT_MS));
  }

  noteFinished(list: RouteList, phase: ListedPhase): void {
    if (list.playMs === 0) return;
    const { measured = 0, guessed = 0 } = this.#phases.get(phase) ?? {};
    const [ms, guessMs] = [list.workOn(phase).ms, this.#guessMs(list, phase)];
    this.#phases.set(phase, {
      measured: measured + Math.min(ms, SLOWER_MAX * guessMs) / list.playMs,
      guessed: guessed + guessMs / list.playMs,
    });
  }

  leftMsOf(list: RouteList, phase: ListedPhase): number {
    const guessMs = this.#guessMs(list, phase);
    if (guessMs === 0) return 0;
    const { measured = 0, guessed = 0 } = this.#phases.get(phase) ?? {};
    const work = list.workOn(phase);
    if (work.isParked) return this.restartMs;
    const [ms, { done, all }] = [spentMsOf(work), work.parts.counts];
    const wholeMs = (guessMs * (measured + GUESS_PLAYS)) / (guessed + GUESS_PLAYS);
    if (done === 0 || list.openings.has(phase)) return Math.max(wholeMs - ms, OVERRUN_SHARE * ms);
    return ((all - done) * (ms + (GUESS_PARTS * wholeMs) / all)) / (done + GUESS_PARTS);
  }

  #guessMs(list: RouteList, phase: ListedPhase): number {
    const playMs = AFTER_ERRORS.has(phase) ? faultMsOf(list) : list.playMs;
    const trialMs = (phase.effort ?? USUAL_EFFORT) * playMs + (phase.restarts ? this.restartMs : 0);
    return (list.sizes.get(phase) ?? 0) * trialMs;
  }
}

/** About how long one play with a fault takes. A service may then wait for a lock, or be slow to recover. */
function faultMsOf(list: RouteList): number {
  const work = list.workOn(ERRORS);
  return Math.max(list.playMs, (spentMsOf(work) + GUESS_PARTS * list.playMs) / (work.trials + GUESS_PARTS));
}

function spentMsOf({ ms, since }: Begun): number {
  return ms + (since === undefined ? 0 : performance.now() - since);
}
