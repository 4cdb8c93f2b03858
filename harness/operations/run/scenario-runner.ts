/** Runs the steps of a scenario's plan and records the events in the history. Verdicts are computed elsewhere. */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../core/settle-all.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";
import { isWorkFault } from "../../model/run/work.ts";
import type { Watch } from "../../service/process/supervision.ts";
import type { ScenarioContext } from "../../service/run-context.ts";
import { runGroups } from "../groups/related/run-groups.ts";
import { runFlows } from "../groups/stripe/run-flows.ts";
import { FaultRunner } from "./faults/fault-runner.ts";
import { PlacedFaults } from "./faults/placed-faults.ts";
import { replicaWatch } from "./faults/replica-watch.ts";
import { runInterleavings } from "./interleavings/interleavings.ts";
import { recordRulesAfter } from "./rules/record-rules.ts";
import { AttemptBuilder } from "./sending/attempt-builder.ts";
import { AttemptSteps } from "./sending/attempt-steps.ts";
import { Sender } from "./sending/sender.ts";
import type { Again, ScenarioStage, Stage } from "./stage.ts";
import { settle, withTheirJobs } from "./work/settle.ts";

export function play(stage: Stage, scenario: Scenario, steps: readonly Step[]): Promise<Again> {
  return playAs(stage, scenario, (runner) => runner.runAll(steps));
}

/** Records `work` in the history as this scenario. A repeat of the scenario calls it again, with a new runner. */
export async function playAs(
  stage: Stage,
  scenario: Scenario,
  work: (runner: Runner) => Promise<void>,
): Promise<Again> {
  const { journal, now } = stage;
  let runner = new Runner(stage, scenario.id);
  const { id, title, requirement, exercises } = scenario;
  const started = {
    id,
    title,
    requirement,
    exercises,
    stage: stage.name,
    ...(scenario.batch && { batch: scenario.batch }),
  } as const;
  const finish = (): void => journal.record({ type: "scenario", at: now(), id, state: "finished" });
  journal.record({ type: "scenario", at: now(), state: "started", ...started });
  await work(runner);
  await stage.state.tables?.checkRestarts();
  await recordRulesAfter(stage, id);
  finish();
  return async (patient, { remedy, reason, operations }) => {
    journal.record({ type: "scenario", at: now(), id, state: "repeated", remedy, reason });
    // Keep the first try's running target, because its Toxiproxy links may have been opened for that try.
    runner = new Runner({ ...patient, running: stage.running }, id, runner);
    await runner.attempts.retry(operations);
    if (remedy === "run-again") await work(runner);
    await recordRulesAfter(patient, id);
    finish();
  };
}

/** Executes a scenario once. A repeat of the scenario gets a new `Runner`. */
class Runner {
  readonly #stage: Stage;
  readonly #scenario: string;
  readonly #builder: AttemptBuilder;
  readonly #watch: Watch;
  readonly attempts: AttemptSteps;
  readonly #faults: FaultRunner;
  readonly #placedFaults: PlacedFaults;
  readonly #sender: Sender;
  readonly isRepeat: boolean;

  /** `earlier` is the runner of the previous try. The operations of this try get fresh names. */
  constructor(stage: Stage, scenario: string, earlier?: Runner, builder = new AttemptBuilder(stage, scenario)) {
    this.#stage = stage;
    this.#scenario = scenario;
    this.isRepeat = earlier !== undefined;
    this.#builder = earlier === undefined ? builder : earlier.#builder;
    if (earlier !== undefined) this.#builder.startAnew();
    this.#placedFaults = new PlacedFaults(stage.now);
    this.#sender = new Sender(stage, this.#placedFaults, () => this.#builder.nextId());
    if (earlier !== undefined) this.#sender.takeOver(earlier.#sender);
    this.#watch = replicaWatch(
      stage,
      scenario,
      () => this.#placedFaults.areFelt,
      () => this.#sender.lastEndpoint,
    );
    const parts = {
      stage,
      scenario,
      builder: this.#builder,
      placedFaults: this.#placedFaults,
      sender: this.#sender,
      run: (steps: readonly Step[]) => this.run(steps),
    };
    this.#faults = new FaultRunner(parts, earlier === undefined ? undefined : earlier.#faults);
    this.attempts = new AttemptSteps(parts, this.#faults);
  }

