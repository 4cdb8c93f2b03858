import { expect, test } from "vitest";
import { answer, HistorySketch, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { serviceRecovers } from "./service-recovers.ts";

const PROBES = 30;

test.each([
  { outcome: answer(500), result: "fail" },
  { outcome: answer(503, {}, { "retry-after": "1" }), result: "fail" },
  { outcome: answer(409), result: "fail" },
  { outcome: { kind: "indeterminate", reason: "timeout" } as const, deadConnections: 10, result: "fail" },
  { outcome: answer(500), deadConnections: 10, result: "inconclusive" },
  { outcome: answer(500), everyMs: 100, result: "inconclusive" },
  { outcome: answer(500), together: PROBES, result: "inconclusive" },
  { outcome: answer(500), together: PROBES - 12, result: "fail" },
  { outcome: { kind: "indeterminate", reason: "timeout" } as const, together: PROBES, result: "fail" },
  { outcome: answer(402), result: "inconclusive" },
  { outcome: answer(201), hasRecovered: true, result: "pass" },
])("only late failures beyond the dead connections show that a replica is broken: %j", (row) => {
  const { outcome, result, everyMs = 1_000, deadConnections = 0, hasRecovered = false, together = 0 } = row;
  const sketch = new HistorySketch();
  const attempts = Array.from({ length: PROBES }, (_, index) => `a${index + 1}`);
  for (const [index, key] of attempts.entries()) {
    sketch.attempt(
      { operation: key, key },
      index * everyMs,
      index * everyMs + 5,
      index % 3 === 0 ? outcome : answer(201),
    );
  }
  const check = { replica: 0, attempts, hasRecovered, deadConnections, together };
  const { scenarios } = historyOf([...sketch.events(), { type: "recovery", at: 0, scenario: SCENARIO, check }]);
  expect(scenarios.map((history) => serviceRecovers.check(history).result)).toEqual([result]);
});

test("a history without a recovery check is not judged", () => {
  expect(serviceRecovers.check(new HistorySketch().paused(0, 0, 5).attempt({}, 0, 9).build()).result).toBe("skip");
});
