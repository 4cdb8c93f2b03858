/**
 * Chooses the results to merge if a shard ran several times. Each run is a "start". Takes the most complete start, and
 * adds the failures of all others. So a rerun can complete a shard, but cannot hide a failure.
 */
import { grouped } from "../../core/grouped.ts";
import type { ScenarioVerdict } from "../../model/judging/judgement.ts";
import { renamed } from "./joined-judgement.ts";
import type { JudgedStart } from "./judged-start.ts";

export interface CountedScenario {
  /** If several shards or starts ran the scenario, all but one get a label in their scenario id. */
  readonly verdict: ScenarioVerdict;
  readonly start: JudgedStart;
}

/** The best start of each shard that was found. `starts` must be sorted by time. */
export function bestStarts(starts: readonly JudgedStart[]): readonly JudgedStart[] {
  return [...grouped(starts, ({ shard }) => shard.index).values()].map((same) =>
    same.reduce((best, one) => (rankOf(one) >= rankOf(best) ? one : best)),
  );
}

function rankOf({ isComplete, judgement }: JudgedStart): number {
  if (!isComplete) return judgement === null ? 0 : 1;
  return judgement?.result === "inconclusive" ? 2 : 3;
}

export function countedScenarios(starts: readonly JudgedStart[], failOnLimits = false): readonly CountedScenario[] {
  const best = bestStarts(starts);
  const hasLimit = ({ verdict }: CountedScenario): boolean => verdict.checks.some(({ limited }) => limited.length > 0);
  const others = starts.filter((start) => !best.includes(start)).flatMap(scenariosOf);
  const failures = others.filter((one) => hasFailed(one) || (failOnLimits && hasLimit(one)));
  const isReplaced = (one: CountedScenario): boolean =>
    one.verdict.result !== "fail" &&
    !hasLimit(one) &&
    failures.some((other) => idOf(other) === idOf(one) && other.start.shard.index === one.start.shard.index);
  const all = [...best.flatMap(scenariosOf).filter((one) => !isReplaced(one)), ...failures];
  const sorted = all.sort((one, other) => idOf(one).localeCompare(idOf(other), "en", { numeric: true }));
  return [...grouped(sorted, idOf).values()].flatMap(([first, ...rest]) => [first, ...rest.map(labelled)]);
}

/**
 * The whole start must have failed too. If its environment broke, the start is inconclusive and the scenario's failure
 * does not count.
 */
function hasFailed({ verdict, start }: CountedScenario): boolean {
  return verdict.result === "fail" && start.judgement?.result === "fail";
}

function scenariosOf(start: JudgedStart): readonly CountedScenario[] {
  return (start.judgement?.scenarios ?? []).map((verdict) => ({ verdict, start }));
}

export function idOf({ verdict }: CountedScenario): string {
  return verdict.history.scenario.id;
}

/** Makes the scenario id unique while the report is built, because reports find a violation's history by that id. */
function labelled(one: CountedScenario): CountedScenario {
  return { ...one, verdict: renamed(one.verdict, `${idOf(one)}@${one.start.shard.id}`) };
}

/**
 * Removes the `@<shard id>` suffixes that `labelled` added from all strings, such as the command that repeats a
 * scenario.
 */
export function withoutLabels<Value extends object>(value: Value, starts: readonly JudgedStart[]): Value {
  const labels = new RegExp(`@(?:${starts.map(({ shard }) => shard.id).join("|")})`, "g");
  return JSON.parse(JSON.stringify(value).replace(labels, "")) as Value;
}
