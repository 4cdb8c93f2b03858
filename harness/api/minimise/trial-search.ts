/**
 * Minimises a failed trial of a group. A group takes seconds to establish its baseline, so each round runs the trial
 * and its smaller versions in one step, each with fresh objects, and is judged once.
 */

import { counted } from "../../core/counted.ts";
import type { History } from "../../model/run/history.ts";
import { type BrokenInvariant, type Found, isSameFailure, type Tried } from "../../model/run/recipe.ts";
import type { Step } from "../../model/run/scenario.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { isKeyless } from "../../model/target/related.ts";
import { differsAt, relatedEntriesOf } from "../../operations/judge/ledger/related-entries.ts";
import { nameOf, smallerTrials, trialCuts } from "../../operations/plan/trials/recipe-trials.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { Trial, Trials } from "./trials.ts";

const ROUNDS_MAX = 3;
/** The number of tries per plan. A burst gets more, because it can miss a race. */
const TRIES = { usual: 3, burst: 10 };
/**
 * The first round has this many of the smallest versions. Their controls are even smaller, so one round is often
 * enough.
 */
const VERSIONS_MAX = 8;

export interface FailedTrial {
  readonly step: Extract<Step, { do: "related" }>;
  readonly group: string;
  readonly plan: TrialPlan;
  /** The full baseline sequence for the trial's story. */
  readonly clean: TrialPlan["steps"];
}

/** One execution of a plan in a round, with its own object. */
interface Try {
  readonly plan: TrialPlan;
  readonly marker: string;
  readonly round: Trial;
  /** Undefined unless it failed in the same way and place as the original. */
  readonly failure: BrokenInvariant | undefined;
  readonly isFine: boolean;
}

export function failedTrialOf(stage: Stage, history: History, { violation }: BrokenInvariant): FailedTrial | undefined {
  const { plans, trialPlans } = stage.state;
  const marker = markerOf(history, violation.attempts);
  const step = plans.get(history.scenario.id)?.steps.find((one) => one.do === "related");
  const group = history.related?.find(({ trials }) => trials.some(({ reference }) => reference === marker));
  const plan = trialPlans.get(marker);
  if (step === undefined || group === undefined || plan === undefined) return undefined;
  const [clean = []] = group.trials
    .filter(({ kind, story }) => kind === "clean" && story === plan.story)
    .map(({ reference }) => trialPlans.get(reference)?.steps ?? [])
    .sort((one, other) => other.length - one.length);
  return { step, group: group.name, plan, clean };
}

export class TrialSearch {
  readonly #trials: Trials;
  readonly #stage: Stage;
  readonly #failure: BrokenInvariant;
  readonly #failed: FailedTrial;
  readonly #until: number;
  readonly #smaller: readonly TrialPlan[];
  readonly #tries: Try[] = [];
  #roundMs = 0;

  /** `until` is the deadline of the search, on the clock of `performance.now()`. */
  constructor(trials: Trials, stage: Stage, failure: BrokenInvariant, failed: FailedTrial, until: number) {
    this.#trials = trials;
    this.#stage = stage;
    this.#failure = failure;
    this.#failed = failed;
    this.#until = until;
    this.#smaller = smallerTrials(failed.plan, failed.clean);
  }

  /** Runs the failed trial and its smallest versions. Returns the failure rate of the smallest version that fails. */
  async repeat(): Promise<number> {
    await this.#round([this.#failed.plan, ...this.#smaller.slice(0, VERSIONS_MAX)], TRIES.usual);
    return this.#rate(this.#best());
  }

