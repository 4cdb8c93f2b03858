import { expect, test } from "vitest";
import { HistorySketch, SCENARIO } from "../../dev/testing/history-builder.ts";
import { group as routeGroup, row } from "../../dev/testing/trial-sketch.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Event } from "../../model/run/event.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import { judgeRun } from "./judge-run.ts";

/** The verdict of a journey whose only route has baselines, but no trial. */
function withoutTrials(facts: Partial<RouteFacts>) {
  const group = routeGroup({ A200: [row("notes")], "A200 A200": [row("notes"), row("notes")] }, facts);
  const sketch = new HistorySketch().withoutGroundTruth().exercises("ends-as-clean-sequence");
  const events = sketch
    .attempt({ operation: "A200", key: null }, 0, 20)
    .events()
    .map(
      (event): Event => (event.type === "run" ? { ...event, run: { ...event.run, groupKinds: ["journey"] } } : event),
    )
    .toSpliced(-2, 0, { type: "related", at: 30_000, scenario: SCENARIO, group });
  return judgeRun(historyOf(events)).scenarios[0];
}

test("a route that gets no trial because its repeat is allowed names the cause and the fix, and is not run again", () => {
  expect(withoutTrials({ answer: "allowed" })).toMatchObject({
    result: "inconclusive",
    reasons: [expect.stringMatching(/a repeat of A may run again.*--only.*--route/)],
    repeat: undefined,
  });
});

test("a route that lacks its trial although its repeat is forbidden is run again", () => {
  expect(withoutTrials({ answer: "once", onceBy: { A: "owner" } })?.repeat?.remedy).toBe("run-again");
});
