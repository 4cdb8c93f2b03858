/**
 * Runs the agenda of a journey in the first environment. The routes that need a restart or a new recording go last,
 * because the other routes would have to wait for them. Kills that may end the sessions get a second round.
 */

import { isPage } from "../../record/journey-requests.ts";
import { TestFailure } from "../../record/record-test.ts";
import { PHASES } from "../columns/list.ts";
import { REPEATS } from "../columns/retry/phases.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { Task } from "./agenda.ts";
import { deriveList } from "./derive-list.ts";
import type { JourneyRun } from "./journey-run.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { recoveredByRestarts } from "./restart-recovery.ts";
import { hasStake, mostUrgentFirst } from "./route-order.ts";

/**
 * Limits how often the test is recorded again within one round.
 * The attempts stop earlier if they bring no progress.
 */
const RECORDINGS_MAX = 15;

export class Rounds {
  readonly #journey: JourneyRun;
  readonly #isQuick: boolean;
  readonly #opened = new Set<JourneyRoute>();

  constructor(journey: JourneyRun, isQuick: boolean) {
    this.#journey = journey;
    this.#isQuick = isQuick;
  }

  /**
   * Plays the first trials of new routes. Call this after each baseline. It notes which trials do not apply, and plays
   * the repeats. A route with a key, an amount, or a call also gets the duplicate race that is most likely to fail.
   */
  async open(routes: readonly JourneyRoute[]): Promise<void> {
    const { agenda } = this.#journey;
    const fresh = routes.filter((one) => !this.#opened.has(one));
    for (const one of fresh) this.#opened.add(one);
    const isFirstWork = ({ phase, route: { request, plays, name } }: Task): boolean => {
      const list = agenda.listOf(name);
      if (list.sizes.get(phase) === 0) return true;
      if (isPage(request) || (plays.restoring.restarts && plays.hasSlowRestarts)) return false;
      if (phase.title === REPEATS) return true;
      return phase.situation === "at-once" && hasStake(request) && list.openings.has(phase);
    };
    await (await this.#runnerFor(fresh)).runFree(isFirstWork);
  }

  async playAll(): Promise<void> {
    for (const isLastRound of [false, true]) {
      this.#journey.agenda.isLastRound = isLastRound;
      const all = this.#byUrgency;
      await this.#play(all.filter(({ plays }) => !plays.restoring.restarts));
      await this.#play(all.filter(({ plays }) => plays.restoring.restarts));
      if (!isLastRound) await this.#restartFor(all);
      await this.#renew();
    }
  }

  get #byUrgency(): readonly JourneyRoute[] {
    const routes = this.#journey.played;
    const requests = routes.map(({ request }) => request);
    return mostUrgentFirst(routes, ({ request }) => [request], requests);
  }

  async #play(routes: readonly JourneyRoute[]): Promise<void> {
    await (await this.#runnerFor(routes)).run();
  }

  async #runnerFor(routes: readonly JourneyRoute[]): Promise<PhaseRunner> {
    const journey = this.#journey;
    journey.compareRepeats();
    journey.agenda.selectMore?.();
    for (const one of routes) if (!one.run.facts.notTested) await deriveList(journey, one, this.#isQuick);
    journey.agenda.skipOpeningsIfShort();
    return new PhaseRunner(journey, routes, this.#isQuick);
  }

  /**
   * Restarts the service for routes that do not work, and tests each one at once, before other requests change the
   * in-memory state. Routes that need a restart for every trial come last.
   */
  async #restartFor(routes: readonly JourneyRoute[]): Promise<void> {
    const restarting: JourneyRoute[] = [];
    for await (const recovered of recoveredByRestarts(this.#journey, routes))
      if (recovered.plays.restoring.restarts) restarting.push(recovered);
      else await this.#play([recovered]);
    await this.#play(restarting);
  }

  /**
   * Records the test again for routes that still lack trials.
   * A token may have expired, or a delayed write may have ended up in the wrong checkpoint.
   */
  async #renew(): Promise<void> {
    const journey = this.#journey;
    const { agenda, target, service } = journey;
    for (let left = RECORDINGS_MAX; left > 0 && this.#open.length > 0; left -= 1) {
      const [doneBefore, open] = [agenda.doneCount, this.#open];
      const neverClean = () => open.filter((name) => !agenda.doneOn(name).has(REPEATS));
      const isRefused = (name: string) => journey.played.some((one) => one.run.name === name && one.isRefused);
      if (!neverClean().every(isRefused)) journey.slowDown();
      service.trialWatch?.tell(`recording ${journey.name} again, for ${open.join(", ")}`);
      target.isLastResort = true;
      const renewed = await journey
        .record(({ name }) => open.includes(name))
        .catch((error: unknown) => (error instanceof TestFailure ? [] : Promise.reject(error)));
      await this.#play(renewed);
      await this.#restartFor(renewed);
      const mayHelp = agenda.doneCount > doneBefore || (neverClean().length > 0 && journey.slowDown());
      if (!mayHelp) break;
    }
    for (const name of this.#open) agenda.unrecoverable.add(name);
  }

  /**
   * The names of the routes that have stopped working, or have not finished the phases of the current round.
   * A route that `--since` has not selected counts only if its repeat has run before, and it still lacks trials.
   */
  get #open(): readonly string[] {
    const { agenda, played } = this.#journey;
    const phases = PHASES.filter(({ restarts }) => agenda.isLastRound || !restarts);
    const needsTrials = ({ run: { name, facts } }: JourneyRoute) => {
      if (facts.answer === "untested" || agenda.unrecoverable.has(name)) return false;
      const list = agenda.listOf(name);
      const isOpen = phases.some((one) => list.needs(one));
      return list.isSelected ? isOpen || facts.notTested : isOpen && facts.repeat;
    };
    return played.filter(needsTrials).map(({ run }) => run.name);
  }
}
