/** Draws the sequences of one route, plays them as trials, and shrinks the first one that fails. */
import fc from "fast-check";
import type { Random } from "../../../core/random.ts";
import type { GeneratedPlan } from "../../../model/run/generated-plan.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { type Played, TrialPlayer } from "../../play/trial-player.ts";
import type { Composer } from "./composer.ts";
import { arbitraryMoves, type Move } from "./moves.ts";

/** After so many draws in a row without a new sequence, the route has no more. */
const STALE_DRAWS_MAX = 300;
/** A failure at the end of the budget still gets this long to shrink. */
const SHRINK_MS = 45_000;
const SEEDS = 2 ** 31;

export class RouteSearch {
  /** The sequences that were reached and judged. */
  count = 0;
  spentMs = 0;
  readonly #random: Random;
  readonly #tried = new Set<string>();
  #staleDraws = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  get isExhausted(): boolean {
    return this.#staleDraws >= STALE_DRAWS_MAX;
  }

  async draw(run: RouteRun, composer: Composer): Promise<void> {
    const [moves = []] = fc.sample(arbitraryMoves, { seed: this.#random.below(SEEDS), numRuns: 1, unbiased: true });
    const plan = await composer.planOf(moves);
    this.#staleDraws += 1;
    if (plan === undefined || this.#tried.has(plan.words)) return;
    this.#staleDraws = 0;
    this.#tried.add(plan.words);
    const played = await run.try(plan, { isGuess: true });
    if (played !== null) this.count += 1;
    if (played === null || run.findings.failureCount === 0) return;
    run.plays.tools.stage.trialWatch?.tell(`shrinking the failure of ${run.name}`);
    const smaller = await smallerFailures(run, composer, { moves, plan, played });
    await keepSmallest(run, plan, smaller);
  }
}

/** The first plays of ever simpler sequences that go wrong in the same way. */
async function smallerFailures(
  run: RouteRun,
  composer: Composer,
  failed: { readonly moves: Move[]; readonly plan: GeneratedPlan; readonly played: Played },
): Promise<readonly Played[]> {
  const [player, endsAt] = [new TrialPlayer(run), performance.now() + SHRINK_MS];
  const tried = new Set([failed.plan.words]);
  const smaller: Played[] = [];
  const errors: unknown[] = [];
  const fails = async (moves: readonly Move[]): Promise<boolean> => {
    const plan = errors.length === 0 && performance.now() < endsAt ? await composer.planOf(moves) : undefined;
    const best = smaller.at(-1)?.play.trial.plan ?? failed.plan;
    if (plan === undefined || plan.steps.length > best.steps.length) return false;
    if (tried.has(plan.words)) return plan.words === best.words;
    const played = await player.play(plan, false);
    const review = played && (await player.reviewInFull(played));
    const isSame = review?.level === "failure" && review.sites.some((one) => failed.played.review.sites.includes(one));
    tried.add(plan.words);
    if (played && isSame) smaller.push({ ...played, review });
    return isSame;
  };
  // fast-check would take an error, such as that of Ctrl-C, for a failure of the sequence.
  const holds = async (moves: Move[]) => !(await fails(moves).catch((error: unknown) => void errors.push(error)));
  const property = fc.asyncProperty(arbitraryMoves, holds);
  // One pass does not return to a move that has become unnecessary.
  for (let [moves, countBefore] = [failed.moves, -1]; smaller.length > countBefore; ) {
    countBefore = smaller.length;
    moves = (await fc.check(property, { examples: [[moves]], numRuns: 1 })).counterexample?.[0] ?? moves;
  }
  if (errors.length > 0) throw errors[0];
  return smaller;
}

/** A smaller sequence replaces the failed one only if its second play fails too. */
async function keepSmallest(run: RouteRun, failed: GeneratedPlan, smaller: readonly Played[]): Promise<void> {
  const first = smaller.at(-1);
  if (first === undefined) return;
  const [trials, gapCount] = [[...run.trials], run.gaps.length];
  const second = await run.confirm(first.play.trial.plan, first);
  const isConfirmed = second?.review.level === "failure" && !second.play.end.storedIn && !second.play.end.slowPoll;
  run.trials = isConfirmed
    ? [...run.trials.filter(({ words }) => words !== failed.words), first.play.record()]
    : trials;
  run.gaps.length = gapCount;
}
