import { describe, expect, test } from "vitest";
import { type AttemptSketch, answer, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import type { Invariant } from "../../../../model/run/invariant.ts";
import { duplicatesCauseNoServerError } from "../../invariants/duplicates-cause-no-server-error.ts";
import { noReplayAcrossMismatch } from "../../invariants/no-replay-across-mismatch.ts";
import { scopesAreIsolated } from "../../invariants/scopes-are-isolated.ts";

/** Sends the attempts in turn. Each response has the same body, and the operations of `done` have an effect. */
function harmsOf(invariant: Invariant, attempts: readonly (readonly [AttemptSketch, number])[], done: string[] = []) {
  const sketch = new HistorySketch().withoutContract();
  for (const [turn, [one, status]] of attempts.entries())
    sketch.attempt(one, turn * 10, turn * 10 + 1, answer(status, { ok: true }));
  const verdict = invariant.check(sketch.books(done.map((operation) => ({ operation, columns: {} }))).build());
  return verdict.result === "fail" ? verdict.violations.map(({ harm }) => harm) : [];
}

describe.each<[string, Invariant, AttemptSketch]>([
  ["another payload", noReplayAcrossMismatch, { payload: { kind: "other" } }],
  ["another user", scopesAreIsolated, { caller: "bob" }],
])("%s with a used key", (_, invariant, change) => {
  const [other, alone] = [
    { ...change, operation: "other" },
    { ...change, operation: "alone", key: "new" },
  ];
  const harmsAfter = (statuses: { used: number; alone: number }, done: string[]) =>
    harmsOf(
      invariant,
      [
        [{}, 201],
        [other, statuses.used],
        [other, statuses.used],
        [{}, 201],
        [alone, statuses.alone],
      ],
      done,
    );

  test("fails for a success without an effect, if it has an effect with a new key", () => {
    expect(harmsAfter({ used: 201, alone: 201 }, ["op", "alone"])).toEqual(["wrong-answer"]);
    expect(harmsAfter({ used: 201, alone: 201 }, ["op", "other", "alone"])).toEqual([]);
    expect(harmsAfter({ used: 201, alone: 201 }, ["op"])).toEqual([]);
  });

  test("fails for a lasting 500, if it succeeds with a new key", () => {
    expect(harmsAfter({ used: 500, alone: 201 }, ["op", "alone"])).toEqual(["fails-for-good"]);
    expect(harmsAfter({ used: 500, alone: 500 }, ["op"])).toEqual([]);
    expect(harmsAfter({ used: 503, alone: 201 }, ["op", "alone"])).toEqual([]);
  });
});

test("server errors do harm if each key gets one, and a request without a key succeeds", () => {
  const harmsWith = (keyless: number, retry: number) =>
    harmsOf(duplicatesCauseNoServerError, [
      [{}, 500],
      [{ operation: "keyless", key: null }, keyless],
      [{}, retry],
    ]);
  expect(harmsWith(201, 500)).toEqual(["fails-for-good"]);
  expect([...harmsWith(500, 500), ...harmsWith(201, 201)].filter(Boolean)).toEqual([]);
});
