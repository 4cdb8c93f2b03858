/**
 * Learns each operation's expected writes (its footprint) from the watched tables, and adds the write counts to each
 * scenario.
 */

import type { StageName } from "../../../model/run/event.ts";
import { extended } from "../../../model/run/extended.ts";
import type { Footprints } from "../../../model/run/footprint.ts";
import type { History, RunHistory } from "../../../model/run/history.ts";
import { movesMoney } from "../../../model/run/outbound.ts";
import {
  baseNameOf,
  isListed,
  type Sample,
  type TableReading,
  type TableRules,
  type Write,
} from "../../../model/run/writes.ts";
import { relatedFootprints, relatedTables } from "../trials/related/related-footprints.ts";
import { factsOf } from "./facts.ts";
import { samplesIn } from "./files.ts";
import { isFirstValue } from "./first-values.ts";
import { isQueriedLate, looksFinished } from "./late-writes.ts";
import { hasEnoughSamples, idOf, measuresOf, withAnyAmount, withoutDoubledUnit } from "./measures.ts";
import { Memory } from "./memory.ts";
import { withoutSeenJob } from "./queue-jobs.ts";
import { type Footprint, footprintOf } from "./roles.ts";
import { sharesOf } from "./shares.ts";
import { hasOtherSource, summaryOf } from "./summary.ts";
import { tableTallies } from "./table-tallies.ts";
import { type WrittenUse, writtenUses } from "./written-uses.ts";

type Uses = ReadonlyMap<History, readonly WrittenUse[]>;

export interface Learned {
  readonly uses: Uses;
  /** The expected writes, by the operation's name in the target file. */
  readonly footprints: ReadonlyMap<string, Footprint>;
  readonly rules: TableRules;
}

/** Learns each operation's expected writes from the history. Returns null if no table was watched. */
export function learnedFrom(history: RunHistory, memory = new Memory()): Learned | null {
  const readings = [...(history.tables?.values() ?? [])];
  if (readings[0] === undefined || history.run?.isRelated) return null;
  const samples = samplesIn(readings);
  const uses = usesByScenario(history, samples, memory);
  return { uses, footprints: footprintsOf(history, uses, samples, readings[0], memory), rules: readings[0].rules };
}

/**
 * Pass `memory` when judging a history again. The counts are then computed lazily, because only some scenarios need
 * them.
 */
export function withFootprints(history: RunHistory, memory?: Memory): RunHistory {
  const { run, tables = new Map<StageName, TableReading>() } = history;
  const [first] = tables.values();
  if (run?.isRelated && history.watchedTables === undefined) return withGroups(history);
  const learned = history.watchedTables === undefined ? learnedFrom(history, memory) : null;
  if (first === undefined || run === null || learned === null) return history;
  const { uses, footprints } = learned;
  const environments = new Map<StageName, History[]>();
  const scenarios = history.scenarios.map((scenario) => {
    const { stage } = scenario.scenario;
    const environment = environments.get(stage) ?? [];
    environments.set(stage, environment);
    const [own, reading] = [uses.get(scenario), tables.get(stage)];
    // Skips a scenario whose `effects` query failed, because a repeated operation would look like a repeated part of
    // one.
    const isReadable = scenario.effects.known || scenario.effects.absent;
    const tallied = own && reading && isReadable && lazily(() => talliesOf(scenario, own, footprints, reading));
    const added = tallied && memory ? tallied : { ...tallied };
    environment.push(extended(scenario, Object.assign(added, { environment })));
    scenario.putAway();
    return environment.at(-1) ?? scenario;
  });
  const summary = summaryOf(run, footprints, [...tables.values()], first.rules);
  const shares = first.ofLoad && sharesOf(footprints, [...uses.values()].flat(), first.ofLoad.traced);
  return { ...history, scenarios, watchedTables: { ...summary, ...(shares && { shares }) } };
}

function lazily(tally: () => Footprints): Pick<History, "footprints"> {
  let known: Footprints | undefined;
  return {
    get footprints() {
      known ??= tally();
      return known;
    },
  };
}

function withGroups(history: RunHistory): RunHistory {
  const scenarios = history.scenarios.map((one) => extended(one, { footprints: relatedFootprints(one.related ?? []) }));
  return {
    ...history,
    scenarios,
    watchedTables: relatedTables(scenarios.flatMap(({ related = [] }) => related)),
  };
}

/** Omits the scenarios of environments whose change stream was lost. */
function usesByScenario({ scenarios, tables }: RunHistory, samples: readonly Sample[], memory: Memory): Uses {
  const uses = new Map<History, readonly WrittenUse[]>();
  memory.beginReading();
  for (const [stage, { written, untied = [] }] of tables ?? []) {
    memory.noteUntied(stage, untied);
    if (written === null || samples.length === 0) continue;
    const byReference = new Map<string, readonly Write[]>();
    for (const { references, writes } of written)
      for (const reference of references) byReference.set(reference, writes);
    for (const one of scenarios) {
      if (one.scenario.stage !== stage) continue;
      const own = memory.usesOf(one.scenario, byReference, () => writtenUses(one, byReference, samples));
      uses.set(one, own);
    }
  }
  return uses;
}

