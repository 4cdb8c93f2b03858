/**
 * The pending work of all routes of a recorded test, and its order. All parallel environments share one agenda.
 *
 * The trials that most likely find harm go first: see `STAGES`. Within a stage, the cell with the highest value per
 * second goes first. A failed cell keeps its place, because a trivial failure may come before a serious one.
 */

import { onceFor } from "../../../core/once-for.ts";
import { remembered } from "../../../core/remembered.ts";
import type { ScenarioChoice } from "../../../model/run/route-choice.ts";
import { SITUATION_IDS, type SituationId } from "../../../model/run/scorecard.ts";
import type { Findings } from "../../play/findings.ts";
import { isPage } from "../../record/journey-requests.ts";
import { CELLS, PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import { REPEATS } from "../columns/retry/phases.ts";
import type { JourneyRoute, Opening } from "../journey-route.ts";
import type { KeyChecks } from "../keys/key-checks.ts";
import type { ProgressNotes } from "../progress-notes.ts";
import { Costs } from "./costs.ts";
import { RouteList } from "./route-list.ts";

/** A phase that takes longer than this yields to the others. */
export const TURN_MS = 15_000;
/** Other environments can do the rest, so the first one prefers the work that only it can do. This counts for each of them. */
const ONLY_FIRST_TIMES = 5;
/**
 * A long run starts with an extra round, which plays only the trials most likely to find a defect on each route. If the
 * run's estimated time is below this limit, it skips that round, which would only add control runs and waits.
 */
const SHORT_RUN_MS = 2 * TURN_MS;
/** A safety factor for the estimated time to explore an object's states, because that time is hard to predict. */
const SEARCH_MARGIN = 2;

const STAGES = {
  /** Phases that have no trial to play on a route. They only record why they have none. */
  reasons: 0,
  repeats: 1,
  /**
   * The trials of each route that are most likely to find a defect: a duplicate while the first request is paused, an
   * error after each commit, and one time slice of races.
   */
  openings: 2,
  rest: 3,
  /**
   * Work that can wait: searches of an object's states, trials that restart the service, and trials of page views. It
   * also includes the remaining trials of sign-up routes, and of routes that write only logs.
   */
  last: 4,
  /** Helping with one part of a phase that another environment has begun. */
  help: 5,
};
/**
 * The order of the scorecard columns in the `openings` stage, cheapest first. Low-priority routes (such as sign-ups),
 * and phases that need a second time slice, wait until the other phases of that stage have had their first slice.
 */
const OPENINGS: readonly SituationId[] = ["at-once", "errors", "races"];
const SEARCHES = PHASES.filter(({ searches }) => searches);

/** Lists the scorecard columns that a cell must wait for. These contain the phases that the cell's `follows` names. */
const earlierCellsOf = onceFor(({ follows = [] }: (typeof CELLS)[SituationId]): readonly SituationId[] => [
  ...new Set(PHASES.flatMap((one) => (follows.includes(one.title) ? one.situation : []))),
]);

export interface Task {
  readonly phase: ListedPhase;
  readonly route: JourneyRoute;
  /** Only one part of a phase that another environment has begun. */
  readonly isHelp?: true;
}

export class Agenda {
  readonly #lists = new Map<string, RouteList>();
  readonly costs = new Costs();
  readonly opening: Opening = { pairsByColumn: new Map() };

  readonly keyChecks: KeyChecks;
  /** The selection made by `--only` or `--except`. If it is undefined, all kinds of trials run. */
  readonly choice: ScenarioChoice | undefined;

  /** Whether every route of the first recording has had its baseline runs. */
  isSurveyed = false;
  /** Whether only kills are left, so that a restart may end the sessions. */
  isLastRound = false;
  /** The first environment. Only it goes on with the phases that it has begun. */
  first: object | undefined;
  /** How many further environments take work. */
  helpers = 0;
  /** Hears of the progress of the trials. Absent if nothing listens. */
  progress: ProgressNotes | undefined;
  /** With `--since`: also selects the routes that have failed or differ from the snapshot. Call between turns. */
  selectMore: (() => void) | undefined;

  /** The routes whose recorded request still does not work after a service restart and a new recording. */
  readonly unrecoverable = new Set<string>();

  constructor(keyChecks: KeyChecks, choice: ScenarioChoice | undefined) {
    this.keyChecks = keyChecks;
    this.choice = choice;
  }

  listOf(route: string): RouteList {
    return remembered(this.#lists, route, () => new RouteList());
  }

  nameOf(list: RouteList): string | undefined {
    return [...this.#lists].find(([, one]) => one === list)?.[0];
  }

  get doneCount(): number {
    return [...this.#lists.values()].reduce((sum, { done }) => sum + done.size, 0);
  }

  /** How many environments play trials right now. */
  get atWork(): number {
    return [...this.#lists.values()].reduce((sum, { busy, helpers }) => sum + busy.size + helpers, 0);
  }

  doneOn(route: string): Set<string> {
    return this.listOf(route).done;
  }

  findingsOf(route: string): Findings {
    return this.listOf(route).findings;
  }

  release(environment: object): void {
    for (const list of this.#lists.values()) list.release(environment);
  }

  /**
   * Schedules a route's trials again if a failure that cut them short has turned out to be noise.
   * Returns whether any route was rescheduled.
   */
  reopen(): boolean {
    const lists = [...this.#lists.values()].filter(
      ({ findings, busy, helpers }) => busy.size + helpers === 0 && findings.dropExplained(),
    );
    for (const list of lists) list.reopen();
    for (const name of lists.flatMap((list) => this.nameOf(list) ?? [])) this.progress?.reopen(name);
    return lists.length > 0;
  }

  skipOpeningsIfShort(): void {
    if (!this.isSurveyed || this.leftMs >= SHORT_RUN_MS) return;
    for (const list of [...this.#lists.values()].filter(({ isSelected }) => isSelected))
      for (const phase of list.openings) if (list.workOn(phase).by === undefined) list.openings.delete(phase);
  }

  /** Sorts the tasks, the best first. `extraMs` is the time that an environment needs to get ready for one. */
  ordered(tasks: readonly Task[], extraMs: (task: Task) => number = () => 0): readonly Task[] {
    const searchStage = tasks.some(({ phase }) => phase.searches) ? this.#searchStage : STAGES.last;
    return tasks
      .map((task) => ({
        task,
        stage: this.stageOf(task, searchStage),
        round: this.#roundOf(task),
        score: this.#scoreOf(task, extraMs(task)),
      }))
      .sort((one, other) => one.stage - other.stage || one.round - other.round || other.score - one.score)
      .map(({ task }) => task);
  }

  /** The time that the route's open phases need in one environment. */
  leftMsOf(route: string, phases = PHASES): number {
    const list = this.listOf(route);
    return phases.reduce((sum, one) => sum + (list.needs(one) ? this.costs.leftMsOf(list, one) : 0), 0);
  }

  get leftMs(): number {
    return [...this.#lists.keys()].reduce((sum, route) => sum + this.leftMsOf(route), 0);
  }

  /** The time of the route's longest chain of cells that wait for each other. Helpers shorten only phases with parts. */
  chainMsOf(route: string): number {
    const list = this.listOf(route);
    const upTo = (situation: SituationId): number => {
      const msOf = (phase: ListedPhase): number =>
        this.leftMsOf(route, [phase]) / (phase.hasParts ? this.costs.parallel : 1);
      const ownMs = list.openIn(situation).reduce((sum, phase) => sum + msOf(phase), 0);
      return ownMs + Math.max(0, ...earlierCellsOf(CELLS[situation]).map(upTo));
    };
    return Math.max(...SITUATION_IDS.map(upTo));
  }

  /** Estimates the time for a route without baselines. It is below average, because the riskiest routes go first. */
  get usualRouteMs(): number {
    const known = [...this.#lists].filter(([, { sizes }]) => sizes.size > 0);
    return known.reduce((sum, [route]) => sum + this.leftMsOf(route), 0) / (known.length + 1);
  }

  stageOf({ phase, route: { run, request }, isHelp }: Task, searchStage = this.#searchStage): number {
    const list = this.listOf(run.name);
    if (isHelp) return STAGES.help;
    if (list.sizes.get(phase) === 0) return STAGES.reasons;
    if (phase.title === REPEATS && !isPage(request)) return STAGES.repeats;
    // If any unfinished phase of this scorecard cell is urgent, treat this phase as urgent too. A cell's phases run in
    // a fixed order, so this phase may be blocking the urgent one.
    if (list.openIn(phase.situation).some((one) => isUrgent(list, one))) return STAGES.openings;
    if (list.isLastIn(phase.situation) || phase.restarts || list.workOn(phase).isParked) return STAGES.last;
    return phase.searches ? searchStage : STAGES.rest;
  }

  /**
   * The stage in which the run explores the states of objects. Normally that is the last stage. But only the first
   * environment can explore, so it starts earlier if the other environments would otherwise sit idle at the end.
   */
  get #searchStage(): number {
    if (this.helpers === 0) return STAGES.last;
    const searchMs = [...this.#lists.keys()].reduce((sum, route) => sum + this.leftMsOf(route, SEARCHES), 0);
    return (this.leftMs - searchMs) / this.helpers < SEARCH_MARGIN * searchMs ? STAGES.rest : STAGES.last;
  }

  #roundOf({ phase, route: { run } }: Task): number {
    const list = this.listOf(run.name);
    const mayWait = list.isLastIn(phase.situation) || !list.isSelected;
    return isUrgent(list, phase)
      ? OPENINGS.length * (list.workOn(phase).turns + Number(mayWait)) + OPENINGS.indexOf(phase.situation)
      : 0;
  }

  #scoreOf({ phase, route: { run } }: Task, extraMs: number): number {
    const list = this.listOf(run.name);
    const { situation } = phase;
    const isOnlyForFirst = phase.needsFirstEnvironment || (this.first && list.workOn(phase).by === this.first);
    const worth =
      (CELLS[situation].worth + (list.workOn(phase).turns > 0 ? worthAfter(list, phase) : 0)) *
      list.weight *
      (isOnlyForFirst ? 1 + ONLY_FIRST_TIMES * this.helpers : 1);
    const next = list.openIn(situation).filter((one) => one.searches === phase.searches);
    // A kill cannot be interrupted, so it costs its whole time.
    const turnMs = Math.min(this.leftMsOf(run.name, next), phase.restarts ? Infinity : TURN_MS);
    // Each list begins with the trials that most often find a defect.
    return worth / (1 + list.workOn(phase).turns) / (1 + turnMs + extraMs);
  }
}

/**
 * Whether a phase goes first, because its opening (the trials most likely to find a defect) has not run yet. A phase of
 * races has this priority for only one time slice, because it could use up the whole time budget.
 */
function isUrgent(list: RouteList, phase: ListedPhase): boolean {
  return list.openings.has(phase) && (phase.situation !== "races" || list.workOn(phase).turns === 0);
}

/** The worth of the open cells that wait for this phase. Without it, they would all begin at the end of the run. */
function worthAfter(list: RouteList, { title }: ListedPhase): number {
  const waiting = SITUATION_IDS.filter((one) => CELLS[one].follows?.includes(title) && list.openIn(one).length > 0);
  return waiting.reduce((sum, one) => sum + CELLS[one].worth, 0);
}
