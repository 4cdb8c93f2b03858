/**
 * The lists of all routes of a recorded test, and the order of their cells. All parallel environments share one agenda.
 *
 * The cell with the most worth for the time of its next turn goes first. So a cheap kill comes before the twentieth race,
 * and a slow one does not. Failed cells, page views, and sign-ups go last. An environment that finds no cell helps
 * another one.
 */

import type { ScenarioChoice } from "../../../model/run/route-choice.ts";
import { SITUATION_IDS, type SituationId } from "../../../model/run/scorecard.ts";
import type { Findings } from "../../play/findings.ts";
import { isPage } from "../../record/journey-requests.ts";
import { CELLS, PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import { REPEATS } from "../columns/retry/phases.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { KeyChecks } from "../keys/key-checks.ts";
import { Costs } from "./costs.ts";
import { RouteList } from "./route-list.ts";

/** A phase that takes longer than this yields to the others. */
export const TURN_MS = 15_000;
/** Other environments can do the rest, so the first one prefers the work that only it can do. This counts for each of them. */
const ONLY_FIRST_TIMES = 5;
/** A further trial of a failed cell seldom finds another defect. */
const FAILED_TIMES = 0.3;

export interface Task {
  readonly phase: ListedPhase;
  readonly route: JourneyRoute;
  /** Only one part of a phase that another environment has begun. */
  readonly isHelp?: true;
}

export class Agenda {
  readonly #lists = new Map<string, RouteList>();
  readonly costs = new Costs();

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

  /** The routes whose recorded request still does not work after a service restart and a new recording. */
  readonly unrecoverable = new Set<string>();

  constructor(keyChecks: KeyChecks, choice: ScenarioChoice | undefined) {
    this.keyChecks = keyChecks;
    this.choice = choice;
  }

  listOf(route: string): RouteList {
    const list = this.#lists.get(route) ?? new RouteList();
    this.#lists.set(route, list);
    return list;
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
    return lists.length > 0;
  }

  /** Sorts the tasks, the best first. `extraMs` is the time that an environment needs to get ready for one. */
  ordered(tasks: readonly Task[], extraMs: (task: Task) => number = () => 0): readonly Task[] {
    return tasks
      .map((task) => ({ task, tier: this.#tierOf(task), score: this.#scoreOf(task, extraMs(task)) }))
      .sort((one, other) => one.tier - other.tier || other.score - one.score)
      .map(({ task }) => task);
  }

  /** The time that the route's open phases need in one environment. */
  leftMsOf(route: string, phases = PHASES): number {
    const list = this.listOf(route);
    return phases.reduce((sum, one) => sum + (list.done.has(one.title) ? 0 : this.costs.leftMsOf(list, one)), 0);
  }

  get leftMs(): number {
    return [...this.#lists.keys()].reduce((sum, route) => sum + this.leftMsOf(route), 0);
  }

  /** The time of the route's longest chain of cells that wait for each other. Helpers shorten only phases with parts. */
  chainMsOf(route: string): number {
    const list = this.listOf(route);
    const upTo = (situation: SituationId): number => {
      const { follows = [] } = CELLS[situation];
      const earlier = new Set(PHASES.flatMap((one) => (follows.includes(one.title) ? one.situation : [])));
      const msOf = (phase: ListedPhase): number =>
        this.leftMsOf(route, [phase]) / (phase.hasParts ? this.costs.parallel : 1);
      const ownMs = list.openIn(situation).reduce((sum, phase) => sum + msOf(phase), 0);
      return ownMs + Math.max(0, ...[...earlier].map(upTo));
    };
    return Math.max(...SITUATION_IDS.map(upTo));
  }

  /** The time for a route whose clean plays have not run yet. Those with the most at stake have had theirs. */
  get usualRouteMs(): number {
    const known = [...this.#lists].filter(([, { sizes }]) => sizes.size > 0);
    return known.reduce((sum, [route]) => sum + this.leftMsOf(route), 0) / (known.length + 1);
  }

  #tierOf({ phase, route: { run, request }, isHelp }: Task): number {
    const list = this.listOf(run.name);
    if (isHelp) return 4;
    if (list.sizes.get(phase) === 0) return 0;
    if (phase.title === REPEATS && !isPage(request)) return 1;
    return list.isLast || list.findings.hasFailedIn(phase.situation) ? 3 : 2;
  }

  #scoreOf({ phase, route: { run } }: Task, extraMs: number): number {
    const list = this.listOf(run.name);
    const { situation } = phase;
    const isOnlyForFirst = phase.needsFirstEnvironment || (this.first && list.workOn(phase).by === this.first);
    const worth =
      (CELLS[situation].worth + (list.workOn(phase).turns > 0 ? worthAfter(list, phase) : 0)) *
      list.weight *
      (list.findings.hasFailedIn(situation) ? FAILED_TIMES : 1) *
      (isOnlyForFirst ? 1 + ONLY_FIRST_TIMES * this.helpers : 1);
    // A kill cannot be interrupted, so it costs its whole time.
    const turnMs = Math.min(this.leftMsOf(run.name, list.openIn(situation)), phase.restarts ? Infinity : TURN_MS);
    // Each list begins with the trials that most often find a defect.
    return worth / (1 + list.workOn(phase).turns) / (1 + turnMs + extraMs);
  }
}

/** The worth of the open cells that wait for this phase. Without it, they would all begin at the end of the run. */
function worthAfter(list: RouteList, { title }: ListedPhase): number {
  const waiting = SITUATION_IDS.filter((one) => CELLS[one].follows?.includes(title) && list.openIn(one).length > 0);
  return waiting.reduce((sum, one) => sum + CELLS[one].worth, 0);
}
