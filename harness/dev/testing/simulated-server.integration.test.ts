/**
 * Tests the judge. It must never fail a correct server, in any order of messages, statements, and pauses. It must fail
 * a server with one defect under every seed.
 */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { loadScenarios } from "../../api/scenarios.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Scenario, Step } from "../../model/run/scenario.ts";
import type { ContractOverrides } from "../../model/target/contract.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import type { ServerChoices } from "./simulated-choices.ts";
import type { Defect } from "./simulated-defects.ts";
import { type SimulationOptions, simulate } from "./simulated-run.ts";

/** A fixed seed gives the same cases in every test run. Change it to try other cases. */
const PROPERTY_SEED = 20261201;
const PROPERTY_RUNS = 50;
const SEEDS_PER_DEFECT = 6;
const SEEDS_PER_CONTRACT = 2;
const SMALL = { rounds: 3, samples: 2, concurrency: 8 };
/** Enough rounds to hit the narrowest race under every seed. */
const THOROUGH = { rounds: 20, samples: 6, concurrency: 10 };

const scenarios = await loadScenarios();

/** Every kind of step in one plan, mixed more than in any shipped scenario. */
const mixed: Scenario = {
  id: "mixed",
  title: "Every kind of step",
  requirement: "An operation takes effect once",
  exercises: [],
  faulty: true,

  plan({ random, replicas, endpoints: [{ name: endpoint }], callers: [caller], contract: { leaseMs } }) {
    const one = { operation: "one", endpoint, caller, condition: "slow" } as const;
    const two = { operation: "two", endpoint, caller };
    const replica = random.below(replicas);
    const heldMs = random.below(leaseMs === "undocumented" ? 2_000 : 2 * leaseMs);
    const paused: Step[] = [
      { do: "start", attempts: [one, two, { ...two, replica }] },
      { do: "wait", ms: heldMs },
      { do: "observe" },
      { do: "burst", barrier: "none", attempts: [one, two, one, two] },
    ];
    return [
      { do: "start", attempts: [one, { ...one, abortAfterMs: random.below(400) }] },
      { do: "wait", ms: random.below(300) },
      { do: "during", fault: { fault: "pause-replica", replica }, steps: paused },
      { do: "send", attempts: [{ ...one, payload: { kind: "spelling", name: "reordered" } }, two] },
      { do: "persist", attempts: [one, two] },
      { do: "join" },
      { do: "send", attempts: [one, two, one] },
      { do: "observe" },
    ];
  },
};

const everyScenario = [...scenarios, mixed];
const ids = scenarios.map(({ id }) => id);

/**
 * This scenario does not repeat its first requests. If one is lost, the server rightly executes the request with the
 * changed marker, and acknowledged-effect-exists does not look for that marker in the database.
 */
const NEEDS_EVERY_RESPONSE = "each-field-changed";

