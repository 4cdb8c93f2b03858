/**
 * Checks all saved failures of a journey on one recording, for `idemproof again` and the base of `--against`.
 *
 * A saved trial can only prove that a failure is still there. If it passes or misses its breakpoint, the repair may
 * have moved the defect to another statement. So the route then gets all trials of that scorecard cell, as in a run.
 */
import { Failure } from "../../../core/fail.ts";
import { routesOfSaved, type SavedFailures, type SavedTrial } from "../../../model/run/route-choice.ts";
import { ControlLost } from "../../play/baselines/control.ts";
import { SignedOut } from "../../play/service/sign-ins.ts";
import { PHASES } from "../columns/list.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { prepare } from "../replay/chosen-trials.ts";
import { failsAgain } from "../replay/saved-trial.ts";
import type { JourneyRun } from "./journey-run.ts";
import { PhaseRunner } from "./phase-runner.ts";
import { recoverByRestarts } from "./restart-recovery.ts";

/** Chance decides which columns a burst leaves wrong. So it runs up to this often while it fails in other columns. */
const BURSTS_MAX = 12;

export class Recheck {
  readonly #journey: JourneyRun;
  readonly #saved: SavedFailures;
  readonly #isQuick: boolean;
  /** The trials whose requests could not be made from the new recording, each with the reason. */
  readonly #unprepared = new Map<SavedTrial, string>();

  constructor(journey: JourneyRun, saved: SavedFailures, isQuick: boolean) {
    this.#journey = journey;
    this.#saved = saved;
    this.#isQuick = isQuick;
  }

  async playAll(): Promise<void> {
    const [journey, { failures, checkedRoutes, cells = [] }] = [this.#journey, this.#saved];
    const open = new Set(failures.map((trials) => trials.filter((one) => one.journey === journey.name)));
    const wanted = routesOfSaved(this.#saved);
    await journey.begin(
      ({ route }) => wanted.includes(route),
      () => undefined,
    );

    for (const name of checkedRoutes.flatMap((route) => this.#requestsTo(route)))
      await this.#on(name, async (route) => {
        for (const withFaults of [false, true]) await route.keyChecks.play(route, { withFaults });
      });
    // Crashes come last, because they may end the sessions of the recording.
    for (const isCrash of [false, true])
      for (const trials of open)
        if (await this.#hasFailure(trials.filter(({ cells }) => (cells[0] === "crash") === isCrash)))
          open.delete(trials);
    for (const phase of PHASES) {
      for (const trial of [...open].flat())
        if (trial.cells.includes(phase.situation)) await this.#play(this.#requestsOf(trial), phase);
      for (const { route, situations } of cells)
        if (situations.includes(phase.situation)) await this.#play(this.#requestsTo(route), phase);
    }
    for (const trial of [...open].flat()) await this.#search(trial);
  }

  async #hasFailure(trials: readonly SavedTrial[]): Promise<boolean> {
    let hasFailed = false;
    for (const trial of trials) {
      if (hasFailed) break;
      this.#journey.service.trialWatch?.tell(`${trial.route} with ${trial.name}`, "saved trials");
      this.#unprepared.set(trial, `the test no longer sends ${trial.request}`);
      await this.#on(trial.request, async (route) => {
        await route.run.control();
        if (!trial.plan.isOfRules) await route.run.tryBaselineBreaches();
        hasFailed = (await this.#prepare(route, trial)) && (await this.#showsHarm(route, trial));
      });
    }
    return hasFailed;
  }

  async #showsHarm(route: JourneyRoute, trial: SavedTrial): Promise<boolean> {
    for (let played = 0, most = this.#saved.times; played < most; played += 1) {
      if (!(await failsAgain(route.run, trial))) continue;
      if (this.#settles(route, trial)) return true;
      if (trial.plan.kind === "at-once") most = Math.min(most + 1, BURSTS_MAX);
    }
    return false;
  }

  /** The base of `--against` must show the same harm. If it shows another, a further trial of the cell may have it. */
  #settles({ run }: JourneyRoute, { plan, wrong, sites = [] }: SavedTrial): boolean {
    if (this.#saved.cells === undefined) return true;
    const plays = run.trials.filter(({ words, story }) => words === plan.words && story === plan.story);
    const shown = plays.flatMap((one) => run.judge.review(run.record(), one).sites);
    return run.findings.hasFailedAs(run.player.named(plan), { wrong }) && sites.every((site) => shown.includes(site));
  }

  async #prepare(route: JourneyRoute, trial: SavedTrial): Promise<boolean> {
    const { run, requests } = route;
    // Such a route now promises nothing about a repeat, so only its cell can say what a run would.
    const isUnpromised =
      !requests.named(run.name).onceBy && !run.facts.wasSafe && run.facts.repeat?.effect === "runs-again";
    const { kind, start, isOfRules, batch } = trial.plan;
    if (isUnpromised && kind === "repeat" && start === undefined && !isOfRules && !batch) {
      this.#unprepared.set(trial, "a repeat runs again, and the request has no key");
      return false;
    }
    try {
      await prepare(route, [trial.plan]);
      this.#unprepared.delete(trial);
      return true;
    } catch (error) {
      if (!(error instanceof Failure && error.code === "usage")) throw error;
      this.#unprepared.set(trial, error.message);
      return false;
    }
  }