/** Learns the expected writes, by the operation's name in the target file. */
function footprintsOf(
  { run, tables, scenarios }: RunHistory,
  uses: Uses,
  samples: readonly Sample[],
  { rules, untied, ofLoad }: TableReading,
  memory: Memory,
): ReadonlyMap<string, Footprint> {
  const environments = [...(tables ?? [])].map(([stage, reading]) => ({
    uses: [...uses].flatMap(([{ scenario }, own]) => (scenario.stage === stage ? own : [])),
    untied: reading.untied ?? [],
    setups: reading.setups ?? [],
  }));
  const sampled = new Set(samples.flatMap(({ kind, writes }) => (kind === "other" ? [] : writes.map(idOf))));
  const others = environments
    .flatMap((one) => one.untied.flatMap(({ writes }) => writes))
    .filter((one) => !sampled.has(idOf(one)));
  const measures = Object.keys(run?.endpoints ?? {}).flatMap((endpoint) => {
    const own = samples.filter((sample) => sample.endpoint === endpoint);
    const sent = environments.flatMap((one) => one.uses.filter(({ endpoints }) => endpoints.join() === endpoint));
    if (!hasEnoughSamples(own)) return [];
    const all = measuresOf(own, sent, others, rules, (site, learn) => memory.measureOf(endpoint, site, learn));
    // Skips this filter in a load test, where a window's first operation is not the first overall.
    const learned = all.filter((one) => ofLoad !== undefined || !isFirstValue(one, own, environments, rules));
    const isDoubled = scenarios.some(({ outbound }) =>
      outbound?.footprints[endpoint]?.some((site) => site.repeats && movesMoney(site)),
    );
    const found = isDoubled ? learned.map(withoutDoubledUnit) : learned;
    return [[endpoint, ofLoad?.varied.includes(endpoint) ? found.map(withAnyAmount) : found] as const];
  });
  const restless = [...(tables?.values() ?? [])].filter(({ quiet, written }) => !quiet && written !== null);
  const facts = factsOf(new Map(measures), {
    environments,
    memory,
    hasWindows: untied !== undefined,
    isQuiet: restless.length === 0,
    isBusy: (table) => restless.some(({ busy }) => busy?.includes(table) ?? true),
    isCounted: (site) => isListed(rules.count, site),
    isOfLoad: ofLoad !== undefined,
    callers: run?.callers.length ?? 1,
  });
  // Also allows guesses from names for keyless operations, as `run` does, because no write is committed with a key
  // there.
  const mayGuess = (endpoint: string): boolean =>
    run?.undecided === undefined || run.endpoints[endpoint]?.keylessContract !== undefined;
  return new Map(
    [...facts].map(([endpoint, own]) => {
      const calls = scenarios.flatMap(({ outbound }) => outbound?.footprints[endpoint] ?? []);
      const isOnlySource = run !== null && !hasOtherSource(run, endpoint);
      return [endpoint, withoutSeenJob(footprintOf(own, rules, mayGuess(endpoint), isOnlySource), calls)];
    }),
  );
}

function talliesOf(
  { effects, run }: History,
  uses: readonly WrittenUse[],
  footprints: ReadonlyMap<string, Footprint>,
  { rules, unstored: given = [] }: TableReading,
): Footprints {
  const unstored = new Map(given.map(({ attempt, tables }) => [attempt, tables]));
  const all = uses.map((use) => {
    const own = use.endpoints.flatMap((endpoint) => footprints.get(endpoint) ?? []);
    const count = effects.known ? (effects.value.get(use.reference)?.length ?? 0) : null;
    const isQueryLate = own.some(({ parts }) => parts.some((part) => isQueriedLate(part, use, rules)));
    const isFinished = own.some(({ parts }) => looksFinished(parts, use));
    return { use, isQueryLate, isFinished, tallies: tableTallies(use, own, { rules, effects: count, unstored }) };
  });
  const mains = Object.keys(run.endpoints).map((endpoint) => footprints.get(endpoint)?.main);
  const executions = all.map(({ use, tallies }) => {
    const { least = 0, most = 0 } = tallies.find(({ isMain }) => isMain) ?? {};
    return [use.reference, Math.max(least, Math.min(use.due.length, most))] as const;
  });
  const logs = [...footprints.values()]
    .flatMap(({ parts }) => parts)
    .filter(({ role, kind }) => kind === "rows" && (role === "log" || role === "ignored"));
  return {
    logs: new Set(logs.map(({ table }) => baseNameOf(table))),
    tallies: new Map(all.map(({ use, tallies }) => [use.reference, tallies])),
    executions: effects.known || mains.includes(undefined) ? null : new Map(executions),
    lateQueries: new Set(all.flatMap(({ use, isQueryLate }) => (isQueryLate ? use.reference : []))),
    finished: new Set(all.flatMap(({ use, isFinished }) => (isFinished ? use.reference : []))),
    isNamed: mains.every((main) => main?.traits.has("named")),
  };
}
