/**
 * A recipe is the part of a plan that is needed to reproduce a failure. A trial runs a recipe once, in isolation. These
 * trials follow the end of a run, and never change its verdict.
 */

import type { RunHistory } from "./history.ts";
import type { Violation } from "./invariant.ts";
import type { Minimised } from "./minimised.ts";
import type { RouteTrial } from "./route-group.ts";
import type { AttemptPlan, Step } from "./scenario.ts";
import type { NoScript, TrialScript } from "./script-plan.ts";
import type { Trace } from "./trace.ts";
import { isOverlap, type TrialPlan } from "./trial-plan.ts";

/**
 * The conditions that a failure may need, beyond a single request or a group's fault-free sequence. `other-request` is
 * another payload, user, header, or form of key. `order` is another order of the group's requests.
 */
export const INGREDIENTS = [
  "fault",
  "overlap",
  "order",
  "other-request",
  "other-key",
  "second-replica",
  "wait",
  "retry",
] as const;

export type Ingredient = (typeof INGREDIENTS)[number];

/** The results of running the same steps several times. */
export interface Tried {
  readonly steps: readonly Step[];
  readonly tries: number;
  /** The number of trials that reproduced the failure. */
  readonly failed: number;
  /** The number of trials that passed. The remaining ones failed in another way, or were inconclusive. */
  readonly fine: number;
}

/** A control experiment: the recipe without one of its conditions. */
export interface Control extends Tried {
  readonly without: Ingredient;
}

export interface BrokenInvariant {
  readonly invariant: string;
  readonly violation: Violation;
}

export interface Recipe extends Tried {
  /** The recipe ran in an environment for fault injection. */
  readonly isFaulty: boolean;
  readonly controls: readonly Control[];
  /** The id of the trial that shows the failure. */
  readonly trial: string;
  /** The violations in `trial`: first the reproduced failure, then one example of each other kind. */
  readonly violations: readonly [BrokenInvariant, ...BrokenInvariant[]];
}

/** The confirmation run of a journey's trial. It has only one disturbance, so it needs no minimising. */
export interface ConfirmedTrial extends RouteTrial {
  readonly plan?: TrialPlan;
  readonly trace?: Trace;
  /** All of the service's table writes go to one database, so a single transaction could cover them. */
  readonly hasOneDatabase?: boolean;
  /** Absent for a trial with a fault, and if not recorded. */
  readonly script?: TrialScript | NoScript;
}

/** The result of minimising a failure: the steps that reproduce it, or the reason why none were found. */
export type Found = Pick<Minimised<Recipe>, "recipe" | "reason" | "tries">;

export function foundFor({ experiments }: RunHistory, { invariant, violation }: BrokenInvariant): Found | undefined {
  const results = (experiments?.results ?? []) as readonly Minimised<Recipe>[];
  return results
    .filter((one) => one.invariant === invariant && one.rule === violation.rule?.name)
    .find((one) => one.key === violation.key && one.attempt === violation.attempts[0]);
}

/** Whether two violations describe the same failure, even if they involve different attempts. */
export function isSameFailure(one: BrokenInvariant, other: BrokenInvariant): boolean {
  const nameOf = ({ invariant, violation: { kind, harm, call, header, rule } }: BrokenInvariant): string =>
    JSON.stringify([invariant, kind, harm, call?.dependency, call?.route, header, rule?.name]);
  return nameOf(one) === nameOf(other);
}

/** Flattens the steps, including all nested steps. */
export function allSteps(steps: readonly Step[]): readonly Step[] {
  return steps.flatMap((step) => {
    if (step.do === "during") return [step, ...allSteps([...step.steps, ...(step.meanwhile ?? [])])];
    if (step.do === "together") return [step, ...allSteps(step.lanes.flat())];
    return step.do === "while-fired" ? [step, ...allSteps(step.injections)] : [step];
  });
}

