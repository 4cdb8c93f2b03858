/** Tracks which kinds of trials have run on which route. All parallel environments of a recorded test share one agenda. */

import type { ScenarioChoice } from "../../../model/run/route-choice.ts";
import type { SituationId } from "../../../model/run/scorecard.ts";
import { Findings } from "../../play/findings.ts";
import type { KeyChecks } from "../keys/key-checks.ts";
import type { ListedPhase } from "../listed-phase.ts";
import { Costs } from "./costs.ts";

export class Agenda {
  /** The titles of the finished phases, by route name. */
  readonly #done = new Map<string, Set<string>>();
  readonly #findings = new Map<string, Findings>();
  /**
   * The routes that are being tested right now.
   * Only one environment tests a route at a time, because a phase may depend on earlier ones.
   */
  readonly busy = new Set<string>();
  readonly #told = new Map<string, Set<SituationId | ListedPhase>>();
  /** Whether the most telling trials go first. A run of one route, or of chosen trials, gains nothing by that. */
  putsTellingFirst = false;
  readonly costs = new Costs();

  readonly keyChecks: KeyChecks;
  /** The selection made by `--only` or `--except`. If it is undefined, all kinds of trials run. */
  readonly choice: ScenarioChoice | undefined;

  /** Whether every route of the first recording has had its baseline runs. */
  isSurveyed = false;

  /** The routes whose recorded request still does not work after a service restart and a new recording. */
  readonly unrecoverable = new Set<string>();

  /** The routes with slow trials or restarts. They are postponed so that the other routes get results first. */
  readonly slow = new Set<string>();

  constructor(keyChecks: KeyChecks, choice: ScenarioChoice | undefined) {
    this.keyChecks = keyChecks;
    this.choice = choice;
  }

  isPending(route: string): boolean {
    return this.isSurveyed || !this.slow.has(route);
  }

  get doneCount(): number {
    return [...this.#done.values()].reduce((sum, { size }) => sum + size, 0);
  }

  /** The cells of a route that have had their most telling trials, and the phases that had none to offer. */
  toldOn(route: string): Set<SituationId | ListedPhase> {
    const told = this.#told.get(route) ?? new Set();
    this.#told.set(route, told);
    return told;
  }

  doneOn(route: string): Set<string> {
    const done = this.#done.get(route) ?? new Set();
    this.#done.set(route, done);
    return done;
  }

  /**
   * Schedules a route's trials again if a failure that cut them short has turned out to be noise.
   * Returns whether any route was rescheduled.
   */
  reopen(): boolean {
    const routes = [...this.#findings].filter(([, findings]) => findings.dropExplained());
    for (const [route] of routes) this.doneOn(route).clear();
    return routes.length > 0;
  }

  findingsOf(route: string): Findings {
    const findings = this.#findings.get(route) ?? new Findings();
    this.#findings.set(route, findings);
    return findings;
  }
}
