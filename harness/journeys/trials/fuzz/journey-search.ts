/**
 * Runs `idemproof fuzz` on a recorded test. A trial of `run` has one fault or race, but some defects need several.
 * For example, a service may let a retry take over an idempotency key only once.
 *
 * 1. fast-check generates random actions (moves.ts): an error, a changed payload, and later another error.
 * 2. composer.ts picks their breakpoints: the second error hits the retry that has taken over the key.
 * 3. route-search.ts runs the sequence like any other trial. No retry succeeds, so the trial fails.
 * 4. fast-check shrinks the sequence, and the report shows only the two errors.
 *
 * This file divides the time budget among the routes.
 */
import { counted } from "../../../core/counted.ts";
import { randomOf } from "../../../core/random.ts";
import { remembered } from "../../../core/remembered.ts";
import type { JourneyFuzz } from "../../../model/run/route-choice.ts";
import { ControlLost } from "../../play/baselines/control.ts";
import { expiredTokenIn } from "../../play/baselines/expired-token.ts";
import { hasKill } from "../../play/findings.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { SignedOut } from "../../play/service/sign-ins.ts";
import { TestFailure } from "../../record/record-test.ts";
import { tryBursts } from "../columns/at-once/duplicates.ts";
import { tryRepeat } from "../columns/retry/repeats.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { JourneyRun } from "../schedule/journey-run.ts";
import { keepsSessions, recoverByRestarts } from "../schedule/restart-recovery.ts";
import { Composer } from "./composer.ts";
import { ingredientsOf, tryLostReplies } from "./ingredients.ts";
import { RouteSearch } from "./route-search.ts";

/** The time slice for fuzzing one route. After each slice, a control run checks that the recorded request still works. */
const TURN_MS = 1_000;
const NO_TIME = "the time of --budget was over before the first sequence";
const NO_POINT = "`fuzz` found no statement or call to hold or fail";
const NO_KILLS = "after a restart, the service no longer accepts the recorded requests";

export class JourneySearch {
  readonly #journey: JourneyRun;
  readonly #fuzz: JourneyFuzz;
  /** The fuzzing state of each route, by name. The state survives when the test is recorded again. */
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
    await keepsSessions(this.#open);
    const endsAt = Math.max(this.#fuzz.endsAt, performance.now() + this.#fuzz.leastMs);
    while (performance.now() < endsAt) {
      const [next] = this.#open.toSorted((one, other) => this.#searchOf(one).spentMs - this.#searchOf(other).spentMs);
      if (next === undefined) break;
      const leftSeconds = Math.round((endsAt - performance.now()) / 1000);
      journey.service.trialWatch?.tell(`${counted(this.#count, "sequence")} so far, ${leftSeconds} s left`);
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

  /** Returns the route's fuzzer. Each has its own random stream, so timing affects how many sequences run, but not which. */
  #searchOf({ run: { name } }: JourneyRoute): RouteSearch {
    return remembered(this.#searches, name, () => new RouteSearch(randomOf(this.#fuzz.seed).fork(name)));
  }

  async #takeTurn(route: JourneyRoute): Promise<void> {
    const [{ run, request, service }, search, from] = [route, this.#searchOf(route), performance.now()];
    const [trials, gapCount, { count }] = [new Set(run.trials), run.gaps.length, search];
    try {
      await run.controlled(async () => {
        const composer = this.#composers.get(run) ?? (await this.#prepare(route));
        const endsAt = performance.now() + TURN_MS;
        while (!this.#isDone(route) && performance.now() < endsAt) await search.draw(run, composer);
      });
    } catch (error) {
      if (!(error instanceof ControlLost || error instanceof SignedOut)) throw error;
      // The recorded request no longer works, so discard the new trials.
      // Keep the reruns that confirm a failure: the request was checked right before each.
      run.trials = run.trials.filter((one) => trials.has(one) || one.end.isSecondPlay);
      run.gaps.length = gapCount;
      search.count = count;
      run.facts.notTested = `during its sequences, ${error.message}`;
      const hasKilled = [...service.state.trialPlans.values()].some(hasKill);
      if (hasKilled && !expiredTokenIn(request.request)) this.#mayKill = false;
      await this.#recordAgain([route, ...this.#open]);
    }
    search.spentMs += performance.now() - from;
  }

  /** Runs the basic trials (a retry, concurrent duplicates, lost replies), and creates the route's sequence generator. */
  async #prepare(route: JourneyRoute): Promise<Composer> {
    await tryRepeat(route);
    await tryBursts(route, { isQuick: true });
    await tryLostReplies(route.run);
    const composer = new Composer(route.run, await ingredientsOf(route), this.#mayKill);
    this.#composers.set(route.run, composer);
    return composer;
  }

  /**
   * Records the test again, because a token may have expired or a kill may have ended the sessions.
   * Routes that still do not work stay undecided.
   */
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
      if (count === 0)
        route.run.candidates.leaveOpen(
          { situation: "errors", id: "a generated sequence" },
          isExhausted ? NO_POINT : NO_TIME,
        );
      if (!this.#mayKill) route.run.candidates.leaveOpen({ situation: "crash", id: "a generated kill" }, NO_KILLS);
    }
    omitted.add(
      `\`fuzz\` played ${counted(this.#count, "sequence")} of ${this.#journey.name}. \`run\` plays each single trial`,
    );
    omitted.add("`fuzz` does not test races between flows: `idemproof run` does");
    if (this.#count === 0 && routes.length > 0) obstacles.add(this.#open.length > 0 ? NO_TIME : NO_POINT);
  }
}

function isLost({ run: { facts } }: JourneyRoute): boolean {
  return facts.notTested !== undefined && facts.answer !== "untested";
}
