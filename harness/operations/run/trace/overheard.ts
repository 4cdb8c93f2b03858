/**
 * Records the service's steps in memory while a group runs its many trials. Only the steps around a failure are written
 * to the history.
 */

import type { Recorded } from "../../../model/run/history.ts";
import type { Step } from "../../../model/run/scenario.ts";
import type { Trace } from "../../../model/run/trace.ts";
import { distinctNamesOf } from "../../../service/statements/request-names.ts";
import { mentions } from "../../../service/store-proxy/held-session.ts";
import { type Heard, HeardSteps } from "../../../service/trace/heard.ts";
import { keptSteps, type TracedScenario } from "../../../service/trace/kept-steps.ts";
import { storesOf } from "../../../service/trace/listen.ts";
import type { Stage } from "../stage.ts";
import { listenToScenarios } from "./recorder.ts";

interface Overheard {
  readonly heard: HeardSteps;
  readonly scenario: TracedScenario;
}

/** The recorded steps, keyed by environment and then by scenario id. */
const overheard = new WeakMap<Stage["state"], Map<string, Overheard>>();

/**
 * Records the service's steps for a group of related requests until the result is disposed. Nothing else runs in the
 * environment meanwhile. Journeys use `TrialTraces` instead.
 */
export function overhear(stage: Stage, id: string, plan: readonly Step[]): Disposable | undefined {
  if (!plan.some((step) => step.do === "related")) return undefined;
  const own = { heard: new HeardSteps(), scenario: { id, from: stage.now(), senders: new Map() } };
  overheard.set(stage.state, (overheard.get(stage.state) ?? new Map()).set(id, own));
  return { [Symbol.dispose]: listenToScenarios(stage, own.heard, [own.scenario]) };
}

/** `objects` holds the requests about each object. Returns undefined if not all of their steps were recorded. */
export function overheardTrace(stage: Stage, id: string, objects: readonly (readonly Recorded[])[]): Trace | undefined {
  const own = overheard.get(stage.state)?.get(id);
  if (own === undefined) return undefined;
  const { heard, scenario } = own;
  const lastAt = heard.isCut ? (heard.all.at(-1)?.step.at ?? 0) : Infinity;
  if (objects.flat().some((one) => !scenario.senders.has(one.attempt.id) || one.completedAt > lastAt)) return undefined;
  const spans = objects.map((requests) => ({
    from: Math.min(...requests.map(({ invokedAt }) => invokedAt)),
    until: Math.max(...requests.map(({ completedAt }) => completedAt)),
    names: requests.flatMap(({ attempt }) => distinctNamesOf(scenario.senders.get(attempt.id) ?? attempt)),
  }));
  const unitOf = ({ step }: Heard): unknown => (step.type === "call" ? step : step.transaction);
  const isNear = ({ step: { at }, values }: Heard): boolean =>
    spans.some(({ from, until, names }) => at >= from && (at <= until || mentions(values, names)));
  const units = new Set(heard.all.filter(isNear).map(unitOf));
  const near = new HeardSteps();
  for (const [request, body] of heard.bodies) near.bodies.set(request, body);
  for (const one of heard.all) if (units.has(unitOf(one))) near.add(one);
  const { steps = [], isCut = false } = keptSteps(near, [scenario]).get(scenario) ?? {};
  return { steps, isCut, ...storesOf(stage), logs: [] };
}
