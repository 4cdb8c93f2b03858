/** Runs the steps of a scenario's plan and records the events in the history. Verdicts are computed elsewhere. */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../core/settle-all.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";
import { isWorkFault } from "../../model/run/work.ts";
import { runGroups } from "../groups/related/run-groups.ts";
import { runFlows } from "../groups/stripe/run-flows.ts";
import { runInterleavings } from "./interleavings/interleavings.ts";
import { recordScenario, type ScenarioTools } from "./scenario-tools.ts";
import type { Again, Stage } from "./stage.ts";
import { settle, withTheirJobs } from "./work/settle.ts";

export function play(stage: Stage, scenario: Scenario, steps: readonly Step[]): Promise<Again> {
  return recordScenario(stage, scenario, (tools) => runPlan(tools, steps), runSteps);
}

async function runPlan(tools: ScenarioTools, steps: readonly Step[]): Promise<void> {
  const { stage, faults, placedFaults, attempts } = tools;
  tools.watchReplicas();
  try {
    await faults.prepare(steps);
    await runSteps(tools, steps);
    await attempts.join();
    await stage.afterSteps?.();
    if (stage.skipsRecovery) return;
    const check = () => faults.checkRecovery();
    const isInWork = steps.some((step) => step.do === "during" && isWorkFault(step.fault.fault));
    await (isInWork && placedFaults.hasAnyEnded ? withTheirJobs(stage, check) : check());
  } finally {
    await attempts.join();
  }
}

async function runSteps(tools: ScenarioTools, steps: readonly Step[]): Promise<void> {
  for (const step of steps) {
    await tools.untilReady();
    await runStep(tools, step);
  }
}

async function runStep(tools: ScenarioTools, step: Step): Promise<void> {
  const { stage, faults, placedFaults, attempts } = tools;
  switch (step.do) {
    case "send":
      return attempts.send(step);
    case "start":
      return attempts.startAll(step);
    case "join":
      return attempts.join();
    case "together":
      await settleAll(step.lanes.map((lane) => runSteps(tools, lane)));
      return;
    case "interleavings":
      return interleave(tools, step);
    case "related":
      await runGroups(step, tools.context);
      return step.kind === "inOrder" ? runFlows(step, tools.context) : undefined;
    case "burst":
      return attempts.burst(step);
    case "persist":
      return attempts.persist(step);
    case "during":
      return runWithFault(tools, step);
    case "while-fired":
      return faults.whileFired(step);
    case "wait": {
      const ms = step.sinceFault ? Math.max(0, step.ms - placedFaults.ageMs) : step.ms;
      return sleep(ms, undefined, { signal: stage.signal });
    }
    case "until-fired":
      return placedFaults.untilFired();
    case "settle":
      return settle(stage, step, tools.isRepeat);
    case "observe":
      return observe(tools);
  }
}

async function runWithFault(
  { attempts, sender, builder, faults }: ScenarioTools,
  step: Extract<Step, { do: "during" }>,
): Promise<void> {
  const { afterSuccessOf, fault } = step;
  if (afterSuccessOf !== undefined && !attempts.hasSuccess(afterSuccessOf)) return;
  // Forget the operation's success, so that the client sends another attempt. Only that attempt can trigger this fault.
  if (fault.at !== undefined) sender.succeeded.delete(builder.namesOf(fault.at.operation).operation);
  return faults.run(step);
}

function interleave(
  { stage, scenario, builder, sender, faults, placedFaults }: ScenarioTools,
  step: Extract<Step, { do: "interleavings" }>,
): Promise<void> {
  return runInterleavings(step, {
    stage,
    scenario,
    prepare: (plans) => builder.prepare(plans),
    build: (plan) => builder.build(plan),
    send: async (built) => (await sender.send([built], "none"))[0],
    whileCutting: async (work) => {
      const end = placedFaults.injectRequest();
      return work().finally(end);
    },
    recordFault: (fault, { attempt }, from) => faults.record(fault, attempt, from),
  });
}

async function observe({ stage: { groundTruth, journal, now }, scenario }: ScenarioTools): Promise<void> {
  if (!groundTruth.exists || groundTruth.list) return;
  const from = now();
  const books = await groundTruth.read();
  if (books.partial !== undefined) return;
  journal.record({ type: "observed", at: now(), from, scenario, books });
}
