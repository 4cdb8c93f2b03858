import { expect, test } from "vitest";
import { effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import type { Event, StageName } from "../run/event.ts";

const once = () => new HistorySketch().attempt({}, 0, 20);
const twice = () => once().books([effect("op", { id: "1" }), effect("op", { id: "2" })]);
const lost = () => once().books([]);

/** `stage` is the environment whose restart failed. The scenario itself runs in `calm`. */
function resultOf(sketch: HistorySketch, stage: StageName, isFinished = true) {
  const events = sketch.events().flatMap((event): Event[] => {
    if (event.type === "ended") return [{ ...event, ending: "target-lost", failedRestarts: [stage] }];
    return event.type === "scenario" && event.state === "finished" && !isFinished ? [] : [event];
  });
  return judge(historyOf(events), invariants).result;
}

test("a failed restart leaves the violations of other environments standing", () => {
  expect(resultOf(lost(), "faulty-1")).toBe("fail");
});

test("work that the missing replica could have done is not lost, but a second effect stands", () => {
  expect(resultOf(lost(), "calm")).toBe("inconclusive");
  expect(resultOf(twice(), "calm")).toBe("fail");
});

test("in a scenario that a failed restart has cut short, only a second effect stands", () => {
  expect(resultOf(lost(), "faulty-1", false)).toBe("inconclusive");
  expect(resultOf(twice(), "faulty-1", false)).toBe("fail");
});
