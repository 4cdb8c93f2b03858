/**
 * Generators for the parts of small random histories. Every field has few possible values, so that values often
 * collide.
 */
import fc from "fast-check";
import type { Effect, KeyRecord } from "../../model/run/event.ts";
import type { Outcome, Payload } from "../../model/target/operation.ts";
import { type AttemptSketch, answer, type CallSketch, effect, lost, respelled } from "./history-builder.ts";

const unchanged = (outcome: Outcome): Outcome => outcome;

const OPERATIONS = ["one", "two"] as const;

export const payload: fc.Arbitrary<Payload> = fc.oneof(
  { weight: 4, arbitrary: fc.constant<Payload>({ kind: "original" }) },
  { weight: 1, arbitrary: fc.constant<Payload>({ kind: "spelling", name: "reordered" }) },
  {
    weight: 1,
    arbitrary: fc.constantFrom<Payload>({ kind: "changed", field: "/amount" }, { kind: "changed", field: "/item" }),
  },
  { weight: 1, arbitrary: fc.constant<Payload>({ kind: "other" }) },
  { weight: 1, arbitrary: fc.constant<Payload>({ kind: "invalid" }) },
  {
    weight: 1,
    arbitrary: fc.constantFrom<Payload>(
      { kind: "pair", index: 0, side: "first" },
      { kind: "pair", index: 0, side: "second" },
    ),
  },
);

export const outcome: fc.Arbitrary<Outcome> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc
      .record({
        status: fc.constantFrom(201, 201, 201, 201, 400, 403, 404, 409, 422, 429, 503),
        id: fc.constantFrom("1", "2", "one", "two"),
        marked: fc.boolean(),
        location: fc.constantFrom("/1", "/2"),
        retryAfter: fc.constantFrom(undefined, "1", "90", "soon"),
        spell: fc.constantFrom(unchanged, unchanged, respelled),
      })
      .map(({ status, id, marked, location, retryAfter, spell }) =>
        spell(
          answer(
            status,
            { id },
            {
              ...(marked ? { "idempotency-replayed": "true" } : {}),
              ...(status === 201 ? { location } : {}),
              ...(retryAfter === undefined ? {} : { "retry-after": retryAfter }),
            },
          ),
        ),
      ),
  },
  {
    weight: 1,
    arbitrary: fc.constantFrom<Outcome>(
      lost,
      { kind: "indeterminate", reason: "timeout" },
      { kind: "refused", reason: "ECONNREFUSED" },
    ),
  },
);

export const sketch: fc.Arbitrary<AttemptSketch> = fc.record(
  {
    operation: fc.constantFrom(...OPERATIONS),
    key: fc.constantFrom("key", "key", "KEY", null),
    caller: fc.constantFrom("alice", "alice", "alice", "bob"),
    query: fc.constantFrom("", "", "", "q=1"),
    endpoint: fc.constantFrom("create", "create", "create", "charge", "refund"),
    replica: fc.constantFrom(0, 1),
    payload,
    condition: fc.constantFrom<AttemptSketch["condition"]>(null, null, "fails", "slow"),
    malformed: fc.constantFrom<AttemptSketch["malformed"]>(null, null, null, "empty"),
    forged: fc.constantFrom(false, false, false, true),
    persistent: fc.boolean(),
  },
  { requiredKeys: ["operation", "key"] },
);

export const effects: fc.Arbitrary<Effect[]> = fc.array(
  fc
    .record({ operation: fc.constantFrom(...OPERATIONS), id: fc.constantFrom("1", "2") })
    .map(({ operation, id }) => effect(operation, { id })),
  { maxLength: 3 },
);

export const records: fc.Arbitrary<KeyRecord[]> = fc.array(
  fc.record({ key: fc.constantFrom("key", "KEY"), state: fc.constantFrom("completed", "in_progress") }),
  { maxLength: 2 },
);

/** A random fault. Most are pauses. The others cover each scope that a fault can affect. */
export const fault = fc.record({
  name: fc.constantFrom(
    ...Array.from({ length: 6 }, () => "pause-replica"),
    "kill-replica",
    "kill-replica",
    "link-down",
    "hang",
    "throw",
    "processor",
    "deadlock",
  ),
  place: fc.record(
    { replica: fc.constantFrom(0, 1), operation: fc.constantFrom(...OPERATIONS), phase: fc.constant("claimed") },
    { requiredKeys: ["replica"] },
  ),
  from: fc.integer({ min: 0, max: 20 }),
  lasts: fc.integer({ min: 5, max: 30 }),
});

export const call: fc.Arbitrary<CallSketch> = fc.record({
  result: fc.constantFrom(
    ...(["charged", "charged", "charged", "found", "unknown"] as const),
    ...(["declined", "replayed", "failed", "in-flight", "query-in-flight"] as const),
  ),
  key: fc.constantFrom("derived", "derived", "derived", "other", null),
  reference: fc.constantFrom(...OPERATIONS),
});