  /** Call this after `repeat`. */
  async result(): Promise<Found> {
    const cutsOf = (plan: TrialPlan) => trialCuts(plan, this.#failed.clean);
    for (let round = 1; round < ROUNDS_MAX; round += 1) {
      const best = this.#best();
      const plans = [best, ...cutsOf(best).map(({ plan }) => plan)];
      await this.#round(plans, this.#rate(best) < 1 ? TRIES.burst : TRIES.usual);
    }
    const best = this.#best();
    const { round, marker, failure } = this.#triesOf(best).find((one) => one.failure) ?? {};
    if (round === undefined || marker === undefined || failure === undefined) return this.whyNot();
    this.#trials.traceObject(this.#stage, round, marker);
    const controls = cutsOf(best).map(({ without, plan }) => ({ without, ...this.#tried(plan) }));
    return {
      recipe: {
        ...this.#tried(best),
        isFaulty: this.#stage.name !== "calm",
        controls: controls.filter(({ tries }) => tries > 0),
        trial: round.id,
        violations: [failure],
      },
    };
  }

  /** Explains why no try reproduced the failure. */
  whyNot(): Found {
    const { length } = this.#triesOf(this.#failed.plan);
    if (length === 0) return { reason: "No trial of it reached its end within the time for one cause." };
    const subject = isKeyless(this.#failed.step.kind) ? "it" : "its messages";
    return { reason: `It did not fail again when ${subject} ran alone (${counted(length, "trial")}).` };
  }

  /** The smallest version that fails at least half as often as the original. */
  #best(): TrialPlan {
    const { plan } = this.#failed;
    return this.#smaller.find((one) => this.#rate(one) > 0 && this.#rate(one) >= this.#rate(plan) / 2) ?? plan;
  }

  /** Runs each plan until it has had `tries` tries in total. */
  async #round(plans: readonly TrialPlan[], tries: number): Promise<void> {
    const due = plans.flatMap((plan) => Array<TrialPlan>(Math.max(0, tries - this.#triesOf(plan).length)).fill(plan));
    if (due.length === 0) return;
    const steps = this.#stepsOf(due);
    const count = this.#trials.of(this.#stage, steps).length;
    const wanted = { steps, tries: count + 1, msMax: Infinity, expectedMs: this.#roundMs };
    await this.#trials.run(this.#stage, [wanted], this.#until);
    const round = this.#trials.of(this.#stage, steps)[count];
    if (round === undefined) return;
    this.#roundMs = round.ms;
    for (const { reference } of round.history.related?.flatMap(({ trials }) => trials) ?? []) {
      const plan = this.#stage.state.trialPlans.get(reference);
      if (plan !== undefined && due.includes(plan)) this.#tries.push(this.#tryOf(plan, reference, round));
    }
  }

  #tryOf(plan: TrialPlan, marker: string, round: Trial): Try {
    const own = round.violations.filter(({ violation }) => markerOf(round.history, violation.attempts) === marker);
    const entry = relatedEntriesOf(round.history).find(({ trial }) => trial.reference === marker);
    // Counts a failure only if it has the same location as the original one. A difference elsewhere is another defect.
    const { violation } = this.#failure;
    const isThere = violation.rule ? own.length > 0 : entry !== undefined && differsAt(entry, violation);
    const failure = own.find((one) => isThere && isSameFailure(one, this.#failure));
    return { plan, marker, round, failure, isFine: own.length === 0 && !isThere };
  }

  #stepsOf(trials: readonly TrialPlan[]): readonly Step[] {
    const { search: _, ...step } = this.#failed.step;
    return [{ ...step, only: { group: this.#failed.group, trials } }];
  }

  #triesOf(plan: TrialPlan): readonly Try[] {
    return this.#tries.filter((one) => nameOf(one.plan) === nameOf(plan));
  }

  #rate(plan: TrialPlan): number {
    const { failed, tries } = this.#tried(plan);
    return failed / Math.max(1, tries);
  }

  #tried(plan: TrialPlan): Tried {
    const all = this.#triesOf(plan);
    const [failed, fine] = [all.filter(({ failure }) => failure).length, all.filter(({ isFine }) => isFine).length];
    return { steps: this.#stepsOf([plan]), tries: all.length, failed, fine };
  }
}

function markerOf({ attempts }: History, [id]: readonly string[]): string {
  return attempts.find(({ attempt }) => attempt.id === id)?.attempt.reference ?? "";
}
