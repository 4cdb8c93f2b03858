import { expect, test } from "vitest";
import { loadScenarios } from "../harness/api/scenarios.ts";
import {
  contextFor,
  poorTarget,
  richTarget,
  smallTarget,
  type TargetFacts,
} from "../harness/dev/testing/plan-contexts.ts";
import type { FaultStep } from "../harness/model/run/fault.ts";
import type { Endpoint, Step } from "../harness/model/run/scenario.ts";
import { extendContract } from "../harness/model/target/contract.ts";
import { planOf } from "../harness/operations/run/run-plan.ts";

const scenarios = await loadScenarios();
const U = "undocumented";

const order: Endpoint = {
  ...smallTarget.endpoints[0],
  name: "order",
  canFail: true,
  phases: ["before-claim", "claimed", "before-effect", "before-completion", "before-commit", "committed"],
};

/** A quick run of a service without failpoints. Both operations have the same phases. */
const ordinary: TargetFacts = {
  ...smallTarget,
  hasProcessor: true,
  endpoints: [order, { ...order, name: "charge", isDownstream: true }],
};

/** The steps of each scenario that is run. */
function plansOf(facts: TargetFacts): Record<string, readonly Step[]> {
  const plans = scenarios.map((scenario) => [scenario.id, planOf(scenario, contextFor(facts, scenario))]);
  return Object.fromEntries(plans.filter(([, plan]) => Array.isArray(plan)));
}

function faultsIn(steps: readonly Step[]): readonly FaultStep[] {
  return steps.flatMap((step) => (step.do === "during" ? [step.fault, ...faultsIn(step.steps)] : []));
}

/** The operations at which faults are placed. Their names say which fault it is, and where. */
function placedFaultsOf(facts: TargetFacts): readonly string[] {
  const faults = faultsIn(Object.values(plansOf(facts)).flat());
  return faults.flatMap((fault) => (fault.fault === "processor" ? fault.operation : (fault.at?.operation ?? [])));
}

const runs = Object.entries({ richTarget, ordinary, poorTarget }).flatMap(([name, facts]) =>
  [true, false].map((isCoreOnly) => ({ name, isCoreOnly, facts: { ...facts, isCoreOnly } })),
);

test.each(runs)("the seed changes only waits for $name (quick: $isCoreOnly)", ({ facts }) => {
  const texts = [1, 2, 7, 8].map((seed) =>
    JSON.stringify(plansOf({ ...facts, seed })).replaceAll(/"do":"wait","ms":\d+/g, ""),
  );
  expect(new Set(texts).size).toBe(1);
});

test.each([1_000, 60_000, U] as const)("a quick run has the core at every operation, with the lease %s", (leaseMs) => {
  expect(placedFaultsOf({ ...ordinary, contract: { ...ordinary.contract, leaseMs } })).toEqual(
    expect.arrayContaining([
      ...["order", "charge"].flatMap((name) => [
        `${name} before-completion: the handler fails`,
        `${name} committed: the handler fails`,
        `${name} committed: the replica is killed`,
      ]),
      "charge anywhere: the processor declines",
      "charge anywhere: the call fails after its effect",
      "charge anywhere: the call takes effect and gets no response",
    ]),
  );
});

test("a quick run has a takeover, even with one replica", () => {
  expect(Object.keys(plansOf(ordinary))).toEqual(expect.arrayContaining(["expired-lease", "takeover-race"]));
  expect(placedFaultsOf({ ...ordinary, replicas: 1 })).toContain("charge before-completion: the replica is killed");
});

test("a quick run of a target without phases still has a crash and a lost response", () => {
  expect(Object.keys(plansOf(smallTarget))).toEqual(expect.arrayContaining(["holder-killed", "client-network"]));
});

test.each([richTarget, ordinary])("a default run has every fault of a quick run (%#)", (facts) => {
  const all = new Set(placedFaultsOf({ ...facts, isCoreOnly: false }));
  expect(placedFaultsOf({ ...facts, isCoreOnly: true }).filter((one) => !all.has(one))).toEqual([]);
});

/**
 * These scenarios need a documented promise. They send keys that no correct client sends, or wait for keys to expire.
 */
const NEED_A_PROMISE = [
  "cleanup-against-held-key",
  "cleanup-during-bursts",
  "expired-retention",
  "malformed-keys",
  "missing-key",
];

test.each(runs)(
  "a contract that documents nothing changes no other plan for $name (quick: $isCoreOnly)",
  ({ facts }) => {
    const documented = { ...facts.contract, leaseMs: 1_000 };
    const contract = extendContract(documented, {
      key: { missing: U, malformed: U, maxLength: U, caseSensitive: U },
      scope: { caller: U, endpoint: U, query: U },
      inFlight: { answers: U },
      stored: { validation: U, failedBeforeEffect: U, declined: U },
      fingerprint: U,
      mismatch: U,
      mismatchInFlight: U,
      retentionMs: U,
      afterRetention: U,
      leaseMs: U,
    });
    const silent = plansOf({ ...facts, contract });
    const changed = Object.entries(plansOf({ ...facts, contract: documented })).flatMap(([id, plan]) =>
      NEED_A_PROMISE.includes(id) || JSON.stringify(plan) === JSON.stringify(silent[id]) ? [] : id,
    );
    // Three plans depend on the contract. `look-alike-keys` follows the promises about case and length. A slow commit
    // must be shorter than the lease. Without a lease, `fault-after-commit` also kills a request that has only its
    // claim.
    const byLease = ["work-slow-commit", "fault-after-commit"];
    expect(changed.filter((id) => !byLease.includes(id))).toEqual(["look-alike-keys"]);
    expect(silent).toHaveProperty("look-alike-keys");
  },
);

test.each(runs)("no scenario is skipped in favour of another for $name (quick: $isCoreOnly)", ({ facts }) => {
  const plans = scenarios.map((scenario) => planOf(scenario, contextFor({ ...facts, replicas: 1 }, scenario)));
  const reasons = plans.flatMap((plan) => ("skip" in plan ? plan.skip : []));
  expect(reasons.filter((reason) => scenarios.some(({ id }) => reason.split(/[^\w.-]/).includes(id)))).toEqual([]);
});
