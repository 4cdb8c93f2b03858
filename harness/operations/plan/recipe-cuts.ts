/** Lists the ways to shrink a failing plan (recipe), each by removing one condition, such as a fault or a retry. */
import { grouped } from "../../core/grouped.ts";
import {
  allSteps,
  type Ingredient,
  ingredientsOf,
  isFaulted,
  plannedKey,
  requestsIn,
  VARIANT_FIELDS,
} from "../../model/run/recipe.ts";
import type { AttemptPlan, Step } from "../../model/run/scenario.ts";
import { type Edit, edited, tidied, unwrapped } from "./recipe-edit.ts";
import { wavesOf } from "./sizes.ts";

/**
 * One removal. Its edits match steps and attempts by identity, so they work only on the recipe that the cut was made
 * for.
 */
export interface Cut {
  readonly without: Ingredient;
  readonly attempt?: (attempt: AttemptPlan, original: AttemptPlan) => AttemptPlan | null;
  readonly step?: Edit["step"];
  /**
   * Whether the cut is only a control experiment. The recipe keeps the condition even if the failure does not need it,
   * because it makes the trace clearer.
   */
  readonly isOnlyControl?: boolean;
}

/** Large sets of operations or attempts are removed in at most this many chunks. */
const GROUPS_MAX = 4;
/** The faults that hold a request until later steps run, so that its steps cannot be made sequential. */
const HOLDING: readonly string[] = ["hang", "pause-replica", "delay", "pause-worker"];
/** The length of a schedule. It exceeds the number of statements in any two requests. */
const SIDES_MAX = 200;

/** Returns the most informative cuts first. `own` is the operation that the failure harms. */
export function cutsOf(steps: readonly Step[], own: string): readonly Cut[] {
  const all = allSteps(steps);
  if (all.some((step) => step.do === "interleavings")) return [IN_TURN];
  const has = (ingredient: Ingredient): boolean => ingredientsOf(steps).includes(ingredient);
  const faults = all.flatMap((step) => (step.do === "during" ? step : []));
  const isHeld = faults.some(({ fault }) => HOLDING.includes(fault.fault));
  const requests = requestsIn(steps);
  return [
    ...faults.map((fault) => withoutStep("fault", fault)),
    ...(requests.some((one) => isFaulted(one) && !one.waitsUntilFired) ? [UNFAULTED] : []),
    ...(has("overlap") && !isHeld ? [IN_TURN] : []),
    ...otherOperations(requests, own),
    ...variants(requests),
    ...(has("second-replica") && !has("fault") ? [{ ...ONE_REPLICA, isOnlyControl: has("overlap") }] : []),
    ...all.filter((step) => step.do === "wait").map((step) => withoutStep("wait", step)),
    ...retries(all).toReversed(),
    ...conditions(requests),
  ];
}

export function cutOut(steps: readonly Step[], cuts: readonly Cut[]): readonly Step[] {
  return tidied(
    edited(steps, {
      attempt: (original) =>
        cuts.reduce<AttemptPlan | null>(
          (one, { attempt }) => (one && attempt ? attempt(one, original) : one),
          original,
        ),
      step: (first, original) =>
        cuts.reduce((some, { step }) => (step ? some.flatMap((one) => step(one, original)) : some), [first]),
    }),
  );
}

const UNFAULTED: Cut = {
  without: "fault",
  attempt: (attempt) =>
    attempt.waitsUntilFired || !isFaulted(attempt) ? attempt : withoutFields(attempt, ["condition", "abortAfterMs"]),
};

export const ONE_REPLICA: Cut = { without: "second-replica", attempt: (attempt) => ({ ...attempt, replica: 0 }) };

const IN_TURN: Cut = { without: "overlap", step: inTurn };

function inTurn(step: Step): readonly Step[] {
  if (step.do === "together") return step.lanes.flat();
  if (step.do === "burst") return [{ do: "send", attempts: step.attempts }];
  if (step.do === "start" || step.do === "persist") {
    const retries = step.do === "persist" || step.until === "final";
    return step.attempts.map((one) => ({ do: retries ? "persist" : "send", attempts: [one] }));
  }
  if (step.do !== "interleavings" || step.limits.only === undefined) return [step];
  const { endpoint, start, times } = step.limits.only;
  const [first] = step.cases;
  if (start === "orphaned" || first === undefined)
    return [{ ...step, limits: { ...step.limits, only: { endpoint, start, times, sides: Array(SIDES_MAX).fill(0) } } }];
  const [one, other] = first.pair;
  // Resend both requests, as the scheduler does after an interleaving.
  const again = one.operation === other.operation ? [] : [one, other];
  const attempts = [...(start === "finished" ? [one] : []), one, other, ...again];
  return [{ do: "send", attempts: attempts.map((attempt, index) => ({ ...attempt, replica: index % 2 })) }];
}

