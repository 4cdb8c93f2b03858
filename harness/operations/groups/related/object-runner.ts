/**
 * Runs the trials of one group of related messages, with the waits that `Pace` sets. Each trial gets a new object, such
 * as an order.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import type { ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../model/run/trial-steps.ts";
import type { Member } from "../../../service/sending/member.ts";
import { Trial } from "../../../service/sending/trial.ts";
import type { ScenarioStage } from "../../run/stage.ts";
import type { Group } from "../group.ts";
import type { Bookings } from "./bookings.ts";
import { takeDueItems } from "./due-items.ts";
import { ObjectSteps, REDELIVERY_MS } from "./object-steps.ts";

/** How long the service must be idle before the next step. 0 means no wait. */
export interface Pace {
  readonly afterSetupMs: number;
  /** The wait after the request that starts a Stripe payment flow. */
  readonly afterOpeningMs: number;
  readonly afterMessageMs: number;
  /** The trials run in lockstep to share the waits. Late work can then be attributed only by ids, not by time. */
  readonly isInStep: boolean;
}

export const AT_ONCE: Pace = { afterSetupMs: 0, afterOpeningMs: 0, afterMessageMs: 0, isInStep: false };

export class ObjectRunner {
  /** The trials that will be judged. */
  readonly trials: Trial[] = [];
  readonly stage: ScenarioStage;
  readonly group: Group;
  readonly bookings: Bookings;
  pace: Pace;
  /** A callback that runs after each trial. It may run further trials. */
  afterTrial: (() => Promise<void>) | undefined;
  readonly #steps: ObjectSteps;

  constructor(stage: ScenarioStage, group: Group, bookings: Bookings, pace: Pace) {
    this.stage = stage;
    this.group = group;
    this.bookings = bookings;
    this.pace = pace;
    this.#steps = new ObjectSteps(
      stage,
      group,
      (pause) => this.pause(pause),
      () => this.pace.afterMessageMs,
    );
  }

  async play(plans: readonly TrialPlan[], { skipsAfterTrial = false } = {}): Promise<void> {
    for (const batch of this.pace.isInStep ? [plans] : plans.map((plan) => [plan])) {
      try {
        await this.#playInStep(batch.filter(({ steps }) => steps.every((step) => this.#steps.canReach(step, steps))));
      } catch (error) {
        // A setup may fail because it needs an event that the trial withheld. That is not an error.
        const isWithheld = batch.some(({ withheld }) => withheld !== undefined);
        if (!(isWithheld && error instanceof Failure && error.code === "not-ready")) throw error;
      }
      if (!skipsAfterTrial) await this.afterTrial?.();
    }
  }

  /** Runs a trial with `work` instead of the plan's steps. If `work` resolves to false, the trial is not judged. */
  async playOwn(plan: TrialPlan, work: (trial: Trial) => Promise<unknown>): Promise<void> {
    const trial = await this.#setUp(plan);
    if (!this.pace.isInStep && this.group.hasSetup) await this.pause("afterSetupMs");
    if ((await this.bookings.during(trial, () => work(trial))) !== false) {
      if (!this.pace.isInStep) await this.pause("afterMessageMs");
      await this.#redeliver([trial]);
      this.trials.push(trial);
    }
    await takeDueItems(this, trial);
    await this.afterTrial?.();
  }

  /** Runs a step inside `playOwn`, and waits for its late work. `around` wraps only the step, not the wait. */
  async step(trial: Trial, step: ObjectStep, around = (take: () => Promise<void>) => take()): Promise<void> {
    let hasSent = false;
    await around(async () => {
      hasSent = await this.#steps.run(trial, step);
    });
    if (hasSent) await this.pause("afterMessageMs");
  }

  memberOf(trial: Trial, name: string): Member | undefined {
    return this.#steps.memberOf(trial, name);
  }

  async #playInStep(plans: readonly TrialPlan[]): Promise<void> {
    const batch: Trial[] = [];
    for (const plan of plans) batch.push(await this.#setUp(plan));
    if (batch.length > 0 && this.group.hasSetup) await this.pause("afterSetupMs");
    for (let index = 0; plans.some(({ steps }) => index < steps.length); index += 1) {
      let hasSent = false;
      for (const trial of batch) {
        const step = trial.plan.steps[index];
        if (step && (await this.bookings.during(trial, () => this.#steps.run(trial, step)))) hasSent = true;
      }
      if (hasSent) await this.pause("afterMessageMs");
    }
    const judged = batch.filter(({ isMoot }) => !isMoot);
    // Redeliver only if the trial sent all members. Otherwise a refused member would be refused again.
    const isWhole = ({ plan }: Trial): boolean =>
      this.group.members.every(({ name }) => plan.steps.flatMap(membersIn).includes(name));
    const mayGoOn = (one: Trial): boolean =>
      this.group.kind === "race" ? one.plan.kind !== "clean" : this.group.flow !== undefined || isWhole(one);
    await this.#redeliver(judged.filter((one) => mayGoOn(one) || one.hasFailed));
    this.trials.push(...judged);
    for (const trial of batch) await takeDueItems(this, trial);
  }

  async #redeliver(trials: readonly Trial[]): Promise<void> {
    // Add a round for each further member, because each round may unblock only one event.
    const pausesMs = [...this.group.members.slice(2).map(() => 0), ...REDELIVERY_MS];
    for (const ms of pausesMs) {
      const open = trials.filter((trial) => trial.open.length > 0);
      if (open.length === 0) break;
      await sleep(ms, undefined, { signal: this.stage.signal });
      for (const trial of open) {
        for (const member of trial.open)
          await this.bookings.during(trial, () => trial.sendAgain(member, this.#steps.nextReplica()));
      }
      await this.pause("afterMessageMs");
    }
    await this.bookings.afterResponse();
  }

  /** Creates a trial whose object is not set up yet. */
  newTrial(plan: TrialPlan): Trial {
    const names = this.stage.builder.namesOf(`${this.group.name}-${this.bookings.objectCount + 1}`);
    const trial = new Trial(this.stage, names, plan);
    this.stage.state.trialPlans.set(trial.marker, plan);
    this.bookings.add(trial);
    return trial;
  }

  async #setUp(plan: TrialPlan): Promise<Trial> {
    // Check the rules now, so that a row that names no object is attributed to the previous object.
    await this.stage.state.rules?.look(this.stage.signal);
    const trial = this.newTrial(plan);
    trial.values = await this.bookings.during(trial, () => this.group.setUp(trial), "setup");
    return trial;
  }

  async pause(pause: Exclude<keyof Pace, "isInStep">): Promise<void> {
    if (this.pace[pause] > 0) await this.bookings.untilQuiet(this.pace[pause]);
  }
}