/** Promises that a contract may leave open, alone or together. */
const UNDOCUMENTED: readonly ContractOverrides[] = [
  { key: { missing: "undocumented", malformed: "undocumented", caseSensitive: "undocumented" } },
  { scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" } },
  { fingerprint: "undocumented" },
  { mismatch: "undocumented", mismatchInFlight: "undocumented" },
  { replay: { marker: null, headers: [], body: "current-state" } },
  { inFlight: { answers: "undocumented", retryAfter: "optional" } },
  { stored: { validation: "undocumented", failedBeforeEffect: "undocumented", declined: "undocumented" } },
  { retentionMs: "undocumented", afterRetention: "undocumented" },
  { leaseMs: "undocumented" },
  { internalHeaders: [] },
];

const correctRuns = fc.record({
  size: fc.record({
    seed: fc.nat(),
    rounds: fc.integer({ min: 1, max: 4 }),
    samples: fc.integer({ min: 1, max: 3 }),
    concurrency: fc.integer({ min: 2, max: 16 }),
  }),
  replicas: fc.integer({ min: 1, max: 4 }),
  contract: fc.record({ leaseMs: fc.constantFrom(600, 1_000, 2_500), retentionMs: fc.constantFrom(4_000, 6_000) }),
  loss: fc.constantFrom(0, 0, 0, 0.02),
  clockStepMicros: fc.constantFrom(1, 1, 1, 1_000),
  choices: fc.record({
    expiry: fc.constantFrom("exact", "when-cleaned"),
    released: fc.constantFrom("remembers-payload", "forgets"),
    mismatchInFlight: fc.constantFrom("mismatch", "conflict"),
    duplicates: fc.constantFrom("conflict", "conflict", "held"),
    invalid: fc.constantFrom("stored", "stored", "refused-first"),
    hungUp: fc.constantFrom("goes-on", "dropped"),
  }),
  undocumented: fc.oneof(
    { weight: 3, arbitrary: fc.constant([]) },
    { weight: 1, arbitrary: fc.subarray([...UNDOCUMENTED]) },
  ),
  only: fc.oneof(fc.subarray(ids, { maxLength: 2 }), fc.constant(ids)),
});

/** Returns the contract changes that allow these server choices. */
function contractOf({ duplicates, invalid }: ServerChoices): ContractOverrides {
  return {
    ...(duplicates === "held" ? { inFlight: { answers: [], retryAfter: "optional" } } : {}),
    ...(invalid === "refused-first" ? { stored: { validation: ["released"] } } : {}),
  };
}

/** The simulated server has no totals, processor, business rules, or pool. Tests of their own show these invariants being violated. */
const NOT_SIMULATED = [
  "consumed-once",
  "acknowledged-message-has-its-effect",
  "poison-does-not-block",
  "same-fact-counts-once",
  "any-order-same-state",
  "equal-times-same-state",
  "once-per-object",
  "each-item-once",
  "race-ends-as-sequence",
  "totals-count-once",
  "refusal-is-true",
  "one-downstream-operation",
  "no-blind-reexecution",
  "failure-is-refunded",
  "service-recovers",
  "unrelated-keys-are-unaffected",
  "owner-rules-hold",
];

/** Reasons why a run of a correct server may be inconclusive. */
const NEVER_OVERLAPPED = /never overlapped, even after repeats$/;
const NO_RESPONSE = /got no response, and no active fault explains it/;
/** A pause can hold a request for longer than a short retention. */
const RETRIED_TOO_LATE = /came after the retention of \d+ ms, when a second effect is allowed/;
const NOTHING_CHECKED = /the check \S+ could not run/;
const NOTHING_REJECTED = /^the check original-survives-rejection could not run/;

test("a correct server is never accused", () => {
  fc.assert(
    fc.property(correctRuns, ({ only, undocumented, ...options }) => {
      const { choices, loss, clockStepMicros } = options;
      const contract = { ...options.contract, ...contractOf(choices), ...Object.assign({}, ...undocumented) };
      const chosen = scenarios.filter(({ id }) => only.includes(id) && !(loss > 0 && id === NEEDS_EVERY_RESPONSE));
      const some = [...chosen, mixed];
      const judgement = judged({ ...options, contract, scenarios: some, behaviour: new Set() });
      expect(accusations(judgement)).toEqual([]);
      const isUncertain = loss > 0 || clockStepMicros > 1 || undocumented.length > 0;
      const known = [
        NEVER_OVERLAPPED,
        RETRIED_TOO_LATE,
        ...(choices.duplicates === "held" ? [NOTHING_REJECTED] : []),
        ...(loss > 0 ? [NO_RESPONSE] : []),
        ...(isUncertain ? [NOTHING_CHECKED] : []),
      ];
      // The pause in `mixed` can outlast the retention. Clients then stop retrying, and a late holder claims again.
      const afterPause = /^no request got a final|1 effect, record failed_retryable/;
      const shipped = judgement.scenarios.filter(
        ({ history, reasons }) =>
          history.scenario.id !== mixed.id || !reasons.some((reason) => afterPause.test(reason)),
      );
      expect(
        reasonsOf({ ...judgement, scenarios: shipped }).filter((reason) => !known.some((one) => one.test(reason))),
      ).toEqual([]);
    }),
    { numRuns: PROPERTY_RUNS, seed: PROPERTY_SEED },
  );
});

test("the same options give the same events, and another seed gives other events", () => {
  const eventsOf = (seed: number) => JSON.stringify(simulate(sized(seed, everyScenario, SMALL)));
  expect(eventsOf(1)).toBe(eventsOf(1));
  expect(eventsOf(1)).not.toBe(eventsOf(2));
});

test("correct runs contain every kind of outcome", () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 10; seed += 1) {
    for (const event of simulate({ ...sized(seed, everyScenario, SMALL), loss: 0.01 })) {
      if (event.type !== "completed") continue;
      const { outcome } = event;
      if (outcome.kind !== "responded") seen.add(outcome.kind === "refused" ? outcome.kind : outcome.reason);
      else seen.add(`${outcome.status}${"idempotency-replayed" in outcome.headers ? " replayed" : ""}`);
    }
  }
  const expected = ["201", "201 replayed", "400", "400 replayed", "409", "422", "503", "aborted", "reset", "closed"];
  expect([...seen]).toEqual(expect.arrayContaining(expected));
});

