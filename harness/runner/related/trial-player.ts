/** Plays the trials of one group at a given pace. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Group } from "./group.ts";
import type { ObjectWatch } from "./object-watch.ts";
import { Trial, type TrialFacts, type TrialTools } from "./trial.ts";
import { type TrialPlan, wordsOf } from "./trial-plans.ts";

/** The pauses before a refused message comes again. */
const REDELIVERY_MS = [0, 50, 250];

export interface Pace {
  /** After each turn, work must have stopped for this long. 0: the next turn follows at once. */
  readonly quietMs: number;
  /** The trials take their turns together, so that they share the waits. Then only names can tie late work. */
  readonly isInStep: boolean;
}

export class TrialPlayer {
  readonly trials: Trial[] = [];
  readonly #tools: TrialTools;
  readonly #group: Group;
  readonly #watch: ObjectWatch;
  readonly #pace: Pace;
  #turn = 0;

  constructor(tools: TrialTools, group: Group, watch: ObjectWatch, pace: Pace) {
    this.#tools = tools;
    this.#group = group;
    this.#watch = watch;
    this.#pace = pace;
  }

  async play(plans: readonly TrialPlan[]): Promise<void> {
    for (const batch of this.#pace.isInStep ? [plans] : plans.map((plan) => [plan])) await this.#playInStep(batch);
  }

  /** `work` sends the messages of the object. */
  async playOwn(facts: TrialFacts, work: (trial: Trial) => Promise<void>): Promise<void> {
    const trial = await this.#setUp(facts);
    if (!this.#pace.isInStep && this.#group.hasSetup !== false) await this.#pause();
    await this.#watch.during(trial, () => work(trial));
    if (!this.#pace.isInStep) await this.#pause();
    await this.#redeliver([trial]);
  }

  async #playInStep(plans: readonly TrialPlan[]): Promise<void> {
    const batch: { readonly plan: TrialPlan; readonly trial: Trial }[] = [];
    for (const plan of plans) batch.push({ plan, trial: await this.#setUp({ ...plan, words: wordsOf(plan) }) });
    if (this.#group.hasSetup !== false) await this.#pause();
    for (let index = 0; plans.some(({ turns }) => index < turns.length); index += 1) {
      for (const { plan, trial } of batch) {
        const turn = plan.turns[index];
        if (turn) await this.#watch.during(trial, () => trial.send(turn, this.#nextReplicas(plan.isOneReplica)));
      }
      await this.#pause();
    }
    // Without the other members, a second try would be refused again.
    const isWhole = ({ turns }: TrialPlan): boolean => this.#group.members.every((one) => turns.flat().includes(one));
    await this.#redeliver(batch.flatMap(({ plan, trial }) => (isWhole(plan) || trial.hasFailed ? trial : [])));
  }

  async #redeliver(trials: readonly Trial[]): Promise<void> {
    // Each round may let one more event through.
    const pausesMs = [...this.#group.members.slice(2).map(() => 0), ...REDELIVERY_MS];
    for (const ms of pausesMs) {
      const open = trials.filter((trial) => trial.open.length > 0);
      if (open.length === 0) break;
      await sleep(ms, undefined, { signal: this.#tools.stage.signal });
      for (const trial of open) {
        for (const member of trial.open) await this.#watch.during(trial, () => trial.sendAgain(member, this.#turn++));
      }
      await this.#pause();
    }
    await this.#watch.afterResponse();
  }

  async #setUp(facts: TrialFacts): Promise<Trial> {
    const trial = this.#newTrial(facts);
    trial.values = await this.#watch.during(trial, () => this.#group.setUp(trial.marker));
    return trial;
  }

  #newTrial(facts: TrialFacts): Trial {
    const names = this.#tools.builder.namesOf(`${this.#group.name}-${this.#watch.objectCount + 1}`);
    const trial = new Trial(this.#tools, names, facts);
    this.#watch.add(trial);
    this.trials.push(trial);
    return trial;
  }

  #nextReplicas(isOne = false): (index: number) => number {
    const first = this.#turn++;
    return (index) => first + (isOne ? 0 : index);
  }

  async #pause(): Promise<void> {
    if (this.#pace.quietMs > 0) await this.#watch.untilQuiet(this.#pace.quietMs);
  }
}
