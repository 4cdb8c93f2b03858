/** Checks a plan against the general rules that the runner relies on but does not check. */

import type { FaultStep } from "../../model/run/fault.ts";
import { phaseOfCall } from "../../model/run/outbound.ts";
import type { AttemptPlan, During, Endpoint, Step } from "../../model/run/scenario.ts";
import { isWorkFault } from "../../model/run/work.ts";
import { hasSharedText } from "../../model/target/operation.ts";
import type { VariationName } from "../../model/target/payload-variation.ts";
import type { TargetFacts } from "./plan-contexts.ts";

/** These faults affect the steps that follow them, so they need no inner steps. */
const RESTARTS: readonly FaultStep["fault"][] = [
  "kill-replica",
  "stop-replica",
  "database-crash",
  "store-evicts",
  "store-restarts",
  "store-fails-over",
];

/** Returns one sentence for each distinct mistake. */
export function mistakesIn(steps: readonly Step[], facts: TargetFacts): readonly string[] {
  const attempts = attemptsIn(steps);
  return [
    ...new Set([
      ...attempts.flatMap((attempt) => notOffered(attempt, facts)),
      ...withSeveralMeanings(attempts),
      ...sentBeforeTheirRace(steps),
      ...emptySteps(steps),
      ...faultMistakes(steps, facts, []),
    ]),
  ];
}

function attemptsIn(steps: readonly Step[]): readonly AttemptPlan[] {
  return steps.flatMap((step) => ("attempts" in step ? step.attempts : attemptsIn(innerSteps(step))));
}

function innerSteps(step: Step): readonly Step[] {
  if (step.do === "during") return step.steps;
  return step.do === "while-fired" ? [...step.injections, ...(step.inTime ?? [])] : [];
}

/** Returns one message for each feature that the planned attempt needs but the service does not have. */
function notOffered(attempt: AttemptPlan, facts: TargetFacts): readonly string[] {
  const { operation, payload, condition, replica = 0 } = attempt;
  const endpoint = facts.endpoints.find(({ name }) => name === attempt.endpoint);
  if (endpoint === undefined) return [`${operation}: there is no endpoint ${attempt.endpoint}`];
  const offers: Readonly<Record<string, boolean>> = {
    [`caller ${attempt.caller}`]: facts.callers.includes(attempt.caller),
    [`replica ${replica}`]: replica < facts.replicas,
    "slow handler": condition !== "slow" || endpoint.slowMs !== null,
    "failing handler": condition !== "fails" || endpoint.canFail || endpoint.delivery !== null,
    "other query": !attempt.withQuery || endpoint.query !== null,
    "large response": !attempt.large || endpoint.hasLarge,
    "other credential": (attempt.credential ?? -1) < (facts.credentials[attempt.caller] ?? 0),
    "client link": !attempt.throughLink || facts.links.client === "there",
    [`payload ${JSON.stringify(payload)}`]: payload === undefined || offersPayload(endpoint, payload),
  };
  return Object.entries(offers).flatMap(([what, isOffered]) =>
    isOffered ? [] : [`${operation}: ${endpoint.name} has no ${what}`],
  );
}

function offersPayload(endpoint: Endpoint, payload: NonNullable<AttemptPlan["payload"]>): boolean {
  switch (payload.kind) {
    case "original":
      return true;
    case "spelling":
      return endpoint.spellings.some(({ name }) => name === payload.name);
    case "changed":
      if (hasSharedText(payload)) return endpoint.canShareText === true;
      if (payload.variation === undefined) return endpoint.fields.includes(payload.field);
      return offersVariation(endpoint, payload.field, payload.variation);
    case "other":
      return endpoint.fields.length > 0;
    case "invalid":
      if (payload.item !== undefined) return endpoint.hasList === true;
      return endpoint.hasInvalid || endpoint.delivery !== null;
    case "compensated":
      return endpoint.compensation !== undefined;
    case "pair":
      return payload.index < endpoint.pairs;
  }
}

function offersVariation({ variations, texts }: Endpoint, field: string, name: VariationName): boolean {
  const isNamed = variations.some((one) => one.field === field && one.names.includes(name));
  return isNamed || (texts.includes(field) && /long/.test(name));
}

/**
 * Finds names that stand for two operations. An operation's attempts must share endpoint, caller, marker, and query.
 */
