import { expect, test } from "vitest";
import { effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { nextToMinimise } from "../../operations/report/failures/causes.ts";
import { firstRecipes } from "./first-recipes.ts";

test.each([
  ["with the first request", 10, true],
  ["only after its success", 30, false],
])("if retries overlap %s (from %i ms), the search tries a race: %s", (_, from, hasRace) => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20)
    .attempt({}, from, 50)
    .attempt({}, from + 1, 51)
    .books([effect("op"), effect("op")]);
  const [failure] = nextToMinimise(judge(historyOf(sketch.events()), invariants));
  const first = failure && firstRecipes(sketch.build(), [], failure, { replicas: 2, isLate: false });
  expect(first?.race).toHaveLength(hasRace ? 1 : 0);
});
