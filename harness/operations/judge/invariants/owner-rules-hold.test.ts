import { expect, test } from "vitest";
import { repeatIn } from "../../../api/failures/replay.ts";
import { reportOf } from "../../../api/reports/run-report.ts";
import { answer, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { RuleReading, RuleRow, RuleRows } from "../../../model/run/owner-rules.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { summaryRows } from "../../../report/reporters/summary-rows.ts";
import { judge } from "../judge.ts";
import { invariants } from "./list.ts";

const OTHER = "other";
const MARKERS = { first: "run-0123456789abcdef", second: "run-fedcba9876543210" };

interface Sketch {
  readonly readings: readonly Event[];
  readonly firstOutcome?: Outcome;
  readonly hasFault?: boolean;
  readonly more?: readonly Event[];
}

/** One operation at 100 ms on the account 17, and one of another scenario at 300 ms on the account 18. */
function judged({ readings, firstOutcome = answer(201, { id: 18 }), hasFault = false, more = [] }: Sketch) {
  const sketch = new HistorySketch()
    .withoutGroundTruth()
    .attempt({ operation: "a", reference: MARKERS.first, key: "a", body: '{"accountId":17}' }, 100, 110, firstOutcome)
    .attempt({ operation: "b", reference: MARKERS.second, key: "b", body: '{"accountId":18}' }, 300, 310);
  if (hasFault) sketch.fault("kill-replica", { replica: 0 }, 105, 120);
  const events = sketch.events().flatMap((event): readonly Event[] => {
    if (event.type === "run") return [{ ...event, run: { ...event.run, rules: ["covered", "booked"] } }];
    if (event.type === "scenario") return [event, { ...event, id: OTHER }];
    if (event.type === "invoked" && event.attempt.operation === "b")
      return [{ ...event, attempt: { ...event.attempt, scenario: OTHER } }];
    return event.type === "ended" ? [...readings, ...more, event] : [event];
  });
  const judgement = judge(historyOf(events), invariants);
  const {
    result,
    violations = [],
    reasons,
  } = judgement.invariants.find(({ invariant }) => invariant.id === "owner-rules-hold") ?? {};
  return { judgement, result, violations, reasons };
}

function read(reading: Partial<RuleReading>, scenario: string | null = null): Event {
  return { type: "rules", at: 900_000, stage: "calm", scenario, reading: { failure: null, ...reading } };
}

function found(row: RuleRow, fromMs: number, untilMs: number, more: Partial<RuleRows> = {}): RuleRows {
  return { rule: "covered", absentAt: fromMs * 1000, seenAt: untilMs * 1000, count: 1, rows: [row], ...more };
}

const standing = (...rows: readonly RuleRows[]): Sketch => ({ readings: [read({ standing: rows })] });

test("a run without rules does not list the invariant", () => {
  const judgement = judge(historyOf(new HistorySketch().attempt({}, 1, 2).events()), invariants);
  expect(judgement.invariants.map(({ invariant }) => invariant.id)).not.toContain("owner-rules-hold");
});

test("a row that went away is a note, and the summary says how many rules held", () => {
  const { result, judgement } = judged({
    readings: [read({ gone: [{ rule: "booked", row: { id: "3" }, lastedMs: 40 }] })],
  });
  const report = reportOf(judgement);
  expect(result).toBe("pass");
  expect(report.notes.join()).toContain("(id: 3) for at least 40 ms");
  expect(summaryRows({ ...report, reasons: [] }).at(-1)?.text).toBe("none found: 2 rules held");
});

test.each([
  ["its marker", found({ note: `order ${MARKERS.first}` }, 200, 400)],
  ["the id of what its request acts on", found({ account_id: "17" }, 200, 400)],
  ["that id as the id of its table", found({ id: "17" }, 200, 400, { table: "accounts" })],
  ["nothing, and turned up before the other began", found({ sum: "-5" }, 50, 200)],
  ["nothing, and turned up after it and before the other", found({ sum: "-5" }, 150, 200)],
])("a row belongs to the first scenario alone if it has %s", (_, rows) => {
  const { violations } = judged(standing(rows));
  expect(violations.map(({ scenario, violation }) => [scenario, violation.attempts, violation.rule])).toEqual([
    [SCENARIO, ["a1"], { name: "covered" }],
  ]);
});

test("a small number in a response does not outweigh the object of a request", () => {
  const { violations } = judged(standing(found({ id: "18" }, 50, 400, { table: "accounts" })));
  expect(violations.map(({ scenario }) => scenario)).toEqual([OTHER]);
});

test("a row that two scenarios may have made is reported once, and names both", () => {
  const { violations } = judged(standing(found({ sum: "-5" }, 50, 400)));
  expect(violations).toMatchObject([{ scenario: OTHER, violation: { rule: { otherScenarios: [SCENARIO] } } }]);
  expect(violations[0]?.violation.message).toContain("No value shows which of them matter");
});

test("a row of the first requests of the run fails it, and names no request", () => {
  const { judgement, violations } = judged(standing(found({ sum: "-5" }, 0, 50)));
  expect([judgement.result, violations[0]?.violation.attempts]).toEqual(["fail", []]);
  expect(reportOf(judgement).causes).toHaveLength(1);
});

test("each rule is a cause of its own without a repair, and a replay asks only about its own rule", () => {
  const rows = found({ account_id: "17" }, 50, 200);
  const both = reportOf(
    judged(standing(rows, found({ account_id: "18" }, 200, 400), { ...rows, rule: "booked" })).judgement,
  );
  expect(both.causes?.map(({ repair, consequences }) => [repair, consequences.length])).toEqual([
    [undefined, 1],
    [undefined, 0],
  ]);
  const resultFor = (name: string) =>
    repeatIn(
      { ...judged(standing(rows)).judgement, reasons: [] },
      { invariant: "owner-rules-hold", scenario: SCENARIO, rule: { name } },
    ).result;
  expect([resultFor("covered"), resultFor("booked")]).toEqual(["failed", "held"]);
});

test.each([
  ["was not read at the end", [read({}, SCENARIO)]],
  ["could not be read at the end", [read({ failure: "no such table" })]],
  ["could not be read after a scenario", [read({ failure: "no such table" }, SCENARIO), read({})]],
])("a run is inconclusive if a rule %s", (_, readings) => {
  expect(judged({ readings }).result).toBe("inconclusive");
});

test("a row is inconclusive if a fault met its operation, and no retry got a final response", () => {
  const sketch = { ...standing(found({ account_id: "17" }, 50, 200)), hasFault: true };
  expect([judged(sketch).result, judged({ ...sketch, firstOutcome: lost }).result]).toEqual(["fail", "inconclusive"]);
});

test("a row of a scenario that was cut short prevents a pass", () => {
  const cut = {
    type: "scenario",
    at: 1,
    id: SCENARIO,
    state: "skipped",
    title: "",
    reason: "",
    kind: "no-time",
    isCutShort: true,
  } as const;
  const { judgement } = judged({ ...standing(found({ account_id: "17" }, 50, 200)), hasFault: true, more: [cut] });
  expect(judgement.reasons.join()).toContain("the rule covered returned 1 row: (account_id: 17)");
});
