import { expect, test } from "vitest";
import { reportOf } from "../api/reports/run-report.ts";
import { answer, effect, HistorySketch } from "../dev/testing/history-builder.ts";
import { reportOnRecord } from "../dev/testing/reports-on-record.ts";
import { historyOf } from "../history/history-builder.ts";
import { invariants } from "../operations/judge/invariants/list.ts";
import { judge } from "../operations/judge/judge.ts";
import { comparedWith, knownFileOf } from "./known.ts";
import { knownFileSchema, knownFileText } from "./known-file.ts";
import type { Report } from "./report.ts";
import { knownLines } from "./reporters/failures/known-text.ts";

/** A run in which `times` effects belong to one operation, called by another name each time. */
function ran(times: number, { endpoint = "create", operation = "op", replayed = "1" } = {}): Report {
  const sketch = new HistorySketch()
    .attempt({ endpoint, operation }, 0, 20, answer(201, { id: "1" }))
    .attempt({ endpoint, operation }, 30, 50, answer(201, { id: replayed }))
    .books(Array.from({ length: times }, () => effect(operation)));
  return reportOf(judge(historyOf(sketch.events()), invariants));
}

test("a violation that an earlier report has does not fail a run, whatever its key and message are", () => {
  const now = ran(2, { operation: "another" });
  expect(now.verdict).toBe("fail");
  expect(comparedWith(now, [ran(2)])).toEqual({ result: "pass", new: [], fixed: [] });
});

test("the same violation of another operation is new", () => {
  const { result, new: fresh } = comparedWith(ran(2, { endpoint: "refund" }), [ran(2)]);
  expect(result).toBe("fail");
  expect(fresh[0]).toMatchObject({ invariant: "at-most-one-effect", scenario: "tested", operation: "refund" });
});

test("the same violation with another cause is known, unless its own harm is another one", () => {
  const now = ran(2);
  const causes = now.causes?.map((one) => ({ ...one, harm: "lost" as const }));
  const harmed = now.invariants.map((one) => ({
    ...one,
    violations: one.violations.map((found) => ({ ...found, harm: "lost" as const })),
  }));
  expect(comparedWith({ ...now, causes }, [ran(2)]).result).toBe("pass");
  expect(comparedWith({ ...now, causes, invariants: harmed }, [ran(2)]).result).toBe("fail");
});

test("a known cause stays known when a check that the earlier run lacked finds it too", () => {
  const now = ran(2, { replayed: "2" });
  const lacking = (then: Report): Report => ({
    ...then,
    invariants: then.invariants.filter(({ id }) => id !== "at-most-one-effect"),
  });
  expect(comparedWith(now, [lacking(now)]).result).toBe("pass");
  expect(comparedWith(now, [{ ...now, invariants: [] }]).result).toBe("fail");
});

test("a violation that is gone is fixed, if its scenario was run", () => {
  const healthy = ran(1);
  expect(comparedWith(healthy, [ran(2)])).toMatchObject({
    result: "pass",
    fixed: [{ invariant: "at-most-one-effect", scenario: "tested", operation: "create" }],
  });
  expect(comparedWith({ ...healthy, scenarios: [] }, [ran(2)]).fixed).toEqual([]);
});

test("a check that had a verdict in the known report and has none now stays inconclusive", () => {
  const now = ran(2);
  const open = now.scenarios.map((one) => ({ ...one, id: "other", verdict: "inconclusive" as const, failed: [] }));
  const half = { ...now, scenarios: [...now.scenarios, ...open] };
  expect(comparedWith(half, [now]).result).toBe("inconclusive");
  expect(comparedWith(half, [half]).result).toBe("pass");
});

test("a reason in the words of an older release is still known", () => {
  const open = (reason: string): Report => ({ ...ran(1), verdict: "inconclusive", reasons: [reason] });
  const then = open("every operation was answered alike and no answer says that it is a replay");
  expect(comparedWith(open("every operation got the same response"), [then]).result).toBe("pass");
  expect(comparedWith(open("a baseline got 403"), [open("a clean play got 403")]).result).toBe("pass");
  expect(comparedWith(open("every scenario was skipped"), [then]).result).toBe("inconclusive");
});

test("a run that ended before the first pass of its unchanged routes never becomes known", () => {
  const reasons = ["the run ended before the first pass of 14 unchanged routes"];
  const short: Report = { ...ran(1), verdict: "inconclusive", reasons };
  expect(comparedWith(short, [knownFileOf([short])]).result).toBe("inconclusive");
});

test("a report of the first release can be the known one", () => {
  const then = reportOnRecord("fail");
  expect(comparedWith(then, [then])).toMatchObject({ new: [], fixed: [] });
  expect(comparedWith(then, [reportOnRecord("pass")]).new.length).toBeGreaterThan(0);
});

test("a violation is not fixed if its invariant is no longer checked", () => {
  const healthy = ran(1);
  const skipped = healthy.invariants.map((one) => ({ ...one, verdict: "skip" as const }));
  expect(comparedWith({ ...healthy, invariants: skipped }, [ran(2)]).fixed).toEqual([]);
});

test("a known invariant that fails in one more scenario is new, with advice for the case that it is the same defect", () => {
  const then = ran(2);
  const now = { ...then, scenarios: then.scenarios.flatMap((one) => [one, { ...one, id: "other" }]) };
  const lastLine = (earlier: Report) => knownLines({ ...now, known: comparedWith(now, [earlier]) }).at(-1);
  expect(lastLine(then)).toContain("a second --known");
  expect(lastLine(ran(1))).toMatch(/^new: /);
});

test("the short file gives the same result as the report that it was made from", () => {
  const reports = [
    ran(1),
    ran(2),
    ran(2, { endpoint: "refund" }),
    reportOnRecord("fail"),
    reportOnRecord("inconclusive"),
  ];
  for (const then of reports) {
    const short = knownFileSchema.parse(JSON.parse(knownFileText(knownFileOf([then]))));
    for (const now of reports) {
      const { result, new: fresh } = comparedWith(now, [then]);
      expect(comparedWith(now, [short])).toMatchObject({ result, new: fresh });
    }
  }
});

test("a short file takes in another report, and keeps its notes", () => {
  const first = knownFileOf([ran(2)]);
  const refund = ran(2, { endpoint: "refund" });
  const both = knownFileOf([
    refund,
    ran(2),
    { ...first, failures: first.failures.map((one) => ({ ...one, note: "PAY-1" })) },
  ]);
  expect([ran(2), refund].map((now) => comparedWith(now, [both]).result)).toEqual(["pass", "pass"]);
  expect(both.failures[0]?.note).toBe("PAY-1");
});
