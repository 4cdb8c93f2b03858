import { expect, test } from "vitest";
import { reportOf } from "../../../../api/reports/run-report.ts";
import { HistorySketch, SCENARIO } from "../../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { TracedStatement } from "../../../../model/run/trace.ts";
import { toldCauses } from "../../../../report/reporters/failures/told-causes.ts";
import { invariants } from "../../../judge/invariants/list.ts";
import { judge } from "../../../judge/judge.ts";

function step(at: number, text: string, result = "ok"): TracedStatement {
  const session = { replica: 0, connection: 0, transaction: 1 };
  const kind = text === "rollback" ? text : "write";
  return { type: "statement", at, endedAt: at, ...session, text, kind, reads: [], writes: [], names: [], result };
}

test.each([
  [1213, "update shop", true],
  [1020, "update shop", true],
  [1020, "rollback", false],
  [1062, "update shop", false],
])("a lost order after error %i and `%s` needs a restart of its transaction: %s", (code, next, isAdvised) => {
  const steps = [step(1, "insert into orders"), step(2, "update shop", `error ${code} text`), step(3, next)];
  const trace = { steps, isCut: false, hasStatements: true, logs: [] };
  const sketch = new HistorySketch()
    .attempt({}, 0, 20)
    .books([])
    .event({ type: "trace", at: 0, scenario: SCENARIO, trace });
  const [cause] = toldCauses(reportOf(judge(historyOf(sketch.events()), invariants)));
  expect(cause?.lead.advice?.id === "restart-transaction").toBe(isAdvised);
});
