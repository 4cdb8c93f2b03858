/**
 * Divides the work of a run between its shards. Each shard computes the whole division alone, so it depends only on
 * the target file, the scenarios, and the size of the run.
 */
import type { PlanContext, Scenario } from "../../model/run/scenario.ts";
import type { Target } from "../../model/target/target.ts";
import { expectedParts } from "./expected-parts.ts";
import { expectedMs } from "./expected-time.ts";
import { planContextOf, type RunSize } from "./plan-context.ts";
import { planOf, sizeFor } from "./run-plan.ts";

/** A unit of work for a shard: a whole scenario, or only the scenario's interleavings for one operation. */
export interface Task {
  readonly scenario: string;
  readonly operation?: string | undefined;
}

/** The tasks of each shard. */
export type Division = readonly (readonly Task[])[];

interface Weighed {
  readonly task: Task;
  /** Tasks in one lane run in sequence. Different lanes run in parallel. */
  readonly lane: string;
  readonly ms: number;
}

/**
 * The weight of a scenario that will probably be skipped. It may still run, so such scenarios are also spread evenly.
 */
const SKIPPED_MS = 1;

export function divideScenarios(target: Target, all: readonly Scenario[], size: RunSize, count: number): Division {
  const weighed = all.map((scenario): Weighed => {
    const context = expectedContext(target, sizeFor(all, size), scenario);
    const plan = planOf(scenario, context);
    const lane = scenario.faulty ? "faulty" : scenario.isBackground ? "background" : "fault-free";
    const task = { scenario: scenario.id };
    return Array.isArray(plan) ? { task, lane, ms: expectedMs(plan, context) } : { task, lane: "", ms: SKIPPED_MS };
  });
  return balanced(weighed, count);
}

/** All start states of an operation go to one shard, because the scenario's invariants need all of them. */
export function divideInterleavings(target: Target, all: readonly Scenario[], size: RunSize, count: number): Division {
  const weighed = all.flatMap((scenario): readonly Weighed[] => {
    const plan = planOf(scenario, expectedContext(target, size, scenario));
    const cases = "length" in plan ? plan.flatMap((step) => (step.do === "interleavings" ? step.cases : [])) : [];
    const operations = [...new Set(cases.map(({ pair }) => pair[0].endpoint))];
    if (operations.length === 0) return [{ task: { scenario: scenario.id }, lane: "", ms: SKIPPED_MS }];
    return operations.map((operation) => ({ task: { scenario: scenario.id, operation }, lane: "faulty", ms: 2 }));
  });
  return balanced(weighed, count);
}

/**
 * Builds a planning context that is equal on all machines. It ignores the clock and whether libfaketime is installed.
 */
function expectedContext(target: Target, size: RunSize, scenario: Scenario): PlanContext {
  const context = planContextOf(target, expectedParts(target.file), { ...size, scenariosUntil: undefined }, scenario);
  return { ...context, canSkewClock: context.canKill };
}

/** Assigns the longest task first, to the shard with the least work in the task's lane. Total work breaks a tie. */
function balanced(weighed: readonly Weighed[], count: number): Division {
  const shards = Array.from({ length: count }, () => ({
    tasks: new Set<Task>(),
    lanes: new Map<string, number>(),
    ms: 0,
  }));
  for (const { task, lane, ms } of weighed.toSorted((one, other) => other.ms - one.ms)) {
    const inLane = ({ lanes }: (typeof shards)[number]): number => lanes.get(lane) ?? 0;
    const shard = shards.reduce((best, one) => ((inLane(one) - inLane(best) || one.ms - best.ms) < 0 ? one : best));
    shard.tasks.add(task);
    shard.lanes.set(lane, inLane(shard) + ms);
    shard.ms += ms;
  }
  return shards.map(({ tasks }) => weighed.map(({ task }) => task).filter((task) => tasks.has(task)));
}