/** All planned attempts, in the order of the plan. */
export function requestsIn(steps: readonly Step[]): readonly AttemptPlan[] {
  return allSteps(steps).flatMap((step) => {
    if (step.do === "interleavings") return step.cases.flatMap(({ pair }) => pair);
    return "attempts" in step ? step.attempts : [];
  });
}

/** Returns the attempt's planned key, with its placeholders unresolved. Null if it sends no key. */
export function plannedKey({ key, operation }: AttemptPlan): string | null {
  return key === undefined ? `\${uuid:${operation}}` : key;
}

/** The fields of a planned attempt that change its request from the default. */
export const VARIANT_FIELDS = ["payload", "withQuery", "forged", "credential", "signedMsAgo", "large"] as const;

/** Whether the attempt is planned to fail by itself, without a step that injects a fault. */
export function isFaulted({ condition, abortAfterMs }: AttemptPlan): boolean {
  return condition === "fails" || abortAfterMs !== undefined;
}

/** Whether the steps inject a fault. The lost request at the start of some interleavings does not count. */
export function hasFault(steps: readonly Step[]): boolean {
  return allSteps(steps).some((step) => step.do === "during") || requestsIn(steps).some(isFaulted);
}

/** Returns the trial plan if the steps are the recipe of a group of related requests. */
export function trialIn(steps: readonly unknown[]): TrialPlan | undefined {
  const [step] = steps as readonly Step[];
  return step?.do === "related" ? step.only?.trials[0] : undefined;
}

/** The conditions that the steps contain, in the order of `INGREDIENTS`. */
export function ingredientsOf(steps: readonly Step[]): readonly Ingredient[] {
  const trial = trialIn(steps);
  if (trial !== undefined) return ingredientsOfTrial(trial);
  const all = allSteps(steps);
  const requests = requestsIn(steps);
  const count = (read: (one: AttemptPlan) => unknown): number => new Set(requests.map(read)).size;
  const pairs = all.flatMap((step) => (step.do === "interleavings" ? step.cases : []));
  const isUnusual = (one: AttemptPlan): boolean =>
    VARIANT_FIELDS.some((field) => one[field] !== undefined) || !/^\$\{uuid:[^}]+\}$/.test(plannedKey(one) ?? "");
  const has: Record<Ingredient, boolean> = {
    fault: hasFault(steps) || pairs.some(({ start }) => start === "orphaned"),
    overlap: all.some(overlaps),
    order: false,
    "other-request": requests.some(isUnusual) || count(({ operation }) => operation) > count(plannedKey),
    "other-key": count(plannedKey) > 1,
    "second-replica": pairs.length > 0 || count(({ replica }) => replica) > 1,
    wait: all.some((step) => step.do === "wait"),
    retry: requests.length > count(({ operation }) => operation),
  };
  return INGREDIENTS.filter((one) => has[one]);
}

function ingredientsOfTrial({ kind, steps }: TrialPlan): readonly Ingredient[] {
  const races = steps.filter(isOverlap);
  const members = steps.flatMap((step) => ("members" in step ? step.members : step.member));
  const has: Partial<Record<Ingredient, boolean>> = {
    fault: kind === "fault",
    overlap: races.length > 0,
    order: kind === "order" || kind === "late-setup",
    // Deliveries that do not race alternate between the replicas.
    "second-replica": races.length === 0 || races.some((step) => step.do !== "deliver" || !step.isOneReplica),
    retry: kind === "repeat" || new Set(members).size < members.length,
  };
  return INGREDIENTS.filter((one) => has[one]);
}

function overlaps(step: Step, index: number, all: readonly Step[]): boolean {
  if (step.do === "interleavings") return step.limits.only?.moves !== undefined;
  if (step.do === "burst" || step.do === "persist") return step.attempts.length > 1;
  if (step.do !== "start") return step.do === "together" || (step.do === "during" && step.meanwhile !== undefined);
  const later = all.slice(index + 1);
  const end = later.findIndex((one) => one.do === "join");
  return step.attempts.length > 1 || later.slice(0, end < 0 ? undefined : end).some((one) => "attempts" in one);
}