  async runAll(steps: readonly Step[]): Promise<void> {
    this.#stage.running.supervision?.follow(this.#watch);
    try {
      await this.#faults.prepare(steps);
      await this.run(steps);
      await this.attempts.join();
      await this.#stage.afterSteps?.();
      if (this.#stage.skipsRecovery) return;
      const check = () => this.#faults.checkRecovery();
      const isInWork = steps.some((step) => step.do === "during" && isWorkFault(step.fault.fault));
      await (isInWork && this.#placedFaults.hasAnyEnded ? withTheirJobs(this.#stage, check) : check());
    } finally {
      await this.attempts.join();
    }
  }

  async run(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      await this.#untilReady();
      await this.#step(step);
    }
  }

  /** Runs `work`, which sends its own requests and injects its own faults in place of following a plan's steps. */
  async runOwn(work: (context: ScenarioContext) => Promise<void>): Promise<void> {
    this.#stage.running.supervision?.follow(this.#watch);
    await this.#untilReady();
    await work(this.#context());
  }

  /** Runs more work of the same scenario in another environment. */
  runIn(other: Stage, work: (context: ScenarioContext) => Promise<void>): Promise<void> {
    const runner = new Runner(other, this.#scenario, undefined, this.#builder);
    const endWatch = other.running.supervision?.follow(runner.#watch);
    return work(runner.#context()).finally(endWatch);
  }

  async #untilReady(): Promise<void> {
    this.#stage.signal.throwIfAborted();
    // Wait for restarts only while no fault is active, because a fault may prevent a replica from starting.
    if (!this.#placedFaults.areAtWork) await this.#stage.running.supervision?.settled();
    this.#sender.checkTarget();
  }

  #context(): ScenarioStage {
    return {
      ...this.#stage,
      scenario: this.#scenario,
      builder: this.#builder,
      sender: this.#sender,
      faults: this.#faults,
    };
  }

  async #step(step: Step): Promise<void> {
    switch (step.do) {
      case "send":
        return this.attempts.send(step);
      case "start":
        return this.attempts.startAll(step);
      case "join":
        return this.attempts.join();
      case "together":
        await settleAll(step.lanes.map((lane) => this.run(lane)));
        return;
      case "interleavings":
        return this.#interleavings(step);
      case "related":
        await runGroups(step, this.#context());
        return step.kind === "inOrder" ? runFlows(step, this.#context()) : undefined;
      case "burst":
        return this.attempts.burst(step);
      case "persist":
        return this.attempts.persist(step);
      case "during":
        return this.#during(step);
      case "while-fired":
        return this.#faults.whileFired(step);
      case "wait": {
        const ms = step.sinceFault ? Math.max(0, step.ms - this.#placedFaults.ageMs) : step.ms;
        return sleep(ms, undefined, { signal: this.#stage.signal });
      }
      case "until-fired":
        return this.#placedFaults.untilFired();
      case "settle":
        return settle(this.#stage, step, this.isRepeat);
      case "observe":
        return this.#observe();
    }
  }

  async #during(step: Extract<Step, { do: "during" }>): Promise<void> {
    const { afterSuccessOf, fault } = step;
    if (afterSuccessOf !== undefined && !this.attempts.hasSuccess(afterSuccessOf)) return;
    // Forget the operation's success, so that the client sends another attempt. Only that attempt can trigger this
    // fault.
    if (fault.at !== undefined) this.#sender.succeeded.delete(this.#builder.namesOf(fault.at.operation).operation);
    return this.#faults.run(step);
  }

  #interleavings(step: Extract<Step, { do: "interleavings" }>): Promise<void> {
    return runInterleavings(step, {
      stage: this.#stage,
      scenario: this.#scenario,
      prepare: (plans) => this.#builder.prepare(plans),
      build: (plan) => this.#builder.build(plan),
      send: async (built) => (await this.#sender.send([built], "none"))[0],
      whileCutting: async (work) => {
        const end = this.#placedFaults.injectRequest();
        return work().finally(end);
      },
      recordFault: (fault, { attempt }, from) => this.#faults.record(fault, attempt, from),
    });
  }

  async #observe(): Promise<void> {
    if (!this.#stage.groundTruth.exists || this.#stage.groundTruth.list) return;
    const from = this.#stage.now();
    const books = await this.#stage.groundTruth.read();
    if (books.partial !== undefined) return;
    this.#stage.journal.record({ type: "observed", at: this.#stage.now(), from, scenario: this.#scenario, books });
  }
}