/** The scenario that shows a defect, and the invariants that must be violated under every seed. */
const accused: Readonly<Record<Defect, readonly [scenario: string, ...invariants: string[]]>> = {
  "check-then-act": ["duplicates-at-once", "at-most-one-effect"],
  "cleanup-deletes-live-claim": ["cleanup-during-bursts", "at-most-one-effect"],
  "claim-without-lease": ["expired-lease", "every-key-resolves"],
  "takeover-without-fencing": ["expired-lease", "zombie-is-fenced", "at-most-one-effect"],
  "takeover-unconditional": ["expired-lease", "single-takeover", "at-most-one-effect"],
  "zombie-overwrites-answer": ["expired-lease", "zombie-is-fenced", "once-completed-always-completed"],
  "process-local-store": ["duplicates-at-once", "at-most-one-effect"],
  "one-lock-for-all": ["expired-lease", "every-key-resolves"],
  "retention-too-short": ["expired-retention", "retention-is-kept"],
  "retention-without-end": ["expired-retention", "retention-is-kept"],
  "no-fingerprint": ["other-payload-after-completion", "no-replay-across-mismatch"],
  "fingerprint-without-amount": ["each-field-changed", "every-outcome-field-is-fingerprinted"],
  "fingerprint-without-currency": ["each-field-changed", "every-outcome-field-is-fingerprinted"],
  "fingerprint-without-item": ["each-field-changed", "every-outcome-field-is-fingerprinted"],
  "fingerprint-without-reference": ["each-field-changed", "every-outcome-field-is-fingerprinted"],
  "fingerprint-of-bytes": ["equal-spellings", "equal-requests-replay"],
  "scope-without-caller": ["same-key-other-caller", "scopes-are-isolated"],
  "scope-without-endpoint": ["same-key-other-route", "scopes-are-isolated"],
  "scope-without-query": ["same-key-other-query", "scopes-are-isolated"],
  "keys-without-case": ["look-alike-keys", "distinct-keys-stay-distinct"],
  "keys-cut": ["look-alike-keys", "distinct-keys-stay-distinct"],
  "missing-key-executes": ["missing-key", "missing-key-is-rejected"],
  "malformed-key-accepted": ["malformed-keys", "malformed-key-is-rejected"],
  "marker-skips-key-layer": ["forged-internal-headers", "at-most-one-effect", "once-completed-always-completed"],
  "marker-echoed": ["forged-internal-headers", "internal-markers-are-inert"],
  "server-error-stored": ["failure-before-effect", "error-policy-is-kept"],
  "validation-error-released": ["validation-error", "error-policy-is-kept"],
  "failure-after-effect": ["failure-before-effect", "at-most-one-effect"],
  "rejection-overwrites-record": ["retry-after-each-rejection", "original-survives-rejection"],
  "rejection-leaks": ["other-payload-after-completion", "no-replay-across-mismatch"],
  "ghost-effect": ["other-payload-after-completion", "no-effect-without-acceptance"],
  "lost-effect": ["retry-after-answer", "acknowledged-effect-exists"],
  "wrong-amount-answered": ["retry-after-answer", "effect-matches-answer"],
  "record-left-in-progress": ["retry-after-answer", "atomic-record-and-effect"],
  "original-headers-lost": ["retry-after-answer", "replay-is-identical"],
  "replay-unmarked": ["retry-after-answer", "replay-is-marked"],
  "conflict-after-completion": [
    "retry-after-answer",
    "conflict-only-while-in-flight",
    "once-completed-always-completed",
  ],
  "conflict-without-retry-after": ["duplicates-against-slow-handler", "conflict-invites-retry"],
  "conflict-with-absurd-retry-after": ["duplicates-against-slow-handler", "conflict-invites-retry"],
  "conflict-undocumented": ["duplicates-against-slow-handler", "duplicates-get-a-promised-answer"],
  "duplicate-gets-server-error": ["duplicates-at-once", "duplicates-cause-no-server-error"],
  "duplicate-gets-made-up-success": ["duplicates-at-once", "replay-is-identical"],
  "duplicate-hangs": ["duplicates-at-once", "duplicates-cause-no-server-error"],
};

describe("a server with one defect is accused of it under every seed", () => {
  test.each(Object.entries(accused))("%s", (defect, [id, ...expected]) => {
    const showing = scenarios.filter((scenario) => scenario.id === id);
    expect(showing).toHaveLength(1);
    for (let seed = 1; seed <= SEEDS_PER_DEFECT; seed += 1) {
      const judgement = judged({ ...sized(seed, showing, THOROUGH), behaviour: new Set([defect as Defect]) });
      const found = new Set(accusations(judgement).map(([invariant]) => invariant));
      expect([...found], `seed ${seed}`).toEqual(expect.arrayContaining(expected));
    }
  });
});

