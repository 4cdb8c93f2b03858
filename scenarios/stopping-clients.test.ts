/** In each fault scenario, our own retries must not hide a lost effect, and must still detect a forgotten key. */
import { expect, test } from "vitest";
import { loadScenarios } from "../harness/api/scenarios.ts";
import { grouped } from "../harness/core/grouped.ts";
import { contextFor, poorerTargets, richTarget, smallTarget } from "../harness/dev/testing/plan-contexts.ts";
import type { FaultStep } from "../harness/model/run/fault.ts";
import { allSteps, hasFault, requestsIn } from "../harness/model/run/recipe.ts";
import type { Step } from "../harness/model/run/scenario.ts";
import { victimOf } from "../harness/operations/plan/recipe-edit.ts";
import { planOf } from "../harness/operations/run/run-plan.ts";

const targets = {
  ...poorerTargets,
  richTarget,
  smallTarget,
  oneAtATime: { ...richTarget, samples: 2, inFlightMax: 2 },
};

const scenarios = (await loadScenarios()).flatMap((scenario) => {
  const plans = Object.entries(targets).flatMap(([target, facts]) => {
    const plan = planOf(scenario, contextFor(facts, scenario));
    return Array.isArray(plan) && hasFault(plan) ? { target, plan, ...operationsOf(plan) } : [];
  });
  return plans.length === 0 ? [] : { ...scenario, plans };
});

/** The fault of this scenario hits an attempt after the success. */
const AFTER_SUCCESS = "fault-during-replay";

test.each(scenarios)("in $id at least half of the operations stop at their first success", ({ plans }) => {
  for (const { target, stopping, continuing } of plans)
    expect(stopping.length, target).toBeGreaterThanOrEqual(continuing.length);
});

test.each(scenarios.filter(({ id }) => id !== AFTER_SUCCESS))(
  "in $id an operation stops at each place of a fault",
  ({ plans }) => {
    for (const { target, plan, stopping } of plans) expect(placesWithout(stopping, plan), target).toEqual([]);
  },
);

/** For each scenario, the fault locations where every client stops after its success. Each entry needs a reason. */
const ALL_STOP: Readonly<Record<string, RegExp>> = {
  // `each-write-refused` covers each write with a twin, a second operation that retries after its success.
  "acknowledged-once": / write /,
  "retries-after-failure": / write /,
  // No client retries: the service must finish alone.
  "client-gives-up": /./,
  // The delay only holds a request until the crash, or keeps the reconciler away.
  "database-crash": / claimed$/,
  "resumed-after-call": / reconciling$/,
  "zombie-wakes-beside-new-holder": / reconciling$/,
  // This applies only if a target allows one such key at a time. `processor-faults` has twins at this call.
  "changed-fingerprint-algorithm": / call$/,
  "late-failure": / call$/,
  "reconciler-against-retry": / call$/,
  // A twin could wait for the locks of the first holder. The fault grid delays a handler at each of these phases.
  "zombie-wakes-after-takeover": / (intent-recorded|downstream-called|before-commit)$/,
};

// Skip job scenarios. Their client has its response before the fault, so a later attempt is only a plain retry.
test.each(scenarios.filter(({ usesWork }) => !usesWork))(
  "in $id an operation continues at each place of a fault",
  ({ id, plans }) => {
    for (const { target, plan, continuing } of plans) {
      const places = placesWithout(continuing, plan);
      expect(
        places.filter((place) => !ALL_STOP[id]?.test(place)),
        target,
      ).toEqual([]);
    }
  },
);

test.each(scenarios.filter(({ exercises }) => exercises.includes("replay-is-identical")))(
  "$id has a replay to check",
  ({ plans }) => {
    for (const { target, continuing } of plans) expect(continuing, target).not.toEqual([]);
  },
);

/**
 * Splits operations by whether they stop at a success. Omits warm-ups and invalid requests, which no fault can lose.
 */
function operationsOf(plan: readonly Step[]): { stopping: readonly string[]; continuing: readonly string[] } {
  const valid = requestsIn(plan).filter(({ payload }) => payload?.kind !== "invalid");
  const names = [...new Set(valid.map(({ operation }) => operation))].filter((name) => !name.startsWith("warm-up"));
  const all = allSteps(plan);
  const continuing = names.filter((name) => continues(name, all));
  return { stopping: names.filter((name) => !continuing.includes(name)), continuing };
}

/** Would the operation get another attempt if its first one had a success? */
function continues(operation: string, all: readonly Step[]): boolean {
  if (
    all.some(
      (step) => step.do === "during" && step.fault.at?.phase === "replaying" && victimOf(step.fault) === operation,
    )
  )
    return true;
  const turns = all.flatMap((step) => {
    if (!("attempts" in step) || ("only" in step && step.only === "unanswered")) return [];
    const own = step.attempts.filter((attempt) => attempt.operation === operation);
    return step.do === "send" ? own : own.slice(0, 1);
  });
  return turns.slice(1).some(({ stopsAtSuccess }) => !stopsAtSuccess);
}

/** The phases, writes, and calls of each endpoint at which a fault hits none of these operations. */
function placesWithout(operations: readonly string[], plan: readonly Step[]): readonly string[] {
  const hits = allSteps(plan).flatMap((step) => {
    if (step.do !== "during") return [];
    const victim = victimOf(step.fault);
    const isAimed =
      victim !== undefined || step.fault.fault === "write-refused" || "statement" in step.fault || "link" in step.fault;
    return requestsIn(isAimed ? step.steps : plan)
      .filter(({ operation }) => operation === (victim ?? operation) && !operation.startsWith("warm-up"))
      .map(({ operation, endpoint }) => ({ operation, place: `${isAimed ? endpoint : "any"} ${placeOf(step.fault)}` }));
  });
  const places = [...grouped(hits, ({ place }) => place)];
  return places.flatMap(([place, own]) => (own.some(({ operation }) => operations.includes(operation)) ? [] : place));
}

function placeOf(fault: FaultStep): string {
  if (fault.at !== undefined) return fault.at.phase;
  if (fault.statement !== undefined) return `write at statement ${fault.statement}, ${fault.fault}`;
  if (fault.fault === "write-refused") return `write ${fault.moment}`;
  return fault.fault === "processor" ? `call ${fault.call ?? ""} ${fault.nth ?? ""}`.trim() : fault.fault;
}