function withoutStep(without: Ingredient, gone: Step): Cut {
  return { without, step: (step, original) => (original === gone ? unwrapped(step) : [step]) };
}

function withoutAttempts(without: Ingredient, gone: readonly AttemptPlan[]): Cut {
  return { without, attempt: (attempt, original) => (gone.includes(original) ? null : attempt) };
}

function otherOperations(requests: readonly AttemptPlan[], own: string): readonly Cut[] {
  const keys = requests.filter(({ operation }) => operation === own).map(plannedKey);
  const others = grouped(
    requests.filter(({ operation }) => operation !== own),
    ({ operation }) => operation,
  );
  return inGroups([...others.values()]).map((group) => {
    const gone = group.flat();
    return withoutAttempts(gone.some((one) => keys.includes(plannedKey(one))) ? "other-request" : "other-key", gone);
  });
}

/**
 * Cuts that reset request variants to the default. Operations that share a key are skipped, because they would still be
 * different requests.
 */
function variants(requests: readonly AttemptPlan[]): readonly Cut[] {
  const byKey = [...grouped(requests, plannedKey).values()];
  const single = byKey.filter((same) => same.every(({ operation }) => operation === same[0].operation)).flat();
  const isOwnKey = ({ key, malformed }: AttemptPlan): boolean => typeof key === "string" && malformed === undefined;
  const cut = (fields: readonly (keyof AttemptPlan)[], some: readonly AttemptPlan[]): readonly Cut[] => {
    const attempt: Cut["attempt"] = (one, original) => (some.includes(original) ? withoutFields(one, fields) : one);
    return some.length === 0 ? [] : [{ without: "other-request", attempt }];
  };
  return [
    ...VARIANT_FIELDS.flatMap((field) =>
      cut(
        [field],
        single.filter((one) => one[field] !== undefined),
      ),
    ),
    ...cut(["key"], single.filter(isOwnKey)),
  ];
}

/**
 * Removes the slow or failing condition from all but the first request. Plans set it on retries too, although most
 * retries never reach the handler.
 */
function conditions(requests: readonly AttemptPlan[]): readonly Cut[] {
  const later = requests.filter(({ condition }) => condition !== undefined && condition !== null).slice(1);
  const attempt: Cut["attempt"] = (one, original) =>
    later.includes(original) ? withoutFields(one, ["condition"]) : one;
  return later.length === 0 ? [] : [{ without: "retry", attempt }];
}

/**
 * Cuts that remove repeated attempts one at a time. From a burst, they remove all attempts, half of them, or all but
 * two.
 */
function retries(all: readonly Step[]): readonly Cut[] {
  const operations = grouped(
    all.flatMap((step) => ("attempts" in step ? step.attempts : [])),
    ({ operation }) => operation,
  );
  const isRepeated = ({ operation }: AttemptPlan): boolean => (operations.get(operation)?.length ?? 0) > 1;
  const groups = all.flatMap((step): (readonly AttemptPlan[])[] => {
    const attempts = "attempts" in step ? step.attempts.filter(isRepeated) : [];
    if (attempts.length <= 2 * GROUPS_MAX && step.do !== "burst") return attempts.map((one) => [one]);
    const half = attempts.length > GROUPS_MAX ? [attempts.slice(Math.ceil(attempts.length / 2))] : [];
    return [attempts, ...half, attempts.slice(2)].filter((some) => some.length > 0);
  });
  return groups.map((gone) => withoutAttempts("retry", gone));
}

function inGroups<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  return items.length === 0 ? [] : wavesOf(items, Math.ceil(items.length / GROUPS_MAX));
}

function withoutFields(attempt: AttemptPlan, fields: readonly (keyof AttemptPlan)[]): AttemptPlan {
  const { operation, endpoint, caller } = attempt;
  const kept = Object.entries(attempt).filter(([name]) => !fields.some((field) => field === name));
  return { ...Object.fromEntries(kept), operation, endpoint, caller };
}
