/**
 * Small random histories, both correct and incorrect. Tests use them to compare an invariant with a brute-force checker
 * that is written only from its statement. Every field has few values, so that coincidences are common.
 */
import fc from "fast-check";
import { strict } from "../../model/contracts/strict.ts";
import type { History } from "../../model/run/history.ts";
import type { Invariant } from "../../model/run/invariant.ts";
import type { Contract, Storage, Treatment } from "../../model/target/contract.ts";
import type { Outcome, Payload } from "../../model/target/operation.ts";
import { call, effects, fault, outcome, payload, records, sketch } from "./arbitrary-parts.ts";
import { type AttemptSketch, answer, HistorySketch, lost, respelled } from "./history-builder.ts";

const treatment = fc.constantFrom<Contract["scope"]["caller"]>(
  ["separate"],
  ["mismatch"],
  ["shared"],
  ["separate", "mismatch"],
  "undocumented",
);

/** Contracts that vary in the promises that invariants read: a short lease, a short retention, or undocumented ones. */
const contract: fc.Arbitrary<Partial<Contract>> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ leaseMs: fc.constantFrom(5, 1000), retentionMs: fc.constantFrom(20, 86_400_000) }),
  },
  {
    weight: 1,
    arbitrary: fc.constant<Partial<Contract>>({
      leaseMs: "undocumented",
      retentionMs: "undocumented",
      mismatch: "undocumented",
      fingerprint: "undocumented",
      scope: { caller: "undocumented", endpoint: "undocumented", query: "undocumented" },
    }),
  },
  // Contracts like those of other providers: other key scopes, other fingerprints, and some undocumented promises.
  {
    weight: 3,
    arbitrary: fc.record(
      {
        retentionMs: fc.constantFrom(20, 86_400_000),
        scope: fc.record({ caller: treatment, endpoint: treatment, query: treatment }),
        fingerprint: fc.constantFrom<Contract["fingerprint"]>("canonical", "raw", "none"),
        mismatchInFlight: fc.constant("undocumented" as const),
        stored: fc
          .constantFrom<Storage>(["stored"], ["released"], "undocumented")
          .map((declined) => ({ ...strict.stored, declined })),
        key: fc
          .record({
            missing: fc.constantFrom<Contract["key"]["missing"]>("executes", "undocumented"),
            malformed: fc.constantFrom<Contract["key"]["malformed"]>([{ status: 400 }], "undocumented"),
            caseSensitive: fc.constantFrom<Contract["key"]["caseSensitive"]>(true, "undocumented"),
          })
          .map((changes) => ({ ...strict.key, ...changes })),
      },
      { requiredKeys: [] },
    ),
  },
);

/** Overrides parts of the history generator, for tests that need certain cases more often. */
export interface Emphasis {
  readonly contract?: fc.Arbitrary<Partial<Contract>>;
  /** Generates overrides for the fields of each attempt. */
  readonly sketch?: fc.Arbitrary<AttemptSketch>;
  /** When attempts begin, in milliseconds. */
  readonly from?: fc.Arbitrary<number>;
  readonly outcome?: fc.Arbitrary<Outcome>;
}

/** Generator overrides that give all attempts the same key and scope, and only a few different responses. */
export const onOneKey = {
  sketch: fc.record({
    operation: fc.constantFrom("one", "one", "one", "two"),
    key: fc.constant("key"),
    caller: fc.constant("alice"),
    endpoint: fc.constant("create"),
    query: fc.constant(""),
    malformed: fc.constant(null),
  }),
  outcome: fc.constantFrom<Outcome>(
    ...[201, 201, 201, 201, 400, 409, 422, 503].map((status) => answer(status)),
    answer(201, { id: 1 }),
    respelled(answer(201, { id: 1 })),
    lost,
  ),
} as const satisfies Emphasis;

/** Contracts that may differ from the strict one in every promise. */
export const variedContract: fc.Arbitrary<Partial<Contract>> = fc.record(
  {
    leaseMs: fc.constantFrom<Contract["leaseMs"]>(5, 1000, "undocumented"),
    retentionMs: fc.constantFrom<Contract["retentionMs"]>(20, 86_400_000, 86_400_000, "undocumented"),
    afterRetention: fc.constantFrom<Contract["afterRetention"]>(
      ["new"],
      ["refused"],
      ["new", "refused"],
      ["new", "kept"],
      "undocumented",
    ),
    mismatch: fc.constantFrom<Contract["mismatch"]>([{ status: 422 }], [{ status: 409 }], "undocumented"),
    mismatchInFlight: fc.constantFrom<Contract["mismatchInFlight"]>(
      [{ status: 422 }],
      [{ status: 409 }],
      "undocumented",
    ),
    fingerprint: fc.constantFrom<Contract["fingerprint"]>("canonical", "raw", "none", "undocumented"),
    inFlight: fc.record({
      answers: fc.constantFrom<Contract["inFlight"]["answers"]>(
        [{ status: 409 }],
        [{ status: 409 }],
        [{ status: 400 }, { status: 503 }],
        [],
        "undocumented",
      ),
      retryAfter: fc.constantFrom<Contract["inFlight"]["retryAfter"]>("required", "optional"),
    }),
    replay: fc.record({
      body: fc.constantFrom<Contract["replay"]["body"]>("verbatim", "verbatim", "current-state"),
      statuses: fc.constant([]),
      headers: fc.constant([]),
      marker: fc.constantFrom(null, { header: "idempotency-replayed", value: "true" }),
    }),
    stored: fc.record({
      validation: fc.constantFrom<Storage>(["stored"], ["released"], ["stored", "released"], "undocumented"),
      failedBeforeEffect: fc.constantFrom<Storage>(["stored"], ["released"], ["stored", "released"], "undocumented"),
      declined: fc.constantFrom<Storage>(["stored"], ["released"], "undocumented"),
    }),
    scope: fc.record({
      caller: fc.constantFrom<Treatment>(["separate"], ["shared"], ["separate", "mismatch"], "undocumented"),
      endpoint: fc.constantFrom<Treatment>(["separate"], ["mismatch"]),
      query: fc.constantFrom<Treatment>(["separate"], ["shared"]),
    }),
    key: fc.constantFrom<Contract["key"]>(strict.key, { ...strict.key, caseSensitive: "undocumented" }),
  },
  { requiredKeys: [] },
);

