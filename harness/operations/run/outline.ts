import { requestsIn } from "../../model/run/recipe.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { Target } from "../../model/target/target.ts";
import { expectedParts } from "./expected-parts.ts";
import { planContextOf, type RunSize } from "./plan-context.ts";
import { boundOf } from "./remote/bound.ts";
import type { Bound } from "./remote/meter.ts";
import { asIfLearned } from "./remote/request-fields.ts";
import { faultsIn, planOf, sizeFor } from "./run-plan.ts";

export interface Outline {
  readonly target: string;
  /** The number of planned requests for each operation, excluding retries and interleavings. */
  readonly requests: Readonly<Record<string, number>>;
  /** The upper limits of a run with `--url`. Each writing request may create one object. */
  readonly bound?: Bound;
  readonly faults: Readonly<Record<string, number>>;
  readonly scenarios: readonly string[];
  /** The names of the journeys. Their requests and faults are known only after recording. */
  readonly journeys?: readonly string[];
  readonly skipped: readonly { readonly id: string; readonly reason: string }[];
}

const NOT_KNOWN_YET = "it runs only if the first requests of a run show the step at which it injects its fault";

/** Lists what a run would do, assuming that all tools, such as Toxiproxy, are available. */
export function outlineOf(
  given: Target,
  scenarios: readonly Scenario[],
  size: RunSize,
  isOwn: (scenario: Scenario) => boolean = () => true,
): Outline {
  const { remote } = given;
  const target = remote?.isDirect ? asIfLearned(given) : given;
  const running = expectedParts(target.file);
  const requests = new Map(Object.keys(target.file.operations).map((name) => [name, 0]));
  const faults = new Map<string, number>();
  const finished: string[] = [];
  const skipped: { id: string; reason: string }[] = [];
  for (const scenario of scenarios.filter(isOwn)) {
    const plan = planOf(scenario, planContextOf(target, running, sizeFor(scenarios, size), scenario));
    if ("skip" in plan)
      skipped.push({ id: scenario.id, reason: plan.kind === "no-such-step" ? NOT_KNOWN_YET : plan.skip });
    else if ("lacking" in plan) skipped.push({ id: scenario.id, reason: plan.lacking });
    else {
      finished.push(scenario.id);
      for (const { endpoint } of requestsIn(plan)) add(requests, endpoint);
      for (const { fault } of faultsIn(plan)) add(faults, fault);
    }
  }
  return {
    target: target.file.name,
    requests: Object.fromEntries(requests),
    ...(remote?.isDirect && { bound: boundOf(remote, Math.max(...requests.values())) }),
    faults: Object.fromEntries(faults),
    scenarios: finished,
    skipped,
  };
}

function add(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}
