import { expect, test } from "vitest";
import { answer, effect, HistorySketch, SCENARIO } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { BENCH_SCENARIO } from "../../model/run/scenario.ts";
import type { Outcome } from "../../model/target/operation.ts";
import { invariants } from "./invariants/list.ts";
import { judge } from "./judge.ts";

/** The retention ends after 700 ms. The replica serves a later operation, and the database is read after 1 s. */
function resultWithRetry(retry: Outcome): string {
  const sketch = new HistorySketch()
    .contract({ retentionMs: 700 })
    .attempt({}, 0, 20, answer(201, { id: "1" }))
    .attempt({}, 100, 150, retry)
    .attempt({ operation: "later", key: "later" }, 200, 220, answer(201, { id: "2" }))
    .books([effect("op", { id: "1" }), effect("later", { id: "2" }), effect("op", { id: "3" })]);
  const text = JSON.stringify(sketch.events()).replaceAll(`"${SCENARIO}"`, `"${BENCH_SCENARIO}"`);
  return judge(historyOf(JSON.parse(text)), invariants).result;
}

test("in a bench, a request that timed out may have run after the retention, so its effect proves no duplicate", () => {
  expect(resultWithRetry({ kind: "indeterminate", reason: "timeout" })).toBe("inconclusive");
});

test("in a bench, a second effect fails if every request got its response within the retention", () => {
  expect(resultWithRetry(answer(201, { id: "3" }))).toBe("fail");
});