/** Defects under the strict contract, and for each a contract that allows it. */
const allowed: readonly (readonly [Defect, ContractOverrides])[] = [
  ["scope-without-caller", { scope: { caller: ["shared"] } }],
  ["scope-without-endpoint", { scope: { endpoint: ["shared"] } }],
  ["scope-without-query", { scope: { query: ["shared"] } }],
  ["scope-without-query", { scope: { query: "undocumented" } }],
  ["fingerprint-without-item", { fingerprint: "undocumented", mismatch: "undocumented" }],
  ["no-fingerprint", { fingerprint: "none", mismatch: "undocumented", mismatchInFlight: "undocumented" }],
  ["fingerprint-of-bytes", { fingerprint: "raw" }],
  ["fingerprint-of-bytes", { fingerprint: "undocumented" }],
  ["server-error-stored", { stored: { failedBeforeEffect: ["stored"] } }],
  ["server-error-stored", { stored: { failedBeforeEffect: "undocumented" } }],
  ["validation-error-released", { stored: { validation: ["released"] } }],
  ["validation-error-released", { stored: { validation: "undocumented" } }],
  ["missing-key-executes", { key: { missing: "executes" } }],
  ["missing-key-executes", { key: { missing: "undocumented" } }],
  ["malformed-key-accepted", { key: { malformed: "undocumented" } }],
  ["keys-without-case", { key: { caseSensitive: "undocumented" } }],
  ["replay-unmarked", { replay: { marker: null } }],
  ["original-headers-lost", { replay: { headers: ["content-type"] } }],
  ["conflict-without-retry-after", { inFlight: { retryAfter: "optional" } }],
  ["conflict-undocumented", { inFlight: { answers: [{ status: 425 }], retryAfter: "optional" } }],
  ["conflict-undocumented", { inFlight: { answers: "undocumented" } }],
  ["retention-without-end", { afterRetention: "undocumented" }],
  ["claim-without-lease", { leaseMs: "undocumented" }],
  ["marker-echoed", { internalHeaders: [] }],
];

describe("a server is not accused of what its contract allows", () => {
  test.each(allowed.map(([defect, contract]) => [defect, JSON.stringify(contract), contract] as const))(
    "%s under %s",
    (defect, _, contract) => {
      for (let seed = 1; seed <= SEEDS_PER_CONTRACT; seed += 1) {
        const options = { ...sized(seed, scenarios, SMALL), contract, behaviour: new Set([defect]) };
        const found = accusations(judged(options));
        expect(found, `seed ${seed}`).toEqual([]);
      }
    },
  );
});

/** Defects that harm clients, so they must fail even if the contract leaves the behaviour undocumented. */
const harmful: readonly (readonly [Defect, ContractOverrides, invariant: string])[] = [
  ["scope-without-caller", { scope: { caller: "undocumented" } }, "scopes-are-isolated"],
  ["scope-without-endpoint", { scope: { endpoint: "undocumented" } }, "scopes-are-isolated"],
  ["fingerprint-without-item", { fingerprint: "undocumented" }, "every-outcome-field-is-fingerprinted"],
  [
    "no-fingerprint",
    { fingerprint: "undocumented", mismatch: "undocumented", mismatchInFlight: "undocumented" },
    "no-replay-across-mismatch",
  ],
];

describe("a server is accused of harm even if its contract does not document the matter", () => {
  test.each(harmful)("%s", (defect, contract, invariant) => {
    for (let seed = 1; seed <= SEEDS_PER_CONTRACT; seed += 1) {
      const options = { ...sized(seed, scenarios, SMALL), contract, behaviour: new Set([defect]) };
      const found = new Set(accusations(judged(options)).map(([id]) => id));
      expect([...found], `seed ${seed}`).toEqual([invariant]);
    }
  });
});

test("for every invariant, some defect violates it", () => {
  const violated = new Set(Object.values(accused).flatMap(([, ...expected]) => expected));
  const others = invariants.map(({ id }) => id).filter((id) => !violated.has(id));
  expect(others).toEqual(NOT_SIMULATED);
});

function sized(seed: number, some: readonly Scenario[], size: Omit<RunSize, "seed">): SimulationOptions {
  return { scenarios: some, size: { seed, ...size }, replicas: 2, behaviour: new Set() };
}

function judged(options: SimulationOptions): Judgement {
  return judge(historyOf(simulate(options)), invariants);
}

/** All violations, of every level. */
function accusations({ invariants: verdicts }: Judgement): readonly (readonly [id: string, message: string])[] {
  return verdicts.flatMap(({ invariant, violations }) =>
    violations.map(({ violation }) => [invariant.id, violation.message] as const),
  );
}

function reasonsOf({ reasons, scenarios: verdicts }: Judgement): readonly string[] {
  return [...reasons, ...verdicts.filter(({ result }) => result !== "skip").flatMap((verdict) => verdict.reasons)];
}
