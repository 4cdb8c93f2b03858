/**
 * Fits a run to `--max-objects` and `--rate-limit`. The scenarios that find the most defects get the allowed objects
 * first.
 */

import { requestsIn } from "../../../model/run/recipe.ts";
import type { Plan, Scenario, Step } from "../../../model/run/scenario.ts";
import type { Remote } from "../../../model/target/remote.ts";
import type { Target } from "../../../model/target/target.ts";
import type { FittedLoad, FixedLoad } from "../calibration/fitted-load.ts";
import type { RunSize } from "../plan-context.ts";
import { meterOf } from "./meter.ts";
import { NO_BURSTS } from "./throttling.ts";

/** A run does not pass if `--max-objects` is too low for this scenario. */
export const RACE = "duplicates-at-once";

/**
 * The scenarios to run first: one for each column of the scorecard, then those that find the most defects per request.
 */
const FIRST = [
  RACE,
  "retry-after-answer",
  "other-payload-after-completion",
  "distinct-keys-at-once",
  "same-key-other-caller",
  "same-key-other-resource",
  "other-credential",
  "each-field-changed",
  "same-key-other-query",
  "missing-key",
  "look-alike-keys",
  "equal-spellings",
];

/**
 * These scenarios repeat a trial of `steps` steps, and can stop after any trial. Each uses at most `share` of
 * `--max-objects`.
 */
const DIVISIBLE: Readonly<Record<string, { readonly steps: number; readonly share: number }>> = {
  [RACE]: { steps: 2, share: 0.4 },
  "distinct-keys-at-once": { steps: 1, share: 0.15 },
  "each-field-changed": { steps: 1, share: 0.1 },
};

/** The first size whose `objects` is at most `--max-objects` applies. */
const SIZES = [
  { objects: 3_000, concurrency: 50, rounds: 20, samples: 3, share: 1 },
  { objects: 800, concurrency: 20, rounds: 5, samples: 2, share: 0.5 },
  { objects: 200, concurrency: 10, rounds: 4, samples: 1, share: 0.1 },
  { objects: 40, concurrency: 4, rounds: 3, samples: 1, share: 0.05 },
  { objects: 0, concurrency: 2, rounds: 3, samples: 1, share: 0.05 },
];

/** Returns the size settings that `--max-objects` and `--rate-limit` override. */
export function sizeWithin({ objectsMax = -1, rate }: Remote, usual: RunSize, fixed: FixedLoad): FittedLoad["size"] {
  const small = SIZES.find(({ objects }) => objects <= objectsMax);
  const wanted = fixed.concurrency ?? small?.concurrency ?? usual.concurrency;
  const concurrency = Math.max(2, Math.min(wanted, rate?.requests ?? Infinity));
  if (small === undefined) return rate ? { concurrency } : {};
  return {
    concurrency,
    inFlightMax: concurrency,
    rounds: fixed.rounds ?? Math.min(usual.rounds, small.rounds),
    samples: Math.min(usual.samples, small.samples),
    share: small.share,
  };
}

/** Ranks a scenario for a run with `--max-objects`. Lower ranks run first, before the limit is reached. */
export function spendingRankOf({ id }: Scenario): number {
  return FIRST.includes(id) ? FIRST.indexOf(id) : FIRST.length;
}

/**
 * Shortens or skips a plan to fit `--max-objects` and `--rate-limit`. With `isAlone`, this scenario may use all
 * remaining objects.
 */
export function withinAllowance(target: Target, { id }: Scenario, plan: Plan, isAlone: boolean): Plan {
  const meter = meterOf(target);
  if (meter === undefined || !Array.isArray(plan)) return plan;
  const { objectsMax, rate } = meter.remote;
  if (id === "throttled-clients" && rate)
    return { skip: "left out, because it must exceed --rate-limit", kind: "rate-limit" };
  if (!meter.pace.allowsBursts && plan.some(needsOverlap)) return { lacking: NO_BURSTS };
  return objectsMax === undefined ? plan : affordable(id, plan, meter.writesLeft, isAlone ? Infinity : objectsMax);
}

function needsOverlap(step: Step): boolean {
  return step.do === "burst" && step.attempts.length > 1 && !step.mayMiss;
}

function affordable(id: string, plan: readonly Step[], left: number, cap: number): Plan {
  const { steps: unit = plan.length, share = 1 } = DIVISIBLE[id] ?? {};
  let kept: readonly Step[] = [];
  while (kept.length < plan.length) {
    const longer = plan.slice(0, kept.length + unit);
    if (requestsIn(longer).length > Math.min(left, kept.length === 0 ? left : share * cap)) break;
    kept = longer;
  }
  if (kept.length > 0) return kept;
  const reason = "left out, because it could exceed --max-objects";
  return id === RACE ? { lacking: `${reason}: raise it` } : { skip: reason, kind: "no-objects" };
}
