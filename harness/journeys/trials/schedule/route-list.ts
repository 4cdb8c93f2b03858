/** The lists of one route's cells, and how far each has got. All environments share it. */

import { remembered } from "../../../core/remembered.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import { Findings } from "../../play/findings.ts";
import { CELLS, PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import { REPEATS } from "../columns/retry/phases.ts";
import { SharedParts } from "./shared-parts.ts";

const BY_TITLE = new Map(PHASES.map((one) => [one.title, one]));

/** In the average time of a play, the baseline's time counts as this many measured plays. */
const BASELINE_WEIGHT = 10;
/** One measurement counts as at most this many times what was expected. */
export const SLOWER_MAX = 3;

/**
 * The first pass plays the likeliest trials of these columns: a paused duplicate, an error after each commit, and a race
 * for each contested column. A key stops a duplicate, so only that race shows a lost update.
 */
export const FIRST_PASS: readonly SituationId[] = ["at-once", "errors", "races"];

/** Which trials a route gets. Only a route that `--since` has not selected gets fewer than all. */
export type Depth = "repeat" | "first-pass" | "all";

/** The work that a phase has had so far. */
export interface Begun {
  /** The environment that has its setups and results. Others can only help with its parts. */
  by: object | undefined;
  readonly parts: SharedParts;
  /** Functions that finish the postponed trials. These trials wait, because confirming them needs a slow restart. */
  readonly postponed: (() => Promise<unknown>)[];
  /** Whether the phase has only postponed trials left. Later phases of the same scorecard cell may then start. */
  isParked?: boolean;
  trials: number;
  turns: number;
  /** The time of its finished turns, and of the parts that helpers have played. */
  ms: number;
  /** When its current turn began. */
  since?: number | undefined;
}

export class RouteList {
  depth: Depth = "all";
  /** Whether the route has a row in the report, although it gets fewer than all trials. */
  isListed = false;
  /** The titles of the finished phases. */
  readonly done = new Set<string>();
  /** What earlier runs have finished (single trials, parts of a phase, or whole phases), each with its result. */
  readonly finishedEarlier = new Map<string, unknown>();
  /** The titles of the phases whose opening (the trials most likely to find a defect) an earlier run has played. */
  openedEarlier: readonly string[] = [];
  /** The scorecard column of each trial that earlier runs have played. */
  playedEarlier: readonly SituationId[] = [];
  readonly findings = new Findings();
  /** About how many trials each phase has. Absent until the route has had its baselines. */
  readonly sizes = new Map<ListedPhase, number>();
  /** The phases whose opening (the trials most likely to find a defect) has not run yet. */
  readonly openings = new Set<ListedPhase>();
  /** The phases whose opening this run has played. */
  readonly opened = new Set<ListedPhase>();
  /** The cells on which an environment works right now. */
  readonly busy = new Set<SituationId>();
  /** How many environments help with a part right now. */
  helpers = 0;
  /** About how long a baseline of the route has taken. */
  baselineMs = 0;
  /** What is at stake, compared with other routes. */
  weight = 1;
  /** Whether all other routes go first, as for a page view or a sign-up. */
  isLast = false;
  /** The list of the first request to the same route, if this is a later one. Both share a row of the scorecard. */
  first: RouteList | undefined;
  /** The route on which `--quick` tests the job that this one starts too. */
  jobOwner: { readonly name: string; readonly list: RouteList } | undefined;
  /** The timestamps that must not be moved. */
  readonly keptTimes = new Set<string>();
  /** How often the lists were scheduled again. Work on the baselines of an earlier generation does not count. */
  generation = 0;
  readonly #begun = new Map<ListedPhase, Begun>();
  readonly #played = { count: 0, ms: 0 };

  get isSelected(): boolean {
    return this.depth === "all";
  }

  /** Whether the phase is unfinished, and the route's `depth` includes it. */
  needs(phase: ListedPhase): boolean {
    const { title, situation } = phase;
    if (this.done.has(title)) return false;
    if (this.isSelected || title === REPEATS) return true;
    if (this.depth === "repeat" || !FIRST_PASS.includes(situation)) return false;
    // A cell's phases run in order, so a phase is also needed if a later one still has its opening to play.
    const open = this.openIn(situation);
    return open.slice(open.indexOf(phase)).some((one) => this.openings.has(one));
  }

  /**
   * Whether other routes go first in this column. They do if the route's first request has already failed there. The
   * column `at-once` is not postponed for that reason, because the races and errors wait for it.
   */
  isLastIn(situation: SituationId): boolean {
    return this.isLast || (situation !== "at-once" && Boolean(this.first?.findings.hasFailedIn(situation)));
  }

  /** About how long one play of the route takes. */
  get playMs(): number {
    return (this.#played.ms + BASELINE_WEIGHT * this.baselineMs) / (this.#played.count + BASELINE_WEIGHT);
  }

  /** Takes the time of a turn. The waits of one failure must not pass for the pace of all trials. */
  notePlays(count: number, ms: number): void {
    this.#played.ms += Math.min(ms, SLOWER_MAX * count * this.playMs);
    this.#played.count += count;
  }

  workOn(phase: ListedPhase): Begun {
    return remembered(this.#begun, phase, () => ({
      by: undefined,
      parts: new SharedParts(),
      postponed: [],
      trials: 0,
      turns: 0,
      ms: 0,
    }));
  }

  /** Lets any environment begin the phases again that this one has left unfinished. */
  release(environment: object): void {
    for (const [phase, { by }] of this.#begun) if (by === environment) this.#begun.delete(phase);
  }

  /** Schedules finished phases again, with all of their parts. */
  undo(titles: readonly string[]): void {
    this.#reopenFirstPass();
    for (const phase of PHASES.filter(({ title }) => titles.includes(title))) {
      this.done.delete(phase.title);
      this.#begun.delete(phase);
    }
  }

  /** Schedules all phases again. */
  reopen(): void {
    this.generation += 1;
    this.done.clear();
    this.finishedEarlier.clear();
    this.#begun.clear();
    this.#reopenFirstPass();
  }

  /** Schedules an unselected route's openings again. A selected route replays those trials with its full phases. */
  #reopenFirstPass(): void {
    if (!this.isSelected) for (const phase of this.opened) this.openings.add(phase);
  }

  openIn(situation: SituationId): readonly ListedPhase[] {
    return PHASES.filter((one) => one.situation === situation && !this.done.has(one.title));
  }

  /** The phases that may run now: the next one of each cell, and those that only give their reason. */
  get ready(): readonly ListedPhase[] {
    return PHASES.filter((phase) => !this.busy.has(phase.situation) && this.isDue(phase));
  }

  /** Whether the phase is open, and waits for no other one. */
  isDue(phase: ListedPhase): boolean {
    const { title, situation, after = [] } = phase;
    if (!this.needs(phase)) return false;
    if (title === REPEATS || this.sizes.get(phase) === 0) return true;
    const { follows = [] } = CELLS[situation];
    const isPast = (one: ListedPhase): boolean =>
      this.done.has(one.title) ||
      this.findings.hasFailedIn(one.situation) ||
      (this.openings.has(phase) && !this.openings.has(one));
    return (
      this.openIn(situation).find((one) => one === phase || !this.workOn(one).isParked) === phase &&
      [REPEATS, ...after].every((one) => this.done.has(one)) &&
      follows.flatMap((one) => BY_TITLE.get(one) ?? []).every(isPast)
    );
  }

  /** The phases that have begun in another environment than this one, and have a free part. */
  sharedWith(environment: object): readonly ListedPhase[] {
    return [...this.#begun].flatMap(([phase, { by, parts }]) =>
      by && by !== environment && parts.hasFree ? phase : [],
    );
  }

  /** Counts the trials that a cell has had, and estimates those that are left. */
  progressOf(situation: SituationId): { readonly played: number; readonly left: number } {
    const trialsOf = (phase: ListedPhase): number => this.#begun.get(phase)?.trials ?? 0;
    const played = PHASES.reduce((sum, one) => sum + (one.situation === situation ? trialsOf(one) : 0), 0);
    const left = this.openIn(situation).reduce(
      (sum, one) => sum + Math.max(0, (this.sizes.get(one) ?? 0) - trialsOf(one)),
      0,
    );
    const earlier = this.playedEarlier.filter((one) => one === situation).length;
    return { played: earlier + played, left: Math.max(1, Math.round(left)) };
  }
}
