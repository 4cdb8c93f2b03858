/** Merges the judgements of a run's shards. Each shard was judged separately, because each observed its own effects. */

import type { Judgement, ScenarioVerdict } from "../../model/judging/judgement.ts";
import { overall } from "../../model/judging/judgement.ts";
import { joinedQuestions } from "../../model/judging/questions.ts";
import type { WatchedTables } from "../../model/run/footprint.ts";
import type { History, RunHistory } from "../../model/run/history.ts";
import { combine } from "../../model/run/invariant.ts";
import { gapsIn } from "../../model/run/watch-gaps.ts";
import { joinedProof } from "../../operations/judge/proof/joined-proof.ts";
import { concludeSearch } from "../../operations/judge/search.ts";
import { joinedExperiments } from "../../operations/judge/trials/minimised.ts";
import { invariantsIn, runReasons } from "../judge/judge-run.ts";

export interface Joining {
  /** The first history provides the facts of the run. */
  readonly histories: readonly RunHistory[];
  /** The scenario ids must be unique. */
  readonly scenarios: readonly ScenarioVerdict[];
  /** Problems of individual shards that prevent a pass, such as a missing shard. */
  readonly reasons: readonly string[];
  /**
   * Whether a shard failed. A failed scenario does not imply that, because the judge distrusts it if its environment
   * failed too.
   */
  readonly hasFailed: boolean;
  /** The results of each shard's self-check with planted defects. */
  readonly proofs: readonly Pick<Judgement, "proof" | "unproved">[];
}

export function joined({ histories, scenarios, hasFailed, proofs, ...given }: Joining): Judgement {
  const whole = joinedHistory(histories, scenarios);
  const reasons = [...new Set([...given.reasons, ...reasonsOfWhole(whole, scenarios)])];
  const results = scenarios.map(({ result }) => (result === "fail" ? "inconclusive" : result));
  return {
    history: given.reasons.length > 0 ? { ...whole, ending: "cut" } : whole,
    result: hasFailed ? "fail" : combine(reasons.length > 0 ? ["inconclusive"] : results),
    reasons,
    scenarios,
    invariants: invariantsIn(whole).map((invariant) => overall(invariant, scenarios)),
    ...(!hasFailed &&
      proofs.some(({ proof }) => proof !== undefined) && {
        proof: joinedProof(proofs.flatMap(({ proof = [] }) => proof)),
        unproved: joinedQuestions(proofs.flatMap(({ unproved = [] }) => unproved)),
      }),
  };
}

/**
 * Why a shard is inconclusive, without the reasons that other shards can resolve, such as that every scenario was
 * skipped.
 */
export function reasonsOfShard({ history, scenarios, reasons }: Judgement): readonly string[] {
  const ofWhole = reasonsOfWhole({ ...history, ending: "done", damage: [] }, scenarios);
  return reasons.filter((reason) => !ofWhole.includes(reason));
}

function reasonsOfWhole(history: RunHistory, scenarios: readonly ScenarioVerdict[]): readonly string[] {
  const isSearchOver = scenarios.some(({ result }) => result === "fail");
  return [...runReasons(history, scenarios), ...(isSearchOver ? [] : concludeSearch(scenarios).reasons)];
}

function joinedHistory(histories: readonly RunHistory[], verdicts: readonly ScenarioVerdict[]): RunHistory {
  const scenarios = verdicts.map(({ history }) => history);
  const runs = histories.flatMap(({ run }) => run ?? []);
  const [first] = runs;
  const { shard: _, ...facts } = first ?? {};
  const watched = histories.flatMap(({ watchedTables }) => watchedTables ?? []);
  const startedAt = runs.map((run) => run.startedAt).sort()[0] ?? "";
  return {
    run: first === undefined ? null : { ...(facts as typeof first), startedAt },
    scenarios,
    ...(watched.length > 0 && { watchedTables: joinedTables(watched) }),
    ...(histories.some(({ selections }) => selections) && {
      selections: histories.flatMap(({ selections = [] }) => selections),
    }),
    // Take any shard's route list. They are equal, because each shard records all journeys.
    routeList: histories.find(({ routeList }) => routeList)?.routeList,
    unreached: histories.find(({ unreached }) => unreached)?.unreached,
    ...joinedExperiments(histories),
    scripts: histories.flatMap(({ scripts = [] }) => scripts),
    code: histories.flatMap(({ code = [] }) => code),
    // Uses the longest duration, because shards run in parallel.
    durationMs: Math.max(0, ...histories.map(({ durationMs }) => durationMs)),
    attempts: scenarios.reduce((sum, { attemptCount }) => sum + attemptCount, 0),
    ending: "done",
    endingMessage: null,
    clockSetMs: 0,
    lostAt: null,
    crashes: histories.flatMap(({ crashes = [] }) => crashes),
    damage: [],
    hasGaps: false,
    notes: [...new Set(histories.flatMap(({ notes }) => notes))],
  };
}

function joinedTables(all: readonly WatchedTables[]): WatchedTables {
  const footprints = all.flatMap((one) => one.footprints);
  const warnings = all.flatMap((one) => one.warnings);
  return {
    tables: [...new Set(all.flatMap(({ tables }) => tables))].sort(),
    omitted: [...new Set(all.flatMap(({ omitted }) => omitted))],
    gaps: gapsIn(all),
    footprints: distinct(footprints, ({ operation, name }) => [operation, name]),
    warnings: joinedQuestions(warnings),
    blindSpots: [...new Set(all.flatMap(({ blindSpots }) => blindSpots))],
  };
}

function distinct<Item>(items: readonly Item[], nameOf: (item: Item) => unknown): readonly Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(nameOf(item)), item])).values()];
}

/** Copies a verdict with a new scenario id. */
export function renamed(verdict: ScenarioVerdict, id: string): ScenarioVerdict {
  // Copies the property descriptors to preserve the getters, which build the attempts lazily.
  const history = Object.defineProperties(
    {},
    {
      ...Object.getOwnPropertyDescriptors(verdict.history),
      scenario: { value: { ...verdict.history.scenario, id }, enumerable: true },
    },
  ) as History;
  return { ...verdict, history, checks: verdict.checks.map((finding) => ({ ...finding, history })) };
}
