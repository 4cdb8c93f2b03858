/**
 * Runs the trials of a journey in two rounds: all but the kills, and then the kills. In each round, the routes that need
 * a restart or a new recording go last, because the other routes would have to wait for them.
 */

import { TestFailure } from "../../record/record-test.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { BEFORE_KILLS, OPENING, PHASES } from "../phases.ts";
import type { JourneyRun } from "./journey-run.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { recoveredByRestarts } from "./restart-recovery.ts";
import { mostUrgentFirst } from "./route-order.ts";

/**
 * Limits how often the test is recorded again within one round.
 * The attempts stop earlier if they bring no progress.
 */
const RECORDINGS_MAX = 15;

export class Tiers {
  readonly #journey: JourneyRun;
  readonly #isQuick: boolean;
  #phases = BEFORE_KILLS;

  constructor(journey: JourneyRun, isQuick: boolean) {
    this.#journey = journey;
    this.#isQuick = isQuick;
  }

  /** Runs the first retry and duplicate trials on those of the routes that have not had them. */
  open(routes: readonly JourneyRoute[]): Promise<void> {
    const { agenda, listed } = this.#journey;
    agenda.putsTellingFirst = listed.length > 1 && !agenda.choice?.only;
    return this.#play(routes, OPENING, true);
  }

  async playAll(): Promise<void> {
    for (const phases of [BEFORE_KILLS, PHASES]) {
      this.#phases = phases;
      const all = this.#byUrgency;
      await this.#play(all.filter(({ run }) => !run.plays.restoring.restarts));
      await this.#play(all.filter(({ run }) => run.plays.restoring.restarts));
      if (phases === BEFORE_KILLS) await this.#restartFor(all);
      await this.#renew();
    }
  }

  get #byUrgency(): readonly JourneyRoute[] {
    const routes = [...this.#journey.routes.values()];
    const requests = routes.map(({ request }) => request);
    return mostUrgentFirst(routes, ({ request }) => [request], requests);
  }

  #play(routes: readonly JourneyRoute[], phases = this.#phases, onlyTelling = false): Promise<void> {
    const journey = this.#journey;
    journey.compareRepeats();
    for (const { run } of routes)
      if (run.plays.restoring.restarts && run.plays.hasSlowRestarts) journey.agenda.slow.add(run.name);
    return new PhaseRunner(journey, routes, this.#isQuick).run(phases, { onlyTelling, leavesBusy: onlyTelling });
  }

  /**
   * Restarts the service for routes that do not work, and tests each one at once, before other requests change the
   * in-memory state. Routes that need a restart for every trial come last.
   */
  async #restartFor(routes: readonly JourneyRoute[]): Promise<void> {
    const restarting: JourneyRoute[] = [];
    for await (const recovered of recoveredByRestarts(this.#journey, routes))
      if (recovered.run.plays.restoring.restarts) restarting.push(recovered);
      else await this.#play([recovered]);
    await this.#play(restarting);
  }

  /**
   * Records the test again for routes that still lack trials.
   * A token may have expired, or a delayed write may have ended up in the wrong checkpoint.
   */
  async #renew(): Promise<void> {
    const journey = this.#journey;
    const { agenda, target, tools } = journey;
    for (let left = RECORDINGS_MAX; left > 0 && this.#open.length > 0; left -= 1) {
      const [doneBefore, open] = [agenda.doneCount, this.#open];
      const neverClean = () => open.filter((name) => agenda.doneOn(name).size === 0);
      if (neverClean().some((name) => !journey.routes.get(name)?.isRefused)) journey.slowDown();
      tools.stage.trialWatch?.tell(`recording ${journey.name} again, for ${open.join(", ")}`);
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

  /** The names of the routes that have not finished the phases of the current round. */
  get #open(): readonly string[] {
    const { agenda, routes } = this.#journey;
    const lacksTrials = (name: string) => this.#phases.some(({ title }) => !agenda.doneOn(name).has(title));
    const needsTrials = (name: string) =>
      agenda.isPending(name) && lacksTrials(name) && !agenda.unrecoverable.has(name);
    return [...routes].flatMap(([name, { run }]) => (run.facts.answer !== "untested" && needsTrials(name) ? name : []));
  }
}
