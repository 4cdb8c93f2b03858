/** Assigns each step to its scenario, notes which requests it mentions, and drops polls that found nothing. */
import { grouped } from "../../core/grouped.ts";
import type { Trace, TracedStep } from "../../model/run/trace.ts";
import type { Micros } from "../../model/target/operation.ts";
import { distinctNamesOf, type Sender } from "../statements/request-names.ts";
import { mentions, rowsIn } from "../store-proxy/held-session.ts";
import type { HeardSteps } from "./heard.ts";

export interface TracedScenario {
  readonly id: string;
  readonly from: Micros;
  /** The identifying values of each request, by request id. */
  readonly senders: Map<string, Sender>;
}

/** The most steps in one trace. A large application sends several hundred statements for one request. */
export const STEPS_MAX = 900;
/** The largest distance between the steps of one job, in positions and in time. */
const NEIGHBOURS = 3;
const JOB_MICROS = 200_000;
/** Matches the value of a JSON field such as `id` or `orderId`, if it is too long to occur elsewhere by chance. */
const LONG_ID = /(?<=(?:"|_)id": ?"|Id": ?")[\w-]{16,64}(?=")/g;

/**
 * A transaction belongs to the scenario whose request it mentions, even if a worker runs it later. Other steps are
 * assigned by time.
 */
export function keptSteps<Scenario extends TracedScenario>(
  heard: HeardSteps,
  scenarios: readonly Scenario[],
): ReadonlyMap<Scenario, Pick<Trace, "steps" | "isCut">> {
  const all = withPolls(
    namedSteps(heard, scenarios),
    scenarios.reduce((sum, { senders }) => sum + senders.size, 0),
  );
  const units = [...grouped(all, (step) => (step.type === "call" ? step : step.transaction)).values()];
  const owners = new Map<TracedStep, Scenario | undefined>();
  for (const own of grouped(units, ([{ worker, replica }]) => worker ?? replica).values()) {
    // Keep the transactions and calls that did work. Also keep a poll that found rows, if work follows it.
    const kept = own.filter(
      (unit, index) => unit.some(isWork) || (unit.some(hasFound) && own[index + 1]?.some(isWork)),
    );
    for (const [index, unit] of kept.entries()) {
      const names = (unit.some(isOfJob) ? nearestNamed(kept, index) : unit).flatMap((step) => step.names);
      const begun = scenarios.filter(({ from }) => from <= unit[0].at);
      const owner = begun.findLast(({ senders }) => names.some((id) => senders.has(id))) ?? begun.at(-1);
      for (const step of unit) owners.set(step, owner);
    }
  }
  return new Map(
    scenarios.map((scenario) => {
      const steps = all.filter((step) => owners.get(step) === scenario);
      return [scenario, { steps: steps.slice(0, STEPS_MAX), isCut: heard.isCut || steps.length > STEPS_MAX }];
    }),
  );
}

/** The steps of one transaction, or a single outgoing call. */
type Unit = readonly [TracedStep, ...TracedStep[]];

/** Finds the nearest steps of the process that mention a request. A job's other steps contain only the job's id. */
function nearestNamed(units: readonly Unit[], index: number): readonly TracedStep[] {
  const distanceOf = ([{ at }]: Unit): number => Math.abs(at - (units[index]?.[0].at ?? 0));
  const near = units.slice(Math.max(0, index - NEIGHBOURS), index + NEIGHBOURS + 1);
  const named = near.filter((unit) => distanceOf(unit) < JOB_MICROS && unit.some(({ names }) => names.length > 0));
  return named.sort((one, other) => distanceOf(one) - distanceOf(other))[0] ?? [];
}

function isOfJob(step: TracedStep): boolean {
  return (
    step.worker !== undefined ||
    (step.type === "statement" && step.kind !== "begin" && step.kind !== "commit" && step.isBackground === true)
  );
}

export function hasFound(step: TracedStep): boolean {
  return step.type === "statement" && (rowsIn(step.result) ?? 0) > 0;
}

/**
 * Collects the ids in responses, because a job often contains only such an id. Ids that several operations share are
 * dropped.
 */
function idsByMarker({ bodies }: HeardSteps, requests: readonly (readonly [string, Sender])[]) {
  const found = requests.flatMap(([id, { reference }]) =>
    (bodies.get(id)?.match(LONG_ID) ?? []).map((value) => ({ reference, value: value.toLowerCase() })),
  );
  const own = [...grouped(found, ({ value }) => value).values()].flatMap(([first, ...others]) =>
    others.every(({ reference }) => reference === first.reference) ? first : [],
  );
  return grouped(own, ({ reference }) => reference);
}

export function namedSteps(heard: HeardSteps, scenarios: readonly TracedScenario[]): readonly TracedStep[] {
  const requests = scenarios.flatMap(({ senders }) => [...senders]);
  const given = idsByMarker(heard, requests);
  const names = requests.map(([id, sender]) => {
    const ids = given.get(sender.reference)?.map(({ value }) => value) ?? [];
    return [id, [...distinctNamesOf(sender), ...ids]] as const;
  });
  const keys = requests.flatMap(([, { key, endpoint }]) => distinctNamesOf({ key, endpoint, reference: "" }));
  return heard.all
    .map(({ step, values }) => ({
      ...step,
      names: names.flatMap(([id, own]) => (mentions(values, own) ? id : [])),
      ...(step.type === "statement" && mentions(values, keys) && { hasKey: true as const }),
    }))
    .sort((one, other) => one.at - other.at);
}

/** Marks a worker's statement as a poll if it occurs more than twice per request. */
function withPolls(steps: readonly TracedStep[], requests: number): readonly TracedStep[] {
  const textOf = (step: TracedStep): string =>
    step.type === "statement" && step.worker !== undefined ? step.text : "";
  const same = grouped(steps, textOf);
  const isPoll = (step: TracedStep): boolean =>
    textOf(step) !== "" && (same.get(textOf(step))?.length ?? 0) > 2 * requests;
  return steps.map((step) => (step.type === "statement" && isPoll(step) ? { ...step, isBackground: true } : step));
}

/** False for a poll that found no work, and for its `begin` and `commit`. */
function isWork(step: TracedStep): boolean {
  if (step.type !== "statement") return step.type === "call";
  if (step.kind === "begin" || step.kind === "none") return false;
  if (step.names.length > 0 || step.hasFailed) return true;
  if (step.kind === "commit" || step.kind === "rollback") return false;
  return !step.isBackground || (step.kind === "write" && hasFound(step));
}
