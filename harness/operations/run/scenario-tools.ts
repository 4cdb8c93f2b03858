/**
 * Sends the requests and injects the faults of one scenario, and records its start and end. The steps of a plan use
 * these tools, and so do the trials of a journey.
 */

import type { Step } from "../../model/run/scenario.ts";
import type { Heading } from "../../model/run/test-choice.ts";
import type { Watch } from "../../service/process/supervision.ts";
import type { ScenarioContext } from "../../service/run-context.ts";
import { FaultRunner } from "./faults/fault-runner.ts";
import { PlacedFaults } from "./faults/placed-faults.ts";
import { replicaWatch } from "./faults/replica-watch.ts";
import { recordRulesAfter } from "./rules/record-rules.ts";
import { AttemptBuilder } from "./sending/attempt-builder.ts";
import { AttemptSteps } from "./sending/attempt-steps.ts";
import { Sender } from "./sending/sender.ts";
import type { Again, ScenarioStage, Stage } from "./stage.ts";

/** Runs the steps that a plan nests in a fault. */
type RunSteps = (tools: ScenarioTools, steps: readonly Step[]) => Promise<void>;

/** Records `work` in the history under this heading. A repeat of the scenario calls it again, with new tools. */
export async function recordScenario(
  stage: Stage,
  { id, title, requirement, exercises, batch }: Heading,
  work: (tools: ScenarioTools) => Promise<void>,
  runSteps: RunSteps = withoutPlan,
): Promise<Again> {
  const { journal, now } = stage;
  let tools = new ScenarioTools(stage, id, runSteps);
  const started = { id, title, requirement, exercises, stage: stage.name, ...(batch && { batch }) } as const;
  const finish = (): void => journal.record({ type: "scenario", at: now(), id, state: "finished" });
  journal.record({ type: "scenario", at: now(), state: "started", ...started });
  await work(tools);
  await stage.state.tables?.checkRestarts();
  await recordRulesAfter(stage, id);
  finish();
  return async (patient, { remedy, reason, operations }) => {
    journal.record({ type: "scenario", at: now(), id, state: "repeated", remedy, reason });
    // Keep the first try's running target, because its Toxiproxy links may have been opened for that try.
    tools = new ScenarioTools({ ...patient, running: stage.running }, id, runSteps, tools);
    await tools.attempts.retry(operations);
    if (remedy === "run-again") await work(tools);
    await recordRulesAfter(patient, id);
    finish();
  };
}

/** Serves one try of a scenario, in one environment. */
export class ScenarioTools {
  readonly stage: Stage;
  readonly scenario: string;
  readonly builder: AttemptBuilder;
  readonly placedFaults: PlacedFaults;
  readonly sender: Sender;
  readonly faults: FaultRunner;
  readonly attempts: AttemptSteps;
  readonly isRepeat: boolean;
  readonly #watch: Watch;

  /** `earlier` are the tools of the previous try. The operations of this try get fresh names. */
  constructor(
    stage: Stage,
    scenario: string,
    runSteps: RunSteps,
    earlier?: ScenarioTools,
    builder = earlier?.builder ?? new AttemptBuilder(stage, scenario),
  ) {
    const placedFaults = new PlacedFaults(stage.now);
    const sender = new Sender(stage, placedFaults, () => builder.nextId());
    if (earlier !== undefined) {
      builder.startAnew();
      sender.takeOver(earlier.sender);
    }
    const run = (steps: readonly Step[]) => runSteps(this, steps);
    const parts = { stage, scenario, builder, placedFaults, sender, run };
    this.stage = stage;
    this.scenario = scenario;
    this.builder = builder;
    this.placedFaults = placedFaults;
    this.sender = sender;
    this.faults = new FaultRunner(parts, earlier?.faults);
    this.attempts = new AttemptSteps(parts, this.faults);
    this.isRepeat = earlier !== undefined;
    this.#watch = replicaWatch(
      stage,
      scenario,
      () => placedFaults.areFelt,
      () => sender.lastEndpoint,
    );
  }

  /** For code that sends its own requests and injects its own faults, in place of following a plan's steps. */
  get context(): ScenarioStage {
    const { stage, scenario, builder, sender, faults } = this;
    return { ...stage, scenario, builder, sender, faults };
  }

  /** From now on, a replica that exits is recorded under this scenario. */
  watchReplicas(): void {
    this.stage.running.supervision?.follow(this.#watch);
  }

  async untilReady(): Promise<void> {
    this.stage.signal.throwIfAborted();
    // Wait for restarts only while no fault is active, because a fault may prevent a replica from starting.
    if (!this.placedFaults.areAtWork) await this.stage.running.supervision?.settled();
    this.sender.checkTarget();
  }

  /** Runs more work of the same scenario in another environment. */
  runIn(other: Stage, work: (context: ScenarioContext) => Promise<void>): Promise<void> {
    const tools = new ScenarioTools(other, this.scenario, withoutPlan, undefined, this.builder);
    const endWatch = other.running.supervision?.follow(tools.#watch);
    return work(tools.context).finally(endWatch);
  }
}

async function withoutPlan({ scenario }: ScenarioTools): Promise<void> {
  throw new Error(`${scenario} has no plan, so it cannot run steps`);
}