  /** Looks for a trial that could not be prepared among all trials of its route. Without it, its cell stays undecided. */
  async #search(trial: SavedTrial): Promise<void> {
    const reason = this.#unprepared.get(trial);
    if (reason === undefined) return;
    const runs = () => this.#requestsOf(trial).flatMap((name) => this.#journey.routes.get(name)?.run ?? []);
    const isPlayed = () => runs().some(({ trials }) => trials.some(({ end }) => end.identity?.name === trial.name));
    for (const phase of PHASES) if (!isPlayed()) await this.#play(this.#requestsOf(trial), phase);
    if (isPlayed()) return;
    for (const situation of trial.cells)
      runs()[0]?.candidates.leaveOpen({ situation, id: trial.name }, reason, { blocksPass: true });
  }

  async #play(requests: readonly string[], phase: ListedPhase): Promise<void> {
    const { agenda } = this.#journey;
    for (const name of requests)
      await this.#on(name, (route) => {
        // Hide the other routes. Otherwise a pair, or a shared job, could be left to one that does not get this phase.
        const alone = { agenda, routes: new Map([[name, route]]), ofWholeRun: [route] };
        return new PhaseRunner(alone, [route], this.#isQuick).playWhole({ phase, route });
      });
  }

  #requestsOf({ request, route }: SavedTrial): readonly string[] {
    return this.#journey.routes.has(request) ? [request] : this.#requestsTo(route);
  }

  #requestsTo(route: string): readonly string[] {
    return [...this.#journey.routes].flatMap(([name, { request }]) => (request.route === route ? name : []));
  }

  /**
   * Calls `work` on a route. If its recorded request has stopped working, records the test again and retries once. As
   * in a normal run, the retry ignores the tables whose results differ between identical requests.
   */
  async #on(name: string, work: (route: JourneyRoute) => Promise<void>): Promise<void> {
    const journey = this.#journey;
    const { routes, agenda } = journey;
    const route = routes.get(name);
    if (route === undefined || route.run.facts.answer === "untested" || agenda.unrecoverable.has(name)) return;
    if (route.run.facts.notTested) await recoverByRestarts(journey, [route]);
    if (await this.#succeeds(name, work)) return;
    journey.slowDown();
    journey.target.isLastResort = true;
    await recoverByRestarts(journey, await journey.record((request) => request.name === name));
    if (!(await this.#succeeds(name, work))) agenda.unrecoverable.add(name);
  }

  async #succeeds(name: string, work: (route: JourneyRoute) => Promise<void>): Promise<boolean> {
    const route = this.#journey.routes.get(name);
    if (route === undefined || route.run.facts.notTested) return false;
    const { length } = route.run.trials;
    this.#journey.compareRepeats();
    try {
      await work(route);
    } catch (error) {
      if (!(error instanceof ControlLost || error instanceof SignedOut)) throw error;
      route.run.trials.length = length;
      route.run.facts.notTested = error.message;
    }
    return route.run.facts.notTested === undefined;
  }
}
