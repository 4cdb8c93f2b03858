/** Random attempts and outcomes, for tests of how histories are stored. */
import fc from "fast-check";
import type { Recorded } from "../../model/run/history.ts";
import type { Attempt, Outcome } from "../../model/target/operation.ts";

const text = fc.constantFrom("a", "b", "a#1");

/** Each field has few values, so that two attempts often differ in only one field. */
export const attempts: fc.Arbitrary<Attempt> = fc.record({
  id: fc.constantFrom("s#1", "s#2", "s#007", "s#", "other", "s#4294967295", "s#1e3"),
  scenario: fc.constant("s"),
  operation: text,
  reference: text,
  endpoint: text,
  key: fc.option(text),
  caller: text,
  query: text,
  replica: fc.nat(2),
  payload: fc.constantFrom<Attempt["payload"]>(
    { kind: "original" },
    { kind: "changed", field: "/a" },
    { kind: "changed", field: "/b" },
  ),
  fingerprint: text,
  condition: fc.constantFrom(null, "slow", "fails"),
  malformed: fc.constantFrom(null, "empty"),
  forged: fc.boolean(),
  persistent: fc.boolean(),
  request: fc.record({
    method: fc.constantFrom("POST", "PUT"),
    path: text,
    headers: fc.dictionary(fc.constantFrom("x", "y"), text),
    body: text,
  }),
});

export const outcomes: fc.Arbitrary<Outcome> = fc.oneof(
  fc.record({
    kind: fc.constant("responded" as const),
    status: fc.constantFrom(201, 409),
    headers: fc.dictionary(fc.constantFrom("location", "date"), text),
    body: fc.record({ text, bytes: fc.nat(1), digest: text }, { requiredKeys: ["text", "bytes"] }),
  }),
  fc.constantFrom<Outcome>(
    { kind: "refused", reason: "a" },
    { kind: "indeterminate", reason: "reset" },
    { kind: "indeterminate", reason: "reset", detail: "b" },
  ),
);

/** Converts a recorded attempt to a plain object, so that equality checks also compare the values of its getters. */
export function plain({ attempt, invokedAt, completedAt, outcome }: Recorded): unknown {
  const { id, scenario, operation, reference, endpoint, key, caller, query, replica, payload } = attempt;
  const { fingerprint, condition, malformed, forged, persistent, request } = attempt;
  const who = { id, scenario, operation, reference, endpoint, key, caller, query, replica, payload };
  return { ...who, fingerprint, condition, malformed, forged, persistent, request, invokedAt, completedAt, outcome };
}
