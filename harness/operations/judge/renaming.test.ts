import fc from "fast-check";
import { expect, test } from "vitest";
import { anyGroup } from "../../dev/testing/arbitrary-group.ts";
import { anyRun } from "../../dev/testing/arbitrary-run.ts";
import { anyWrites } from "../../dev/testing/arbitrary-writes.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import { invariants } from "./invariants/list.ts";
import { judge } from "./judge.ts";
import { callQuestions } from "./ledger/call-questions.ts";

const RUNS = 150;
const NAMES = [
  ...["token_balance", "api_calls", "audit_log", "version", "idempotency_keys", "source", "status", "x1"],
  ...["balance", "sessions", "outbox", "kind"],
];
/** The tables, columns, and routes of the random histories. */
const PLACES = ["t0", "t1", "t2", "c0", "c1", "c2", "r0", "orders", "notes", "send"];
/** Matches the names to replace. It skips the path `/orders`, because a sample holds only the shape of its request. */
const PLACE = new RegExp(`\\b(${PLACES.join("|")})\\b(?<!/orders)`, "g");

const naming = fc.shuffledSubarray(NAMES, { minLength: PLACES.length });

function outcomeOf(events: readonly Event[], names: readonly string[]): "fails" | "asks" | "passes" {
  const text = JSON.stringify(events).replace(PLACE, (place) => names[PLACES.indexOf(place)] ?? place);
  const { result, history } = judge(historyOf(JSON.parse(text)), invariants);
  if (result === "fail") return "fails";
  const questions = [...(history.watchedTables?.warnings ?? []), ...callQuestions(history)];
  return result === "pass" && questions.length === 0 ? "passes" : "asks";
}

test.each([
  ["groups", anyGroup],
  ["watched tables", anyWrites],
  ["queries and calls", anyRun],
])("no name turns a failure or a question into a pass: %s", (_, histories) => {
  const seen = new Set<string>();
  fc.assert(
    fc.property(histories, naming, naming, (events, one, other) => {
      const outcomes = [PLACES, one, other].map((names) => outcomeOf(events, names));
      for (const outcome of outcomes) seen.add(outcome);
      expect(new Set(outcomes.map((outcome) => outcome === "passes")).size, outcomes.join()).toBe(1);
    }),
    { numRuns: RUNS, seed: 20261227 },
  );
  // The property means little unless each outcome occurred.
  expect([...seen].sort()).toEqual(["asks", "fails", "passes"]);
});
