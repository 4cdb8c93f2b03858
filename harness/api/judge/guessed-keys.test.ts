import { expect, test } from "vitest";
import { callAt } from "../../dev/testing/call-history.ts";
import { answer, HistorySketch } from "../../dev/testing/history-builder.ts";
import { judgementOfRoutes, type RouteSketch } from "../../dev/testing/route-sketch.ts";
import { historyOf } from "../../history/history-builder.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Event } from "../../model/run/event.ts";
import type { OutboundCall } from "../../model/run/outbound.ts";
import { numberedQuestions } from "../../report/numbered.ts";
import { oldFindings } from "../against/old-findings.ts";
import { reportOf } from "../reports/run-report.ts";
import { judgeRun } from "./judge-run.ts";

const [CHARGE, REFUND] = ["POST /charges at bank", "POST /refunds at bank"];
const BASE = { ref: "main", base: "abc", gaps: [], notes: [] };

function askedIn(judgement: Judgement) {
  return numberedQuestions(reportOf(judgement)).map(({ question, answers }) => [
    question.name,
    ...answers.map(({ word }) => word),
  ]);
}

function dropping(route: string, ...droppedCalls: string[]): RouteSketch {
  return { route, end: { droppedCalls } };
}

test("journeys ask once for each provider whose mock dropped a call on a guess", () => {
  const judgement = judgementOfRoutes([
    dropping("POST /pay", CHARGE),
    dropping("POST /refund", REFUND, "POST /mails at mail"),
  ]);
  expect(judgement.result).toBe("inconclusive");
  expect(askedIn(judgement)).toEqual([
    ["the keys of bank", "keyConfirmed", "ignoresKeys"],
    ["the keys of mail", "keyConfirmed", "ignoresKeys"],
  ]);
});

test("a call that a paused owner of a lease repeats raises no question, because no service can avoid it", () => {
  const judgement = judgementOfRoutes([
    { route: "POST /pay", end: { droppedCalls: [CHARGE], callsAfterPause: [CHARGE] } },
  ]);
  expect([judgement.result, askedIn(judgement)]).toEqual(["pass", []]);
});

test.each([
  ["is old if the base asks it too", [CHARGE], "pass"],
  ["is new if the base dropped no call", [], "inconclusive"],
])("the question %s", (_, ofBase, result) => {
  const judged = (judgement: Judgement) => ({ judgement, report: reportOf(judgement) });
  const routes = [dropping("POST /pay", CHARGE)];
  const base = judged(judgementOfRoutes([dropping("POST /pay", ...ofBase)]));
  const against = { ...BASE, ...oldFindings(judged(judgementOfRoutes(routes)), base) };
  expect(judgementOfRoutes(routes, [], false, [{ type: "compared", at: 0, against }]).result).toBe(result);
});

function operationsWith(repeat: Partial<OutboundCall>): Judgement {
  const sketch = new HistorySketch().attempt({}, 0, 10, answer(201));
  const calls = [callAt(5), ...[6, 7].map((ms) => callAt(ms, { result: "replayed", ...repeat }))];
  const outbound = { calls, footprints: {}, uncertain: [], called: ["pay"], refusedHosts: [] };
  const dependencies = { pay: { honoursKeys: true, atMostOnce: false, isRepeatOpen: true } } as const;
  const events = sketch
    .events()
    .map((one): Event => (one.type === "run" ? { ...one, run: { ...one.run, dependencies } } : one));
  return judgeRun(historyOf([...events, { type: "calls", at: 0, stage: "calm", outbound }]));
}

test("operations ask once too, even if other questions only warn", () => {
  const [guessed, confirmed] = [operationsWith({ isDroppedOnGuess: true }), operationsWith({})];
  expect(guessed.reasons).toEqual([...confirmed.reasons, expect.stringContaining("a guess about the keys of pay")]);
  expect([askedIn(guessed), askedIn(confirmed)]).toEqual([[["the keys of pay", "keyConfirmed", "ignoresKeys"]], []]);
});
