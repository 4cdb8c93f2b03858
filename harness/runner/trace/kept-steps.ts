/** Gives each step to its scenario, notes which requests it names, and leaves out the polls that found nothing. */
import { grouped } from "../../core/grouped.ts";
import { distinctNamesOf, type Sender } from "../../environment/request-names.ts";
import type { Trace, TracedStep } from "../../model/run/trace.ts";
import type { Micros } from "../../model/target/operation.ts";
import { mentions, rowsIn } from "../../store-proxy/held-session.ts";
import type { HeardSteps } from "./heard.ts";

export interface TracedScenario {
  readonly id: string;
  readonly from: Micros;
  /** By the id of the request. */
  readonly senders: Map<string, Sender>;
}

/** A large application sends some hundred statements for one request. */
const STEPS_MAX = 900;

/** A transaction belongs to the scenario whose request it names, even if a worker runs it later. Others go by time. */
export function keptSteps<Scenario extends TracedScenario>(
  heard: HeardSteps,
  scenarios: readonly Scenario[],
): ReadonlyMap<Scenario, Pick<Trace, "steps" | "isCut">> {
  const all = namedSteps(heard, scenarios);
  const units = grouped(all, (step) => (step.type === "call" ? step : step.transaction));
  const owners = new Map<TracedStep, Scenario | undefined>();
  for (const steps of units.values()) {
    if (!steps.some(isWork)) continue;
    const names = steps.flatMap((step) => step.names);
    const begun = scenarios.filter(({ from }) => from <= (steps[0]?.at ?? 0));
    const owner = begun.findLast(({ senders }) => names.some((id) => senders.has(id))) ?? begun.at(-1);
    for (const step of steps) owners.set(step, owner);
  }
  return new Map(
    scenarios.map((scenario) => {
      const steps = all.filter((step) => owners.get(step) === scenario);
      return [scenario, { steps: steps.slice(0, STEPS_MAX), isCut: heard.isCut || steps.length > STEPS_MAX }];
    }),
  );
}

function namedSteps({ all }: HeardSteps, scenarios: readonly TracedScenario[]): readonly TracedStep[] {
  const requests = scenarios.flatMap(({ senders }) => [...senders]);
  const names = requests.map(([id, sender]) => [id, distinctNamesOf(sender)] as const);
  const keys = requests.flatMap(([, { key, endpoint }]) => distinctNamesOf({ key, endpoint, reference: "" }));
  return all
    .map(({ step, values }) => ({
      ...step,
      names: names.flatMap(([id, own]) => (mentions(values, own) ? id : [])),
      ...(step.type === "statement" && mentions(values, keys) && { hasKey: true as const }),
    }))
    .sort((one, other) => one.at - other.at);
}

/** False for a look for work that found none, and for the statements around it. */
function isWork(step: TracedStep): boolean {
  if (step.type !== "statement") return step.type === "call";
  if (step.kind === "begin" || step.kind === "none") return false;
  if (step.names.length > 0 || step.hasFailed) return true;
  if (step.kind === "commit" || step.kind === "rollback") return false;
  return (!step.isBackground && step.worker === undefined) || (step.kind === "write" && (rowsIn(step.result) ?? 0) > 0);
}
