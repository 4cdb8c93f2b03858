/**
 * Adds what the change streams showed to the ground truth of a run. The main write of each operation stands in for a missing
 * `effects` query, and its other writes are compared like totals. The invariants need not know where either came from.
 */
import { grouped } from "../../core/grouped.ts";
import type { StageName } from "../../model/run/event.ts";
import type { ComparedWrite } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import type { TableReading, TableRules, Write } from "../../model/run/writes.ts";
import { derivedEffects } from "./derived-effects.ts";
import { comparedWrites, type Deviation, deviationsOf } from "./deviations.ts";
import { measuresOf } from "./measures.ts";
import { type Footprint, footprintOf } from "./roles.ts";
import { summaryOf } from "./summary.ts";
import { type WrittenUse, writtenUses } from "./written-uses.ts";

export function withFootprints(history: RunHistory): RunHistory {
  const readings = [...(history.tables?.values() ?? [])];
  const [first] = readings;
  if (first === undefined || history.run === null || history.watchedTables !== undefined) return history;
  const { rules } = first;
  const uses = usesByScenario(history, readings);
  const endpoints = Object.keys(history.run.endpoints);
  const footprints = footprintsOf(endpoints, readings, [...uses.values()].flat(), rules);
  // A write that is tied only by its key or its transaction is not found for every operation.
  const showsEffects = endpoints.every((endpoint) => footprints.get(endpoint)?.main?.traits.has("named"));
  const deviations: Deviation[] = [];
  const environments = new Map<StageName, History[]>();
  const scenarios = history.scenarios.map((scenario) => {
    const environment = environments.get(scenario.scenario.stage) ?? [];
    environments.set(scenario.scenario.stage, environment);
    const own = uses.get(scenario);
    const added = own && truthOf(scenario, own, { footprints, showsEffects, rules, deviations });
    scenario.putAway();
    environment.push(extended(scenario, { ...added, environment }));
    return environment.at(-1) ?? scenario;
  });
  const summary = summaryOf(footprints, deviations, rules);
  const hasStream = readings.some(({ samples }) => samples.length > 0);
  const unseen = endpoints.filter(
    (endpoint) => hasStream && !footprints.get(endpoint)?.main && !history.run?.books.effects,
  );
  const omitted = [
    ...new Set(readings.flatMap((reading) => reading.omitted)),
    ...(hasStream ? summary.omitted : []),
    ...(unseen.length > 0 ? [noEffectOf(unseen)] : []),
  ];
  return { ...history, scenarios, watchedTables: { ...summary, omitted } };
}

function noEffectOf(endpoints: readonly string[]): string {
  return `no table shows an effect of ${endpoints.join(", ")}: send \${operation} in a field that is stored, or name the table in tables.count`;
}

/** Without the scenarios of environments whose stream was lost. */
function usesByScenario({ scenarios, tables }: RunHistory, readings: readonly TableReading[]) {
  const samples = readings.flatMap((reading) => reading.samples);
  const uses = new Map<History, readonly WrittenUse[]>();
  for (const [stage, { written }] of tables ?? []) {
    if (written === null || samples.length === 0) continue;
    const byReference = new Map<string, readonly Write[]>();
    for (const { references, writes } of written)
      for (const reference of references) byReference.set(reference, writes);
    for (const one of scenarios)
      if (one.scenario.stage === stage) uses.set(one, writtenUses(one, byReference, samples));
  }
  return uses;
}

function footprintsOf(
  endpoints: readonly string[],
  readings: readonly TableReading[],
  all: readonly WrittenUse[],
  rules: TableRules,
): ReadonlyMap<string, Footprint> {
  const samples = readings.flatMap((reading) => reading.samples);
  const uses = grouped(all, (use) => use.endpoints.join(" "));
  const isQuiet = readings.every(({ quiet, written }) => quiet || written === null);
  return new Map(
    endpoints.flatMap((endpoint) => {
      const measures = measuresOf(samples.filter((sample) => sample.endpoint === endpoint));
      return measures ? [[endpoint, footprintOf(measures, { rules, isQuiet, uses: uses.get(endpoint) ?? [] })]] : [];
    }),
  );
}

interface Learned {
  readonly footprints: ReadonlyMap<string, Footprint>;
  readonly showsEffects: boolean;
  readonly rules: TableRules;
  /** Output: the scenario's deviations are added here. */
  readonly deviations: Deviation[];
}

function truthOf(history: History, uses: readonly WrittenUse[], learned: Learned): Partial<History> {
  const { footprints, rules } = learned;
  const areEffects = learned.showsEffects && !history.run.books.effects;
  const effects: History["effects"] = areEffects
    ? { known: true, value: derivedEffects(history, uses, footprints) }
    : history.effects;
  // Without the result of the query, a repeated operation would be taken for a repeated part of one.
  if (!effects.known && !effects.absent) return {};
  const compared = new Map<string, readonly ComparedWrite[]>();
  for (const use of uses) {
    const footprint = footprints.get(use.endpoints[0] ?? "");
    if (footprint === undefined || !use.isComparable) continue;
    const count = effects.known ? (effects.value.get(use.reference)?.length ?? 0) : null;
    const deviations = deviationsOf(use, footprint, count);
    learned.deviations.push(...deviations);
    const writes = comparedWrites(use, footprint, deviations, {
      rules,
      omitted: areEffects ? footprint.main : undefined,
    });
    if (writes.length > 0 && (use.hasOwnKey || writes.some(({ harm }) => harm))) compared.set(use.reference, writes);
  }
  return { effects, footprints: { areEffects, compared } };
}

/** Keeps the getters, by which a history makes its attempts only when they are needed. */
function extended(history: History, added: Partial<History>): History {
  const descriptors = { ...Object.getOwnPropertyDescriptors(history), ...Object.getOwnPropertyDescriptors(added) };
  return Object.defineProperties({}, descriptors) as History;
}
