/**
 * What a scenario needs to be played. It is found out: a target that has everything loses one part after the other, and
 * a part is needed if the scenario is skipped without it.
 */
import type { Scenario } from "../../model/run/scenario.ts";
import { contextFor, richTarget, type TargetFacts } from "../testing/plan-contexts.ts";
import { code } from "./markdown.ts";
import {
  type ContractPart,
  PROMISES,
  TARGET_PARTS,
  type TargetPart,
  withEndpoints,
  withPromise,
} from "./target-parts.ts";

/** Short plans: whether there is one does not depend on the size of a run. */
const EVERYTHING: TargetFacts = { ...richTarget, rounds: 1, samples: 1, bursts: [2] };

/** Markdown such as "`operations.*.slow`", all of it needed. */
export function needsOf(scenario: Scenario): readonly string[] {
  const isNeeded = (...parts: readonly TargetPart[]): boolean => {
    const facts = parts.reduce((rest, { without }) => without(rest), EVERYTHING);
    return !isPlayed(scenario, facts);
  };
  const needed = TARGET_PARTS.filter((part) => isNeeded(part));
  const others = TARGET_PARTS.filter((part) => !needed.includes(part));
  const pairs = others.flatMap((one, index) => others.slice(index + 1).map((other) => [one, other] as const));
  return [
    ...needed.map(({ name }) => (name === FAILPOINTS ? `${name} at ${phasesNeeded(scenario)}` : name)),
    ...pairs.filter((pair) => isNeeded(...pair)).map(([one, other]) => `${one.name} or ${other.name}`),
    ...PROMISES.flatMap((promise) => promiseNeeded(scenario, promise, isNeeded(promise))),
  ];
}

function isPlayed(scenario: Scenario, facts: TargetFacts): boolean {
  return Array.isArray(scenario.plan(contextFor(facts, scenario)));
}

const FAILPOINTS = code("operations.*.failpoints");

/** The smallest groups of phases that are enough. */
function phasesNeeded(scenario: Scenario): string {
  const phases = [...new Set(EVERYTHING.endpoints.flatMap((endpoint) => endpoint.phases))];
  const isEnough = (group: readonly string[]): boolean => {
    const kept = withEndpoints(EVERYTHING, (endpoint) => ({
      phases: endpoint.phases.filter((one) => group.includes(one)),
    }));
    return isPlayed(scenario, kept);
  };
  const alone = phases.map((phase) => [phase]).filter(isEnough);
  const pairs = phases.flatMap((one, index) => phases.slice(index + 1).map((other) => [one, other]));
  const groups = alone.length > 0 ? alone : pairs.filter(isEnough);
  return groups.map((group) => group.map(code).join(" and ")).join(", or ");
}

const DAY_MS = 86_400_000;

/** A run does not wait for the end of a long lease or retention. */
function promiseNeeded(scenario: Scenario, { name, field }: ContractPart, isNeeded: boolean): readonly string[] {
  const isWaitedFor = (ms: number): boolean => isPlayed(scenario, withPromise(EVERYTHING, field, ms));
  if (!field.endsWith("Ms") || isWaitedFor(DAY_MS)) return isNeeded ? [name] : [];
  return [`${name} of at most ${greatest(isWaitedFor)}${isNeeded ? "" : ", or undocumented"}`];
}

/** The greatest whole number, below that of a day, for which it is true. */
function greatest(isTrue: (number: number) => boolean): number {
  let [most, tooMuch] = [1, DAY_MS];
  while (tooMuch - most > 1) {
    const middle = Math.floor((most + tooMuch) / 2);
    if (isTrue(middle)) most = middle;
    else tooMuch = middle;
  }
  return most;
}
