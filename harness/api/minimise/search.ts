/**
 * Finds the smallest recipe that still fails, by removing one ingredient at a time, such as a fault or a second
 * replica.
 */
import { counted } from "../../core/counted.ts";
import {
  type BrokenInvariant,
  type Control,
  type Found,
  INGREDIENTS,
  ingredientsOf,
  isSameFailure,
  requestsIn,
  type Tried,
} from "../../model/run/recipe.ts";
import { isTurnedAway } from "../../model/run/responses.ts";
import type { Step } from "../../model/run/scenario.ts";
import { type Cut, cutOut, cutsOf, ONE_REPLICA } from "../../operations/plan/recipe-cuts.ts";
import { shortened } from "../../operations/plan/recipe-slice.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { FirstRecipes } from "./first-recipes.ts";
import type { Trial, Trials } from "./trials.ts";

type Steps = readonly Step[];

/** The number of trials per recipe. A burst can miss a race, and a rare failure needs many trials. */
const TRIES = { usual: 3, burst: 8, rare: 150 };
/** The time per recipe during the search. A slower recipe gets only one trial. */
const SEARCH_MS_MAX = 300;
/** The time per recipe if the failure reproduces only rarely. */
const RARE_MS_MAX = 2_000;

/** A failure counts as rare if it appears in less than this fraction of a recipe's trials. */
const RARE_RATE = 0.5;

const RACE: readonly string[] = ["overlap", "second-replica", "retry"];

export class Search {
  readonly #trials: Trials;
  readonly #stage: Stage;
  readonly #failure: BrokenInvariant;
  readonly #first: FirstRecipes;
  readonly #until: number;

  /** `until` is the deadline of the search, on the clock of `performance.now()`. */
  constructor(trials: Trials, stage: Stage, failure: BrokenInvariant, first: FirstRecipes, until: number) {
    this.#trials = trials;
    this.#stage = stage;
    this.#failure = failure;
    this.#first = first;
    this.#until = until;
  }

