/** What a run would do, without a lab and without a request: the plans of its scenarios, counted. */
import type { Failpoints } from "../lab/failpoints.ts";
import { alreadyRunning, type RunningTarget } from "../lab/running-target.ts";
import { kindOf, namesIn } from "../placeholder.ts";
import type { AttemptPlan, Scenario, Step } from "../scenario.ts";
import type { Target, TargetFile } from "../target.ts";
import { planContextOf, type RunSize } from "./plan-context.ts";
import { longScenariosLeftOut, ONE_OF_THE_LONG } from "./running-order.ts";

export interface Outline {
  readonly target: string;
  /** Requests for each operation. Retries and orders of statements come in addition. */
  readonly requests: Readonly<Record<string, number>>;
  readonly faults: Readonly<Record<string, number>>;
  readonly scenarios: readonly string[];
  readonly skipped: readonly { readonly id: string; readonly reason: string }[];
}

/** Assumes a machine that has everything, such as Toxiproxy. */
export function outlineOf(target: Target, scenarios: readonly Scenario[], size: RunSize): Outline {
  const running = expected(target.file);
  const requests = new Map(Object.keys(target.file.operations).map((name) => [name, 0]));
  const faults = new Map<string, number>();
  const played: string[] = [];
  const skipped: { id: string; reason: string }[] = [];
  const leftOut = longScenariosLeftOut({ target, running }, scenarios, size);
  for (const scenario of scenarios.filter((one) => !leftOut.has(one))) {
    const plan = scenario.plan(planContextOf(target, running, size, scenario));
    if ("skip" in plan) skipped.push({ id: scenario.id, reason: plan.skip });
    else if ("lacking" in plan) skipped.push({ id: scenario.id, reason: plan.lacking });
    else {
      played.push(scenario.id);
      for (const { endpoint } of attemptsIn(plan)) add(requests, endpoint);
      for (const fault of faultsIn(plan)) add(faults, fault);
    }
  }
  return {
    target: target.file.name,
    requests: Object.fromEntries(requests),
    faults: Object.fromEntries(faults),
    scenarios: played,
    skipped: [...skipped, ...[...leftOut].map(({ id }) => ({ id, reason: ONE_OF_THE_LONG }))],
  };
}

function add(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

function attemptsIn(steps: readonly Step[]): readonly AttemptPlan[] {
  return steps.flatMap((step) => {
    if ("attempts" in step) return step.attempts;
    if (step.do === "orders") return step.cases.flatMap(({ pair }) => pair);
    return attemptsIn(stepsIn(step));
  });
}

function faultsIn(steps: readonly Step[]): readonly string[] {
  return steps.flatMap((step) => [...(step.do === "during" ? [step.fault.fault] : []), ...faultsIn(stepsIn(step))]);
}

function stepsIn(step: Step): readonly Step[] {
  return step.do === "during" ? step.steps : step.do === "while-struck" ? step.strikes : [];
}

const never = (): Promise<never> => Promise.reject(new Error("an outline plays nothing"));

/** The target as the lab would start it. Plans only ask which of these parts are there. */
function expected(file: TargetFile): RunningTarget {
  const given = alreadyRunning(file);
  if (file.start === undefined) return given;
  const names = new Set([...Object.values(file.start.env), file.start.command].flatMap(namesIn).map(kindOf));
  const at = (port: number): URL => new URL(`http://127.0.0.1:${port}`);
  const replicas = Array.from({ length: file.start.replicas }, (_, number) => at(number + 1));
  const database = { endSessions: never, readyToFail: never, failOnce: never, lockTables: never, crash: never };
  return {
    ...given,
    urls: replicas,
    http2Urls: file.http2 === undefined ? [] : replicas,
    postgres: names.has("postgres") ? "postgres://127.0.0.1" : null,
    redis: names.has("redis") ? "redis://127.0.0.1" : null,
    failpoints: names.has("failpoints") ? ({} as Failpoints) : null,
    links: {
      client: "there",
      database: names.has("postgres") ? "there" : "absent",
      processor: names.has("processor") ? "there" : "absent",
    },
    powers: {
      ...{ pause: never, resume: never, kill: never, stop: never, restart: never, link: () => null },
      ...(file.start.redeploy && { redeployed: file.start.redeploy.env }),
      ...(names.has("processor") && { instruct: never }),
      ...(names.has("postgres") && { database }),
    },
  };
}
