import { join } from "node:path";
import { expect, test } from "vitest";
import { reportOf } from "../../../api/reports/run-report.ts";
import { loadScenarios } from "../../../api/scenarios.ts";
import { storedRun } from "../../../api/stored-run.ts";
import { eventsOfGroup, groupOf } from "../../../dev/testing/group-sketch.ts";
import { answer, effect, HistorySketch, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { FIXTURES, unpacked } from "../../../dev/testing/released-files.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import { verdictOf, violation } from "../../../model/run/invariant.ts";
import { SITUATION_IDS } from "../../../model/run/scorecard.ts";
import { joinedReport } from "../../../report/parts/join-reports.ts";
import type { Report } from "../../../report/report.ts";
import { briefReport } from "../../../report/reporters/terminal/terminal-brief.ts";
import { columnsOfScenario, scenariosThatEarn } from "../../../report/scenario-columns.ts";
import { atMostOneEffect } from "../../judge/invariants/at-most-one-effect.ts";
import { invariants } from "../../judge/invariants/list.ts";
import { judge } from "../../judge/judge.ts";
import { lackIn, leftOutOf } from "./operation-gaps.ts";

const REFUND = { endpoint: "refund", operation: "back", key: "other" };

/** An order and a refund, each with a retry. */
function sketchWith(orders = 1): HistorySketch {
  return new HistorySketch()
    .attempt({}, 0, 10, answer(201, { id: "0" }))
    .attempt({}, 20, 30, answer(201, { id: "0" }))
    .attempt(REFUND, 40, 50, answer(201, { id: "9" }))
    .attempt(REFUND, 60, 70, answer(201, { id: "9" }))
    .books([...Array.from({ length: orders }, (_, id) => effect("op", { id: String(id) })), effect("back")]);
}

function reportAs(
  scenario: string,
  events = sketchWith().events(),
  checks: typeof invariants = [atMostOneEffect],
): Report {
  const text = JSON.stringify(events)
    .replaceAll(`"${SCENARIO}"`, `"${scenario}"`)
    .replace(/("endpoint":"refund".*?)\/orders/g, "$1/refunds");
  return reportOf(judge(historyOf(JSON.parse(text) as Event[]), checks));
}

/** Returns the scorecard cells of each route that are tested or undecided. */
function testedIn({ routes = [] }: Report): readonly string[] {
  return routes.map(({ cells = [] }) =>
    cells
      .flatMap(({ situation, state }) => (state === "limit" || state === "impossible" ? [] : `${situation} ${state}`))
      .join(", "),
  );
}

test("each scenario has a column, and each column has scenarios that exist", async () => {
  const ids = (await loadScenarios()).map(({ id }) => id);
  expect(ids.filter((id) => columnsOfScenario(id).length === 0)).toEqual([]);
  for (const column of SITUATION_IDS) expect(scenariosThatEarn(column)).not.toEqual([]);
  expect(SITUATION_IDS.flatMap(scenariosThatEarn).filter((id) => !ids.includes(id))).toEqual([]);
});

test.each(["duplicates-at-once", "duplicates-at-once@shard"])(
  "%s fails one route, and earns the other only its own column",
  (id) => {
    expect(testedIn(reportAs(id, sketchWith(2).events()))).toEqual(["at-once fail", "at-once pass"]);
  },
);

test("a scenario that only borders on a situation can fail its cell, and earns no tick", () => {
  expect(testedIn(reportAs("look-alike-keys", sketchWith(2).events()))).toEqual(["payload fail", ""]);
});

test.each([
  ["kill-replica", "crash pass"],
  ["throw", "errors pass"],
])("the fault %s earns a tick only on the route at which it fired", (fault, cell) => {
  const events = sketchWith().fault(fault, { operation: "op", replica: 0 }, 5, 6).events();
  expect(testedIn(reportAs("fault-after-commit", events))).toEqual([cell, ""]);
});

test("a column has no tick if the run left out one of its main scenarios", () => {
  const id = "other-payload-after-completion";
  const skip: Event = { type: "scenario", at: 0, id, state: "skipped", title: "", reason: "", kind: "no-outcome" };
  expect(testedIn(reportAs("same-key-other-resource"))).toEqual(["payload pass", "payload pass"]);
  const report = reportAs("same-key-other-resource", sketchWith().events().toSpliced(-1, 0, skip));
  expect([report.verdict, ...testedIn(report)]).toEqual(["pass", "", ""]);
  expect(report.routes?.[0]?.cells?.[2]?.reason).toContain("a used key with another payload");
});

test.each([
  ["at-once", "no-slow", "retry-while-in-flight", true],
  ["at-once", "not-started", "work-two-workers", true],
  ["payload", "no-outcome", "each-field-changed", false],
  ["errors", "not-started", "database-errors", false],
] as const)("at a URL, the tick of %s despite the skip %s of %s: %s", (column, skipKind, id, isEarned) => {
  const given = reportAs(id);
  const scenarios = given.scenarios.map((one) => ({ ...one, verdict: "skip", skipKind }));
  const gapAt = (kind: string) => leftOutOf(column, { ...given, scenarios, recipe: { source: { kind } } } as Report);
  expect([gapAt("direct") === undefined, gapAt("file") === undefined]).toEqual([isEarned, false]);
});

test("a run that judges only responses passes without a tick, and says that its trials passed", () => {
  const sketch = new HistorySketch()
    .withoutGroundTruth()
    .attempt({}, 0, 10, answer(201, { id: "0" }))
    .attempt({}, 20, 30, answer(201, { id: "0" }));
  const report = reportAs("retry-after-answer", sketch.events(), invariants);
  expect([report.verdict, report.routes?.[0]?.result, ...testedIn(report)]).toEqual(["pass", "skip", ""]);
  const text = briefReport(report, { color: false, callerHeaders: {} });
  expect(text).toMatch(/– POST \/orders +1 trial passed, .*only responses were judged/s);
  expect(text).not.toContain("✓");
});

test("a route that only reads the state of a group is not tested", () => {
  const group = groupOf({ kind: "race", measures: {} }, [["at-once", "a b", {}]]);
  const read = new HistorySketch().attempt({}, 0, 20).attempt(REFUND, 21, 25).events().slice(4, 6);
  const events = eventsOfGroup(group).toSpliced(-3, 0, ...read);
  const row = reportAs("race", events, invariants).routes?.find(({ operations }) => operations.includes("refund"));
  expect(row).toMatchObject({ result: "skip", reason: "not tested: no trial sent it" });
});

test("a run that is cut has no tick", () => {
  const report = reportAs("retry-after-answer", sketchWith().events().slice(0, -1));
  expect([report.verdict, ...testedIn(report)]).toEqual(["inconclusive", "retry undecided", "retry undecided"]);
});

test("an inconclusive scenario leaves the other routes and columns decided", () => {
  const [, ...open] = JSON.parse(
    JSON.stringify(new HistorySketch().attempt({ operation: "late", key: "late" }, 100, null).events().slice(0, -2))
      .replaceAll(`"${SCENARIO}"`, '"holder-killed"')
      .replaceAll('"a1"', '"b1"'),
  ) as Event[];
  const report = reportAs("retry-after-answer", open.reduce((sketch, one) => sketch.event(one), sketchWith()).events());
  expect([report.verdict, ...testedIn(report)]).toEqual(["inconclusive", "retry pass, crash undecided", "retry pass"]);
  expect(report.routes?.map(({ result }) => result)).toEqual(["inconclusive", "pass"]);
});

test("a route keeps the ticks of each part", () => {
  const report = joinedReport(
    [
      { name: "operations", folder: "", report: reportAs("retry-after-answer") },
      { name: "related", folder: "related", report: reportAs("distinct-keys-at-once") },
    ],
    "",
  );
  expect(testedIn(report)[0]).toBe("retry pass, races pass");
});

test.each([
  ["file", "→ operations.<name>.outcome"],
  ["direct", "→ --outcome"],
])("a skip names the fix for a %s target", (kind, fix) => {
  const given = reportAs("other-payload-after-completion");
  const scenarios = given.scenarios.map((one) => ({ ...one, verdict: "skip", skipKind: "no-outcome" }));
  expect(lackIn("payload", { ...given, scenarios, recipe: { source: { kind } } } as Report, null).reason).toContain(
    fix,
  );
});

test.each([
  ["87ffe7fe/once", "retry pass, at-once pass, errors pass, crash pass"],
  ["87ffe7fe/broken-race", "races fail"],
  ["2ce031bd/fuzz", "retry fail"],
  ["2ce031bd/tables-warning", ""],
])("the trials of %s find their columns", async (folder, cells) => {
  const { report } = await storedRun(await unpacked(join(FIXTURES, folder), "history.ndjson"));
  expect(testedIn(report)).toEqual([cells]);
});

test.for([
  ["duplicates-at-once", { kind: "not-refused" }, "at-once pass"],
  ["duplicates-at-once", { kind: "foreign-response", harm: "wrong-answer" }, ""],
  ["each-field-changed", { kind: "not-refused" }, ""],
] as const)("in %s, a broken recommendation %j leaves the ticks %j", ([scenario, proof, ticks]) => {
  const check: typeof atMostOneEffect.check = ({ groups: [group] }) =>
    verdictOf(1, [violation(group?.attempts ?? [], { ...proof, message: "", expected: "", actual: "" })], "");
  const sketch = sketchWith().contract({ levels: { [atMostOneEffect.id]: "should" } });

  const report = reportAs(scenario, sketch.events(), [{ ...atMostOneEffect, check }]);

  expect([report.verdict, testedIn(report)[0]]).toEqual(["pass", ticks]);
});
