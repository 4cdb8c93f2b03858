import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "./invariants/list.ts";
import { judge } from "./judge.ts";

/** Half of the attempts use one key. A check that compares all pairs would be too slow for that. */
test("200,000 attempts are judged in one pass, 100,000 of one key among them", () => {
  const each = 100_000;
  const sketch = new HistorySketch();
  for (let number = 0; number < each; number += 1) {
    sketch.attempt({ operation: "hot", key: "hot" }, number, number + 2, answer(201, { id: "1", reference: "hot" }));
    const operation = `cold-${number >> 1}`;
    sketch.attempt({ operation, key: operation }, number, number + 2, answer(201, { id: operation }));
  }
  const effects = Array.from({ length: each / 2 }, (_, number) => effect(`cold-${number}`));
  const judgement = judge(historyOf(sketch.books([effect("hot"), ...effects]).events()), invariants);
  expect(judgement.history.attempts).toBe(2 * each);
  const reasons = judgement.scenarios.flatMap((scenario) => scenario.reasons);
  expect(reasons.filter((reason) => reason.includes("the check itself failed"))).toEqual([]);
  const once = judgement.invariants.find(({ invariant }) => invariant.id === "at-most-one-effect");
  expect(once).toMatchObject({ result: "pass", checked: 1 + each / 2 });
  const replay = judgement.invariants.find(({ invariant }) => invariant.id === "replay-is-identical");
  expect(replay).toMatchObject({ result: "pass", checked: each - 1 + each / 2 });
});
