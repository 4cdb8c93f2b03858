/** Which kind of trial has run on which route of a journey. All environments that test the journey share it. */
import type { ScenarioChoice } from "../../../model/run/route-choice.ts";
import { Findings } from "../../play/findings.ts";
import type { KeyChecks } from "../keys/key-checks.ts";

export class Agenda {
  /** By route: the titles of the phases. */
  readonly #done = new Map<string, Set<string>>();
  readonly #findings = new Map<string, Findings>();
  /** A phase may build on the ones before it, so only one environment works on a route at a time. */
  readonly busy = new Set<string>();

  readonly keyChecks: KeyChecks;
  /** Left out: all kinds of trials. */
  readonly choice: ScenarioChoice | undefined;

  /** Each route of the first recording has had its clean plays. */
  isSurveyed = false;
  /** The slow routes now get the rest of their first repeats and races. */
  isCatchingUp = false;
  /** The tier that the first environment has reached, from 0. */
  tier = 0;
  /** The routes that neither a restart nor a new recording has cured. */
  readonly unrecoverable = new Set<string>();

  /** The routes whose trials or restarts take long. They wait until the others have had their races. */
  readonly slow = new Set<string>();

  constructor(keyChecks: KeyChecks, choice: ScenarioChoice | undefined) {
    this.keyChecks = keyChecks;
    this.choice = choice;
  }

  isPending(route: string): boolean {
    return this.tier > 0 || this.isCatchingUp || !this.slow.has(route);
  }

  get doneCount(): number {
    return [...this.#done.values()].reduce((sum, { size }) => sum + size, 0);
  }

  doneOn(route: string): Set<string> {
    const done = this.#done.get(route) ?? new Set();
    this.#done.set(route, done);
    return done;
  }

  /** True: a route needs its phases again, because a failure that ended them was noise. */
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