  /**
   * Tries to reproduce the failure with the initial recipes. Returns the failure rate of the simplest recipe that
   * fails.
   */
  async repeat(): Promise<number> {
    const run = (recipes: readonly Steps[]) => this.#run(recipes, TRIES.usual, SEARCH_MS_MAX);
    await run(this.#firstBatch());
    const failing = this.#failing();
    const needs = ingredientsOf(failing ?? []);
    const mayNeedTime = failing === undefined || needs.includes("wait");
    if (mayNeedTime || (needs.includes("other-key") && !needs.includes("fault")))
      await run([this.#first.paused].filter(hasRequest));
    for (const one of this.#first.slices) if (this.#failing() === undefined) await run([one]);
    return this.#rate(this.#failing() ?? []);
  }

  /**
   * Repeats only the requests that caused the failure, without other traffic. If the failure never occurs again,
   * returns the reason why no reproduction was found. Returns undefined if the failure does occur, or if no trial ran.
   */
  async passesAlone(): Promise<Found | undefined> {
    const [own] = this.#first.slices;
    if (own === undefined) return undefined;
    // Run a single trial first, and more only if it passes. One trial reproduces most failures, and each further trial
    // creates more objects in the service.
    for (const tries of [1, TRIES.burst]) {
      await this.#run([own], tries, RARE_MS_MAX);
      if (this.#tried(own).tries === 0 || this.#tried(own).failed > 0) return undefined;
    }
    return this.whyNot();
  }

  /** Call this after `repeat`. */
  async result(): Promise<Found> {
    const { slices, retry } = this.#first;
    const found = this.#failing();
    // If the failure is rare, also runs a plain retry many times. The failure may have appeared in a larger recipe only
    // by chance.
    const rare = found === undefined ? [retry, slices[0] ?? []] : this.#rate(found) < RARE_RATE ? [retry] : [];
    await this.#run(rare.filter(hasRequest), TRIES.rare, RARE_MS_MAX);
    let best = this.#failing();
    if (best === undefined) return this.whyNot();
    for (let next: Steps | undefined = best; next !== undefined; next = await this.#smaller(best)) best = next;
    const controls = this.#cuts(best).map((cut) => ({ without: cut.without, steps: cutOut(best, [cut]) }));
    // Uses the sequential retry as the control of a race. Most races contain it, and the first batch has already run
    // it.
    if (ingredientsOf(best).every((one) => RACE.includes(one)) && ingredientsOf(best).includes("overlap")) {
      const hasOwn = controls.some(({ without, steps }) => without === "overlap" && this.#tried(steps).tries > 0);
      if (!hasOwn) controls.unshift({ without: "overlap", steps: this.#first.retry });
    }
    controls.push(...(await this.#onOneReplica(best)));
    const needed = controls.filter(({ without }) => without !== "retry" || ingredientsOf(best).length === 1);
    await this.#run([best, ...needed.map(({ steps }) => steps)], this.#triesFor(best), RARE_MS_MAX, best);
    // Runs one more trial alone to get a clean trace, because a trial's background job may run during the next trial.
    if (this.#first.isLate) await this.#run([best], this.#tried(best).tries + 1, RARE_MS_MAX, best);
    return this.#recipeOf(best, controls);
  }

  /**
   * Runs one last trial if the time ended before any trial failed, because only a trial records statements. It uses the
   * smallest untried subset of the scenario, and ends by `until`. Returns undefined if there is no such subset.
   */
  async lastTrial(until: number): Promise<Found | undefined> {
    const untried = this.#first.slices.find((steps) => this.#tried(steps).tries === 0);
    if (untried === undefined) return undefined;
    const wanted = { steps: [...untried, ...this.#first.context], tries: 1, msMax: Infinity, expectedMs: 0 };
    await this.#trials.run(this.#stage, [wanted], until);
    return this.#failing() === undefined ? this.whyNot() : this.#recipeOf(untried, []);
  }

  /** Explains why no trial reproduced the failure. */
  whyNot(): Found {
    const { slices } = this.#first;
    const tries = slices.reduce((sum, steps) => sum + this.#tried(steps).tries, 0);
    const [block] = slices.flatMap((steps) => this.#trialsOf(steps)).flatMap((one) => blockOf(one) ?? []);
    if (tries === 0 && block !== undefined)
      return { reason: `Its trials show nothing, because the service refused all their requests (${block}).` };
    if (tries > 0)
      return { tries, reason: `It did not fail again when its requests ran alone (${counted(tries, "trial")}).` };
    return {
      reason:
        slices.length === 0
          ? "Plain requests and retries did not fail in this way."
          : "No trial of it ended within the time for one cause.",
    };
  }

  #recipeOf(best: Steps, controls: readonly Pick<Control, "without" | "steps">[]): Found {
    const trial = this.#trialsOf(best).findLast(({ violations }) => violations.some(this.#isIt));
    const failure = trial?.violations.find(this.#isIt);
    if (trial === undefined || failure === undefined) throw new Error("a recipe has no failed trial");
    const others = trial.violations.filter(
      (one, index, all) => !this.#isIt(one) && index === all.findIndex((other) => isSameFailure(one, other)),
    );
    const tried = controls.map(({ without, steps }): Control => ({ without, ...this.#tried(steps) }));
    return {
      recipe: {
        ...this.#tried(best),
        isFaulty: this.#stage.name !== "calm",
        controls: tried.filter(({ tries }) => tries > 0),
        trial: trial.id,
        violations: [failure, ...others],
      },
    };
  }

  #firstBatch(): readonly Steps[] {
    const { plain, slices } = this.#first;
    const [slice = []] = slices;
    const guess = ingredientsOf(slice).includes("fault") ? shortened(slice) : slice;
    // Reading the effects can take longer than many trials, so the first batch also includes the likely controls.
    const controls = this.#cuts(guess).filter(({ without }) => ["fault", "overlap"].includes(without));
    const own = [guess, ...controls.map((cut) => cutOut(guess, [cut]))];
    // Runs the guess first if it reuses a key for a different request. No basic recipe does that, and their trials may
    // use up a quota.
    const isOwnFirst = ingredientsOf(guess).includes("other-request") && !ingredientsOf(guess).includes("fault");
    return (isOwnFirst ? [...own, ...plain] : [...plain, ...own]).filter(hasRequest);
  }

  /** The simplest of the first recipes that fails. */
  #failing(): Steps | undefined {
    const tried = [...this.#firstBatch(), this.#first.paused, ...this.#first.slices];
    return tried.filter((steps) => this.#tried(steps).failed > 0).sort(this.#byMerit)[0];
  }

  /**
   * Tests whether the race needs two replicas. An interleaving always uses two, so this sends a failing burst to one
   * replica instead.
   */
  async #onOneReplica(best: Steps): Promise<readonly Pick<Control, "without" | "steps">[]> {
    const { race } = this.#first;
    const { failed, tries } = this.#tried(race);
    const isPlainRace = ingredientsOf(best).every((one) => RACE.includes(one));
    if (!isPlainRace || !best.some((step) => step.do === "interleavings") || failed < Math.max(tries, TRIES.usual))
      return [];
    const steps = cutOut(race, [ONE_REPLICA]);
    await this.#run([steps], TRIES.burst, RARE_MS_MAX);
    return this.#tried(steps).tries < TRIES.burst ? [] : [{ without: "second-replica", steps }];
  }

  /** A smaller recipe that still fails. Undefined if every ingredient that could be tried in time is needed. */
  async #smaller(best: Steps): Promise<Steps | undefined> {
    const cuts = this.#cuts(best);
    const tries = this.#triesFor(best);
    const msMax = tries > TRIES.usual ? RARE_MS_MAX / 2 : SEARCH_MS_MAX;
    const singles = cuts.map((cut) => cutOut(best, [cut]));
    await this.#run(singles, tries, msMax, best);
    // Removing a retry must keep at least half the failure rate. A smaller race that seldom fails is a worse recipe.
    const isKept = (steps: Steps, isOfRetry: boolean): boolean =>
      this.#rate(steps) > 0 && (!isOfRetry || this.#rate(steps) >= this.#rate(best) / 2);
    const spare = cuts.filter((cut) => !cut.isOnlyControl && isKept(cutOut(best, [cut]), cut.without === "retry"));
    const [first] = spare;
    if (first === undefined) return undefined;
    const together = spare.map((_, index) => cutOut(best, spare.slice(0, spare.length - index))).filter(hasRequest);
    await this.#run(together, tries, msMax, best);
    return together.find((steps) => isKept(steps, true)) ?? cutOut(best, [first]);
  }

  #cuts(best: Steps): readonly Cut[] {
    const isNew = (steps: Steps): boolean => hasRequest(steps) && JSON.stringify(steps) !== JSON.stringify(best);
    return cutsOf(best, this.#first.own).filter((cut) => isNew(cutOut(best, [cut])));
  }

  /** `like` is a recipe whose trial duration is the estimate for those of `recipes` that have a fault. */
  #run(recipes: readonly Steps[], tries: number, msMax: number, like: Steps = []): Promise<void> {
    const ms = this.#trialsOf(like).at(-1)?.ms ?? 0;
    const batch = recipes.map((steps) => {
      const expectedMs = ingredientsOf(steps).includes("fault") ? ms : 0;
      return { steps: [...steps, ...this.#first.context], tries, msMax, expectedMs };
    });
    return this.#trials.run(this.#stage, batch, this.#until);
  }

  /**
   * Gives a rare failure more trials. A passing control proves something only if the failure would have appeared in
   * that many.
   */
  #triesFor(best: Steps): number {
    return Math.min(TRIES.rare, Math.ceil(TRIES.usual / this.#rate(best)));
  }

  /** Sorts by fewer and simpler ingredients, then by higher failure rate, then by fewer requests. */
  readonly #byMerit = (one: Steps, other: Steps): number =>
    weightOf(one) - weightOf(other) ||
    this.#rate(other) - this.#rate(one) ||
    requestsIn(one).length - requestsIn(other).length;

  readonly #isIt = (broken: BrokenInvariant): boolean => isSameFailure(broken, this.#failure);

  #trialsOf(steps: Steps): readonly Trial[] {
    return this.#trials.of(this.#stage, [...steps, ...this.#first.context]);
  }

  #rate(steps: Steps): number {
    const { failed, tries } = this.#tried(steps);
    return failed / Math.max(1, tries);
  }

  #tried(steps: Steps): Tried {
    const all = this.#trialsOf(steps).filter((one) => blockOf(one) === null || one.violations.some(this.#isIt));
    const failed = all.filter(({ violations }) => violations.some(this.#isIt)).length;
    return { steps, tries: all.length, failed, fine: all.filter(({ isFine }) => isFine).length };
  }
}

/**
 * The status of a trial whose requests all hit a rate limit, an expired login, or an outage. Null if any request got
 * through.
 */
function blockOf({ history: { attempts } }: Trial): number | null {
  const [first] = attempts;
  return first !== undefined && isTurnedAway(first) && attempts.every(isTurnedAway) ? first.outcome.status : null;
}

function hasRequest(steps: Steps): boolean {
  return requestsIn(steps).length > 0;
}

/** Scores the complexity of a recipe. Each entry of `INGREDIENTS` weighs more than all later entries together. */
function weightOf(steps: Steps): number {
  return ingredientsOf(steps).reduce((sum, one) => sum + 2 ** (INGREDIENTS.length - INGREDIENTS.indexOf(one)), 0);
}
