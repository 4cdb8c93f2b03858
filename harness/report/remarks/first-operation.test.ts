import { expect, test } from "vitest";
import { reportOf } from "../../api/reports/run-report.ts";
import { effect, HistorySketch } from "../../dev/testing/history-builder.ts";
import { historyOf } from "../../history/history-builder.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { firstOperationRemarks } from "./first-operation.ts";

const first = (): HistorySketch => new HistorySketch().attempt({}, 0, 10).books([effect("op")]);

/** `statements` has the SQL with which each operation writes its key. */
function remarks(sketch: HistorySketch, statements: Readonly<Record<string, string>> = {}) {
  const events = sketch.events().map((event) => {
    if (event.type !== "run") return event;
    const endpoints = Object.entries(event.run.endpoints).map(([name, facts]) => {
      const writes = [
        {
          text: statements[name] ?? "insert into keys",
          commit: 1,
          hasKey: !statements[name]?.includes("holds"),
          isEffect: false,
        },
      ];
      return [name, { ...facts, writes }];
    });
    return { ...event, run: { ...event.run, endpoints: Object.fromEntries(endpoints) } };
  });
  return firstOperationRemarks(reportOf(judge(historyOf(events), invariants)));
}

test("scenarios that used only the first operation are a gap only if another one has its own key layer", () => {
  const text = "1 of 1 scenario that ran used only the first operation, create";
  expect(remarks(first())).toMatchObject([{ kind: "detail", text }]);
  expect(remarks(first(), { refund: "insert into refund_keys" })).toMatchObject([
    { kind: "coverage", text: `${text}, but the keys of refund are stored in another way` },
  ]);
  expect(remarks(first(), { refund: "insert into holds" })).toMatchObject([{ kind: "detail", text }]);
  expect(remarks(first().receiver())[0]?.fixes).toEqual(["to test another one, put it first under deliveries"]);
});

test("a scenario that also used another operation is not counted", () => {
  expect(remarks(first().attempt({ endpoint: "refund", operation: "other", key: "other" }, 20, 30))).toEqual([]);
});
