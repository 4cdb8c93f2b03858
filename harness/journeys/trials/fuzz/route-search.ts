/** Fuzzes one route: generates random sequences, runs them as trials, and shrinks the first one that fails. */
import fc from "fast-check";
import type { Random } from "../../../core/random.ts";
import { warn } from "../../../core/warning.ts";
import type { GeneratedPlan } from "../../../model/run/generated-plan.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { type Played, TrialPlayer } from "../../play/trial-player.ts";
import type { Composer } from "./composer.ts";
import { arbitraryMoves, type Move } from "./moves.ts";

/** Fuzzing of a route stops after this many consecutive random draws that produce no new sequence. */
const STALE_DRAWS_MAX = 300;
/** The time limit for shrinking a failed sequence. It applies even if the fuzzing budget has run out. */
const SHRINK_MS = 45_000;
const SEEDS = 2 ** 31;

export class RouteSearch {
  /** The number of sequences that hit their breakpoints and were judged. */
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
    run.setting.service.trialWatch?.tell(`shrinking the failure of ${run.name}`);
    const smaller = await smallerFailures(run, composer, { moves, plan, played });
    await keepSmallest(run, plan, smaller);
  }
}

/** Shrinks a failed sequence. Returns the runs of ever smaller sequences that fail in the same way, the smallest last. */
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
  // Collect exceptions such as Ctrl-C and rethrow them later, because fast-check would treat them as counterexamples.
  const holds = async (moves: Move[]) => !(await fails(moves).catch((error: unknown) => void errors.push(error)));
  const property = fc.asyncProperty(arbitraryMoves, holds);
  // Shrink until nothing improves, because one pass of fast-check does not revisit a move that has become unnecessary.
  for (let [moves, countBefore] = [failed.moves, -1]; smaller.length > countBefore; ) {
    countBefore = smaller.length;
    moves = (await fc.check(property, { examples: [[moves]], numRuns: 1 })).counterexample?.[0] ?? moves;
  }
  if (errors.length > 0) throw errors[0];
  if (performance.now() >= endsAt)
    warn(`shrinking stopped after ${SHRINK_MS / 1000} s, so a shorter sequence may also fail on ${run.name}`);
  return smaller;
}

/** Replaces the failed sequence with the smallest shrunk one, but only if a rerun confirms that it fails too. */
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
