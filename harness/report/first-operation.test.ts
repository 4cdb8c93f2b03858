import { expect, test } from "vitest";
import { effect, HistorySketch } from "../dev/testing/history-builder.ts";
import { invariants } from "../judge/invariants/list.ts";
import { judge } from "../judge/judge.ts";
import { historyOf } from "../recording/history-builder.ts";
import { reportOf } from "./make-report.ts";
import { briefReport } from "./reporters/terminal-brief.ts";

const first = (): HistorySketch => new HistorySketch().attempt({}, 0, 10).books([effect("op")]);

function printed(sketch: HistorySketch): string {
  return briefReport(reportOf(judge(historyOf(sketch.events()), invariants)), { color: false, callerHeaders: {} });
}

test("the terminal counts the scenarios that used only the first of several operations", () => {
  expect(printed(first())).toContain("1 of 1 scenario that ran used only the first operation, create");
  expect(printed(first().receiver())).toMatch(/first delivery, create → .* under deliveries/);
});

test("a scenario that also used another operation is not counted", () => {
  const both = first().attempt({ endpoint: "refund", operation: "other", key: "other" }, 20, 30);
  expect(printed(both)).not.toContain("only the first");
});
