/**
 * `fuzz` on a journey. A trial of `run` has one disturbance, and some defects need several. Take a key that can be taken
 * over only once.
 *
 * 1. fast-check draws moves.ts: an error, another payload, and later another error.
 * 2. composer.ts places them: the second error hits the request that has taken the key over.
 * 3. route-search.ts plays that as any other trial. No retry succeeds, so the judge fails it.
 * 4. fast-check shrinks the moves, and the report has only the two errors.
 *
 * This file shares the time among the routes.
 */
import { counted } from "../../../core/counted.ts";
import { randomOf } from "../../../core/random.ts";
import type { JourneyFuzz } from "../../../model/run/route-choice.ts";
import { ControlLost } from "../../play/clean/control.ts";
import { expiredTokenIn } from "../../play/clean/expired-token.ts";
import { hasKill } from "../../play/findings.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { TestFailure } from "../../record/record-test.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { tryBursts, tryRepeat } from "../own-trials.ts";
import type { JourneyRun } from "../schedule/journey-run.ts";
import { recoverByRestarts } from "../schedule/restart-recovery.ts";
import { Composer } from "./composer.ts";
import { ingredientsOf, tryLostReplies } from "./ingredients.ts";
import { RouteSearch } from "./route-search.ts";

/** A route draws sequences for this long, and then a control shows that its request still works. */
const TURN_MS = 1_000;
const NO_TIME = "the time of --budget was over before the first sequence";
const NO_POINT = "`fuzz` found no statement or call to hold or fail";
const NO_KILLS = "after a restart, the service no longer accepts the recorded requests";

export class JourneySearch {
  readonly #journey: JourneyRun;
  readonly #fuzz: JourneyFuzz;
  /** By route. They outlast a recording. */
  readonly #searches = new Map<string, RouteSearch>();
  readonly #composers = new Map<RouteRun, Composer>();
  #mayKill = true;

  constructor(journey: JourneyRun, fuzz: JourneyFuzz) {
    this.#journey = journey;
    this.#fuzz = fuzz;
  }

  async playAll(): Promise<void> {
    const journey = this.#journey;
    await recoverByRestarts(journey, this.#routes);
    if (this.#routes.some(isLost) && journey.slowDown()) await this.#recordAgain(this.#routes.filter(isLost));
    journey.compareRepeats();
    const endsAt = Math.max(this.#fuzz.endsAt, performance.now() + this.#fuzz.leastMs);
    while (performance.now() < endsAt) {
      const [next] = this.#open.toSorted((one, other) => this.#searchOf(one).spentMs - this.#searchOf(other).spentMs);
      if (next === undefined) break;
      const leftSeconds = Math.round((endsAt - performance.now()) / 1000);
      journey.tools.stage.trialWatch?.tell(`${counted(this.#count, "sequence")} so far, ${leftSeconds} s left`);
      await this.#takeTurn(next);
    }
    this.#noteGaps();
  }

  get #routes(): readonly JourneyRoute[] {
    return [...this.#journey.routes.values()];
  }

  get #open(): readonly JourneyRoute[] {
    return this.#routes.filter((one) => !one.run.facts.notTested && !this.#isDone(one));
  }

  get #count(): number {
    return [...this.#searches.values()].reduce((sum, { count }) => sum + count, 0);
  }

  #isDone(route: JourneyRoute): boolean {
    return route.run.findings.failureCount > 0 || this.#searchOf(route).isExhausted;
  }

  /** Each route has its own random numbers, so the clock decides only how many of its sequences run. */
  #searchOf({ run: { name } }: JourneyRoute): RouteSearch {
    const search = this.#searches.get(name) ?? new RouteSearch(randomOf(this.#fuzz.seed).fork(name));
    this.#searches.set(name, search);
    return search;
  }

  async #takeTurn(route: JourneyRoute): Promise<void> {
    const [{ run, request }, search, from] = [route, this.#searchOf(route), performance.now()];
    const [trials, gapCount, { count }] = [new Set(run.trials), run.gaps.length, search];
    try {
      await run.controlled(async () => {
        const composer = this.#composers.get(run) ?? (await this.#prepare(route));
        const endsAt = performance.now() + TURN_MS;
        while (!this.#isDone(route) && performance.now() < endsAt) await search.draw(run, composer);
      });
    } catch (error) {
      if (!(error instanceof ControlLost)) throw error;
      // Each second play has had a control of its own.
      run.trials = run.trials.filter((one) => trials.has(one) || one.end.isSecondPlay);
      run.gaps.length = gapCount;
      search.count = count;
      run.facts.notTested = `during its sequences, ${error.message}`;
      const hasKilled = [...run.plays.tools.stage.state.trialPlans.values()].some(hasKill);
      if (hasKilled && !expiredTokenIn(request.request)) this.#mayKill = false;
      await this.#recordAgain([route, ...this.#open]);
    }
    search.spentMs += performance.now() - from;
  }

  /** A sequence builds on a repeat and a burst. */
  async #prepare(route: JourneyRoute): Promise<Composer> {
    const { run } = route;
    await tryRepeat(run);
    await tryBursts(run, { isQuick: true, triesJob: false });
    await tryLostReplies(run);
    const composer = new Composer(run, await ingredientsOf(route), this.#mayKill);
    this.#composers.set(run, composer);
    return composer;
  }

  /** A token may have expired, or a kill may have ended the sessions. A route that this does not cure stays undecided. */
  async #recordAgain(routes: readonly JourneyRoute[]): Promise<void> {
    const journey = this.#journey;
    journey.target.isLastResort = true;
    const renewed = await journey
      .record(({ name }) => routes.some(({ run }) => run.name === name))
      .catch((error: unknown) => (error instanceof TestFailure ? [] : Promise.reject(error)));
    await recoverByRestarts(journey, renewed);
    journey.compareRepeats();
  }

  #noteGaps(): void {
    const { omitted, obstacles } = this.#journey;
    const routes = this.#routes.filter(({ run }) => !run.facts.notTested && run.findings.failureCount === 0);
    for (const route of routes) {
      const { count, isExhausted } = this.#searchOf(route);
      if (count === 0) route.run.noteGap("errors", "limit", isExhausted ? NO_POINT : NO_TIME);
      if (!this.#mayKill) route.run.noteGap("crash", "limit", NO_KILLS);
    }
    omitted.add(
      `\`fuzz\` played ${counted(this.#count, "sequence")} of ${this.#journey.name}. \`run\` plays each single trial`,
    );
    if (this.#count === 0 && routes.length > 0) obstacles.add(this.#open.length > 0 ? NO_TIME : NO_POINT);
  }
}

function isLost({ run: { facts } }: JourneyRoute): boolean {
  return facts.notTested !== undefined && facts.answer !== "untested";
}