function withSeveralMeanings(attempts: readonly AttemptPlan[]): readonly string[] {
  const meanings = new Map<string, string>();
  return attempts.flatMap(({ operation, endpoint, caller, reference, withQuery }) => {
    const meaning = JSON.stringify([endpoint, caller, reference, withQuery]);
    const first = meanings.get(operation) ?? meaning;
    meanings.set(operation, first);
    return first === meaning ? [] : [`${operation}: the name stands for two operations`];
  });
}

/**
 * Finds operations that were sent before their race. The runner repeats a missed race under new names, which works only
 * for unsent operations. Steps after a fault are exempt, because a race for an abandoned key is useful.
 */
function sentBeforeTheirRace(steps: readonly Step[]): readonly string[] {
  const sent = new Set<string>();
  const firstFault = steps.findIndex(({ do: kind }) => kind === "during" || kind === "while-fired");
  return steps.slice(0, firstFault < 0 ? steps.length : firstFault).flatMap((step) => {
    const names = new Set(attemptsIn([step]).map(({ operation }) => operation));
    const known = step.do === "burst" && !step.mayMiss ? [...names].filter((name) => sent.has(name)) : [];
    for (const name of names) sent.add(name);
    return known.map((name) => `${name}: was sent before its race`);
  });
}

function emptySteps(steps: readonly Step[]): readonly string[] {
  return steps.flatMap((step) => {
    if ("attempts" in step) return step.attempts.length === 0 ? [`a step ${step.do} has no attempts`] : [];
    return emptySteps(innerSteps(step));
  });
}

/** `around` has the enclosing faults, which are already active or armed. */
function faultMistakes(steps: readonly Step[], facts: TargetFacts, around: readonly FaultStep[]): readonly string[] {
  return steps.flatMap((step) => {
    const inside = step.do === "during" ? [...around, step.fault] : around;
    return [
      ...(step.do === "during" ? mistakesOf(step, facts, around) : []),
      ...faultMistakes(innerSteps(step), facts, inside),
    ];
  });
}

function mistakesOf({ fault, steps }: During, facts: TargetFacts, around: readonly FaultStep[]): readonly string[] {
  const { at } = fault;
  const place = at === undefined ? fault.fault : `${fault.fault} at ${at.phase}`;
  const fired = at?.operation ?? ("operation" in fault ? fault.operation : null);
  const attempt = attemptsIn(steps).find(({ operation }) => operation === fired);
  const endpoint = facts.endpoints.find(({ name }) => name === attempt?.endpoint);
  return [
    ...(steps.length === 0 && !RESTARTS.includes(fault.fault) ? [`${place}: has no steps`] : []),
    ...(fired !== null && attempt === undefined ? [`${place}: no attempt of ${fired} in its steps`] : []),
    ...(at && endpoint && !isWorkFault(fault.fault) && !phasesOf(endpoint).includes(at.phase)
      ? [`${place}: ${endpoint.name} has no such phase`]
      : []),
    // The target gets only one fault instruction each time it passes a phase.
    ...(at && around.some((other) => JSON.stringify(other.at) === JSON.stringify(at))
      ? [`${place}: another fault waits at the same place of ${fired}`]
      : []),
    ...(canInject(fault, facts) ? [] : [`${place}: cannot be injected into this service`]),
  ];
}

function phasesOf({ phases, calls = [] }: Endpoint): readonly string[] {
  return [...phases, ...calls.flatMap((_, index) => [phaseOfCall("before", index), phaseOfCall("after", index)])];
}

function canInject(step: FaultStep, facts: TargetFacts): boolean {
  if ((step.replica ?? 0) >= facts.replicas) return false;
  if (step.statement !== undefined) return facts.endpoints.some(({ statements }) => statements !== undefined);
  if ("link" in step) return facts.links[step.link] === "there";
  switch (step.fault) {
    case "pause-replica":
      return facts.canPause;
    case "kill-replica":
    case "stop-replica":
      return facts.canKill;
    case "redeploy":
      return facts.canRedeploy;
    case "skewed-clock":
      return facts.canSkewClock;
    case "processor":
      return facts.hasProcessor;
    case "store-evicts":
      return facts.canEvict;
    case "store-restarts":
      return facts.canRestartStore;
    case "store-fails-over":
      return facts.canFailOver;
    case "database-crash":
      return facts.canCrashDatabase;
    case "delay":
    case "throw":
    case "hang":
    case "slow-commit":
    case "commit-refused":
    case "slow-worker":
    case "worker-error":
    case "kill-worker":
    case "pause-worker":
      return step.at !== undefined;
    default:
      return facts.hasDatabase;
  }
}