export function historiesWith(emphasis: Emphasis): fc.Arbitrary<History> {
  const attempt = fc.record({
    sketch,
    changes: emphasis.sketch ?? fc.constant({}),
    from: emphasis.from ?? fc.integer({ min: 0, max: 40 }),
    lasts: fc.option(fc.integer({ min: 1, max: 12 }), { freq: 12 }),
    outcome: emphasis.outcome ?? outcome,
  });
  return fc
    .record({
      attempts: fc.array(attempt, { minLength: 1, maxLength: 7 }),
      contract: emphasis.contract ?? contract,
      sharesReference: fc.constantFrom(false, false, false, true),
      faults: fc.array(fault, { maxLength: 2 }),
      observed: fc.option(fc.record({ at: fc.integer({ min: 10, max: 60 }), effects, records })),
      books: fc.option(fc.record({ effects, records }), { freq: 8 }),
      account: fc.option(fc.array(call, { maxLength: 4 })),
    })
    .map(({ attempts, contract: changes, sharesReference, faults, observed, books, account }) => {
      const history = new HistorySketch().contract(changes);
      for (const { sketch: one, changes, from, lasts, outcome: result } of attempts) {
        const shared = sharesReference ? { reference: "one" } : {};
        history.attempt({ ...one, ...changes, ...shared }, from, lasts === null ? null : from + lasts, result);
      }
      for (const { name, place, from, lasts } of faults) history.fault(name, place, from, from + lasts);
      if (observed) history.observed(observed.at, observed.effects, observed.records);
      if (books) history.books(books.effects, { records: books.records });
      if (account) history.account(account);
      return history.build();
    });
}

export const anyHistory: fc.Arbitrary<History> = historiesWith({});

/**
 * Generates histories with one key and mostly sequential attempts, so that many attempts start after the first success.
 */
export const oneKeyHistory: fc.Arbitrary<History> = fc
  .record({
    attempts: fc.array(
      fc.record({
        operation: fc.constantFrom("one", "one", "one", "two"),
        malformed: fc.constantFrom<AttemptSketch["malformed"]>(...Array.from({ length: 9 }, () => null), "empty"),
        payload: fc.oneof(fc.constant<Payload>({ kind: "original" }), payload, payload),
        outcome: fc.oneof(
          fc.constant(answer(201, { id: "1" }, { location: "/1" })),
          fc.constant(answer(422, { id: "1" })),
          outcome,
        ),
        pause: fc.integer({ min: -3, max: 6 }),
        lasts: fc.integer({ min: 1, max: 8 }),
      }),
      { minLength: 2, maxLength: 7 },
    ),
    contract,
  })
  .map(({ attempts, contract: changes }) => {
    const sketch = new HistorySketch().contract(changes);
    let now = 3;
    for (const { operation, malformed, payload: sent, outcome: result, pause, lasts } of attempts) {
      const from = now + pause;
      sketch.attempt({ operation, malformed, payload: sent }, from, from + lasts, result);
      now = from + lasts;
    }
    return sketch.build();
  });

/** The number of random histories that `npm test` checks. `npm run test:integration` checks the full number. */
const SAMPLE_RUNS = 100;

/**
 * Asserts that an invariant and a brute-force checker agree on thousands of small histories. The checker is the
 * simplest possible implementation of the same rule. It returns "fail", "pass", "skip", or "inconclusive".
 */
export function agreesWith(
  invariant: Invariant,
  bruteForce: (history: History) => string,
  runs = 2_000,
  histories: fc.Arbitrary<History> = anyHistory,
): void {
  const isSample = process.env["IDEMPROOF_TEST_SUITE"] === "fast";
  const seen = new Set<string>();
  fc.assert(
    fc.property(histories, (history) => {
      const { result } = invariant.check(history);
      seen.add(result);
      const expected = bruteForce(history);
      if (result !== expected)
        throw new Error(`${invariant.id} returned ${result}, and the brute-force checker ${expected}`);
    }),
    { numRuns: isSample ? SAMPLE_RUNS : runs, seed: 20261201 },
  );
  if (isSample) return;
  // Require both a pass and a failure. Agreement proves little if all histories have the same result.
  for (const needed of ["pass", "fail"]) {
    if (!seen.has(needed)) throw new Error(`the result of ${invariant.id} was never ${needed} on these histories`);
  }
}
