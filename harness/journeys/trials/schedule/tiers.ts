/**
 * Runs the groups of phases ("tiers") in order.
 * If a recorded request stops working, the service is restarted or the test is recorded again before the next tier.
 */

import { TestFailure } from "../../record/record-test.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { OPENING, phasesUpTo, TIERS } from "../phases.ts";
import type { JourneyRun } from "./journey-run.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { recoveredByRestarts } from "./restart-recovery.ts";
import { mostUrgentFirst } from "./route-order.ts";

/**
 * Limits how often the test is recorded again within one tier of phases.
 * The attempts stop earlier if they bring no progress.
 */
const RECORDINGS_MAX = 5;

export class Tiers {
  readonly #journey: JourneyRun;
  readonly #isQuick: boolean;
  /** The routes for which the test was most recently recorded again. */
  #renewed: readonly JourneyRoute[] = [];

  constructor(journey: JourneyRun, isQuick: boolean) {
    this.#journey = journey;
    this.#isQuick = isQuick;
  }

  /** Runs the first retry and duplicate trials on those of the routes that have not had them. */
  open(routes: readonly JourneyRoute[]): Promise<void> {
    return this.#play(routes, OPENING);
  }

  async playAll(): Promise<void> {
    const { agenda, routes } = this.#journey;
    agenda.isCatchingUp = true;
    await this.open(this.#byUrgency.filter(({ run }) => run.findings.failureCount === 0));
    agenda.isCatchingUp = false;
    for (const tier of TIERS.keys()) {
      agenda.tier = tier;
      const isLast = tier === TIERS.length - 1;
      const renewed = this.#renewed.filter((one) => routes.get(one.run.name) === one);
      // Test re-recorded routes first, before their tokens expire again.
      // The last tier is an exception, because its kills may end every route's session.
      if (!isLast) for (const route of renewed) await this.#play([route]);
      const all = [...new Set([...renewed, ...this.#byUrgency])];
      // A slow route that has already failed runs last, after the routes that have no verdict yet.
      const decided = all.filter(({ run }) => !isLast && agenda.slow.has(run.name) && run.findings.failureCount > 0);
      const open = all.filter((one) => !decided.includes(one));
      await this.#play(open.filter(({ run }) => !run.plays.restoring.restarts));
      await this.#play(open.filter(({ run }) => run.plays.restoring.restarts));
      await this.#play(decided);
      if (tier === 0) await this.#restartFor(all);
      await this.#renew();
    }
  }

  get #byUrgency(): readonly JourneyRoute[] {
    const routes = [...this.#journey.routes.values()];
    const requests = routes.map(({ request }) => request);
    return mostUrgentFirst(routes, ({ request }) => [request], requests);
  }

  #play(routes: readonly JourneyRoute[], phases = phasesUpTo(this.#journey.agenda.tier)): Promise<void> {
    const journey = this.#journey;
    journey.compareRepeats();
    for (const { run } of routes)
      if (run.plays.restoring.restarts && run.plays.hasSlowRestarts) journey.agenda.slow.add(run.name);
    return new PhaseRunner(journey, routes, this.#isQuick).run(phases);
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
      this.#renewed = await journey
        .record(({ name }) => open.includes(name))
        .catch((error: unknown) => (error instanceof TestFailure ? [] : Promise.reject(error)));
      await this.#play(this.#renewed);
      await this.#restartFor(this.#renewed);
      const mayHelp = agenda.doneCount > doneBefore || (neverClean().length > 0 && journey.slowDown());
      if (!mayHelp) break;
    }
    for (const name of this.#open) agenda.unrecoverable.add(name);
  }

  /** The names of the routes that have not finished the phases up to the current tier. */
  get #open(): readonly string[] {
    const { agenda, routes } = this.#journey;
    const lacksTrials = (name: string) => phasesUpTo(agenda.tier).some(({ title }) => !agenda.doneOn(name).has(title));
    const needsTrials = (name: string) =>
      agenda.isPending(name) && lacksTrials(name) && !agenda.unrecoverable.has(name);
    return [...routes].flatMap(([name, { run }]) => (run.facts.answer !== "untested" && needsTrials(name) ? name : []));
  }
}
