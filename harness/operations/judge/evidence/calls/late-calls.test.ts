import { expect, test } from "vitest";
import { answer, effect, HistorySketch, SCENARIO } from "../../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { Event } from "../../../../model/run/event.ts";
import type { CallSite, OutboundCall } from "../../../../model/run/outbound.ts";
import { LOAD_SCENARIO } from "../../../../model/run/scenario.ts";
import { watchedCalls } from "../../../report/remarks/call-warnings.ts";
import { acknowledgedEffectExists } from "../../invariants/acknowledged-effect-exists.ts";
import { oneDownstreamOperation } from "../../invariants/one-downstream-operation.ts";
import { judge } from "../../judge.ts";
import { awaitedWorkIn } from "../../late-work-notes.ts";
import { callFindings } from "../../ledger/call-findings.ts";
import { callQuestions } from "../../ledger/call-questions.ts";
import { openRepeatsIn, workQuestions, workReasons } from "../../work-questions.ts";
import { doubtAbout } from "../effects/work-doubt.ts";
import { hasFailedRead } from "./failed-read.ts";
import { missingLateCalls } from "./missing-late-calls.ts";

const MAIL = { dependency: "mail", route: "DATA", noun: "mail" };
const SITE: CallSite = { ...MAIL, count: 2, due: 2, payloads: { a: 1, b: 1 }, isAwaited: false, isNamed: true };
const LEASE = { comesBackMs: 1_000 };

interface Reading {
  readonly isSettled?: boolean;
  readonly comesBackMs?: number;
  readonly isLoad?: boolean;
  readonly undecided?: "inconclusive";
  readonly isRepeatOpen?: true;
  readonly atMostOnce?: true;
}

const tieTo = (reference: string) => ({ tie: { reference, endpoint: "create", by: "name" } }) as const;
const untied = (ms: number): OutboundCall => ({ ...MAIL, at: ms * 1000, key: null, result: "executed" });
function mail(ms: number, likeness: string, changes: Partial<OutboundCall> = {}): OutboundCall {
  return { ...untied(ms), likeness, ...tieTo("op"), ...changes };
}
const refused = (ms: number, likeness: string) => mail(ms, likeness, { result: "failed", cut: "before" });
const sent = () => new HistorySketch().attempt({}, 0, 20, answer(201)).books([effect("op"), effect("next")]);
const withNext = () => sent().attempt({ operation: "next", reference: "next", key: "next" }, 100, 120, answer(201));
const failedCall = () => sent().fault("processor", { replica: 0, operation: "op" }, 0, 900);
const killed = (sketch = sent(), ms = 40) => sketch.fault("kill-replica", { replica: 0 }, ms, ms + 20);

function judged(sketch: HistorySketch, calls: OutboundCall[], site: object = {}, reading: Reading = {}) {
  const { isSettled = true, isLoad, isRepeatOpen, atMostOnce = false, ...lease } = reading;
  const late = { isSettled };
  const footprints = { create: [{ ...SITE, ...site }] };
  const outbound = { calls, footprints, late, uncertain: [], called: ["mail"], refusedHosts: [] };
  const dependencies = { mail: { honoursKeys: false, atMostOnce, ...(isRepeatOpen && { isRepeatOpen }) } };
  const events = sketch
    .events()
    .map(
      (one): Event =>
        isLoad ? JSON.parse(JSON.stringify(one).replaceAll(`"${SCENARIO}"`, `"${LOAD_SCENARIO}"`)) : one,
    )
    .map((one): Event => (one.type === "run" ? { ...one, run: { ...one.run, dependencies, ...lease } } : one));
  const run = historyOf([...events, { type: "calls", at: 0, stage: "calm", outbound }]);
  const [history] = run.scenarios;
  if (history === undefined) throw new Error("a sketch has one scenario");
  const work = [{ history, awaitedWork: awaitedWorkIn(history), openRepeats: openRepeatsIn(history) }];
  return {
    run,
    work,
    answers: workQuestions(run, work).map(({ choices }) => choices.map(({ line }) => line)),
    reasons: workReasons(run, work),
    repeats: callFindings(history).findings.map(({ kind }) => kind),
    missing: missingLateCalls(history).map(({ reference, absence }) => `${reference} ${absence}`),
    result: acknowledgedEffectExists.check(history).result,
    warnings: watchedCalls(run).warnings,
  };
}

test.each<[string, OutboundCall[], string]>([
  ["the first mail again, after the second had failed", [mail(30, "a"), refused(40, "b"), mail(500, "a")], "twice"],
  ["both again, after the second was cut", [mail(30, "a"), mail(40, "b", { cut: "after" }), mail(500, "a")], "twice"],
  ["only the mail that was cut", [mail(30, "a"), mail(40, "b", { cut: "after" })], "after-fault"],
  ["a notice of the failure", [mail(30, "a"), refused(40, "b"), mail(50, "notice")], "after-fault"],
])("a job that sends %s", (_, calls, kind) => {
  expect(judged(failedCall(), [...calls, mail(510, "b")]).repeats).toEqual([kind]);
});

test("a kill may repeat all calls that the job had not recorded", () => {
  const calls = [mail(30, "a"), mail(35, "b"), mail(500, "a"), mail(510, "b")];
  expect([judged(killed(), calls).repeats, judged(sent(), calls).repeats]).toEqual([["after-fault"], ["twice"]]);
});

test.each<[string, () => HistorySketch, object, Reading, string]>([
  ["no fault", sent, {}, {}, "lost"],
  ["a backlog", sent, {}, { isSettled: false }, "unsettled"],
  ["samples that disagreed", sent, { due: undefined }, {}, "maybe-optional"],
  ["a kill", killed, {}, {}, "may-come-back"],
  ["a kill, with `required`", killed, { isRequired: true }, {}, "may-come-back"],
  ["a kill and its lease", killed, {}, LEASE, "lost"],
  ["a failed call and its lease", failedCall, {}, LEASE, "best-effort"],
  ["a failed charge and its lease", failedCall, { noun: "charge" }, LEASE, "maybe-optional"],
  ["a failed call that is required", failedCall, { isRequired: true }, LEASE, "lost"],
])("a call that is missing after %s", (_, sketch, site, reading, absence) => {
  const { missing, result, warnings, answers } = judged(sketch(), [], site, reading);
  expect([missing, result]).toEqual([[`op ${absence}`], absence === "lost" ? "fail" : "pass"]);
  const isOpen = absence !== "lost" && absence !== "best-effort";
  const isAsked = absence === "may-come-back";
  expect(answers).toHaveLength(Number(isAsked));
  expect(warnings.map(({ harms }) => harms)).toEqual(
    absence === "lost" || isAsked ? [] : [isOpen ? ["lost"] : undefined],
  );
});

const STRICT = { undecided: "inconclusive" } as const;

test("a run does not pass while nothing says when the job of a killed process comes back", () => {
  expect(judged(killed(), [], {}, STRICT)).toMatchObject({
    answers: [["work: { comesBackMs: 30000 }", "work: { comesBackMs: 0 }"]],
    reasons: [expect.stringContaining("whether missing work comes back")],
  });
  expect(judged(killed(), [], {}, { ...STRICT, comesBackMs: 0 })).toMatchObject({ result: "fail", reasons: [] });
  expect(judged(killed(), []).reasons).toEqual([]);
});

test.each([{}, LEASE])("a job that the run itself evicted raises no question and no failure, with %j", (lease) => {
  const evicted = sent().fault("store-evicts", {}, 40, 60);
  expect(judged(evicted, [], {}, { ...STRICT, ...lease })).toMatchObject({
    missing: ["op store-lost"],
    result: "pass",
    warnings: [],
    answers: [],
  });
});

test("a job that repeats a call without a key after a kill raises a question, until the file has `atMostOnce`", () => {
  const calls = [mail(30, "a"), mail(35, "b"), mail(500, "a"), mail(510, "b")];
  expect(judged(killed(), calls, {}, { ...STRICT, isRepeatOpen: true })).toMatchObject({
    answers: [[expect.stringContaining("atMostOnce: true"), expect.stringContaining("atMostOnce: false")]],
    reasons: [expect.stringContaining("a job may repeat")],
    warnings: [],
  });
  expect(judged(killed(), calls, {}, STRICT)).toMatchObject({ answers: [], warnings: [expect.anything()] });
});

test("no question asks whether a call may repeat if the run fails for a repeat of it", () => {
  const calls = [mail(30, "a"), mail(35, "b"), mail(500, "a"), mail(510, "b")];
  const reading = { ...STRICT, isRepeatOpen: true } as const;
  const { run, work } = judged(killed(), calls, {}, reading);
  const { scenarios } = judge(judged(sent(), calls, {}, reading).run, [oneDownstreamOperation]);
  expect([workQuestions(run, work).length, workQuestions(run, [...work, ...scenarios]).length]).toEqual([1, 0]);
});

test("a job that may have met the fault of another operation is left to a repeat", () => {
  const workerKilled = (sketch: HistorySketch, operation: string, ms: number) =>
    sketch.fault("kill-worker", { operation }, ms, ms + 20);
  const calls = [mail(900, "a", tieTo("next")), mail(910, "b", tieTo("next"))];
  const once = () => workerKilled(withNext(), "op", 40);
  expect(judged(once(), calls, {}, LEASE).missing).toEqual(["op lost"]);
  expect(judged(workerKilled(once(), "next", 140), calls, {}, LEASE).missing).toEqual(["op met-again"]);
});

test("in a load, a job is lost only if it was due back from one kill before the next fault", () => {
  const once = () => sent().fault("kill-worker", {}, 40, 60);
  const missingAfter = (sketch: HistorySketch, reading: Reading = LEASE) =>
    judged(sketch, [], {}, { ...reading, isLoad: true }).missing;
  expect([missingAfter(once()), missingAfter(killed(once(), 1_100))]).toEqual([["op lost"], ["op lost"]]);
  for (const missing of [missingAfter(killed(once(), 900)), missingAfter(once(), {}), missingAfter(killed())])
    expect(missing).toEqual(["op may-come-back"]);
});

test("a slow commit excuses no missing job, unless the job may wait behind that of a killed worker", () => {
  const slow = (sketch: HistorySketch) => sketch.fault("slow-commit", { operation: "op" }, 5, 15);
  const calls = [mail(130, "a", tieTo("next")), mail(140, "b", tieTo("next"))];
  expect(judged(slow(sent()), []).missing).toEqual(["op lost"]);
  expect(judged(slow(killed(sent(), -100)), []).missing).toEqual(["op may-come-back"]);
  expect(judged(slow(killed(withNext(), -100)), calls).missing).toEqual(["op lost"]);
});

test("a job owes two charges only if those of the samples differed", () => {
  const charge = (ms: number) => mail(ms, "a", { noun: "charge" });
  const [different, identical] = [{ noun: "charge" }, { noun: "charge", repeats: 1 }];
  const [once, twice] = [[charge(30)], [charge(30), charge(40)]];
  expect(judged(sent(), once, identical)).toMatchObject({ repeats: [], missing: [] });
  expect(judged(sent(), twice, identical)).toMatchObject({ repeats: ["twice"], missing: [] });
  expect(judged(sent(), [], identical).missing).toEqual(["op lost"]);
  expect(judged(sent(), once, different).missing).toEqual(["op lost"]);
  expect(judged(sent(), twice, different)).toMatchObject({ repeats: [], missing: [] });
});

test("an optional call may be missing", () => {
  expect(judged(sent(), [], { isRequired: false })).toMatchObject({ missing: [], warnings: [] });
});

test.each([
  [[30, 130], []],
  [[130, 140], []],
  [[130], ["op lost"]],
  [[30, 40], ["next lost"]],
])("of two operations, with calls without a name at %j ms, these lack one: %j", (times, missing) => {
  expect(judged(withNext(), times.map(untied), { isNamed: false, count: 1, due: 1 }).missing).toEqual(missing);
});

test("the mails that the samples sent twice are a question, and no other operation owes them", () => {
  const site = { count: 4, due: 4, repeats: 2 };
  const { missing, warnings } = judged(sent(), [mail(30, "a"), mail(40, "b")], site, { isRepeatOpen: true });
  expect(missing).not.toContain("op lost");
  expect(warnings.find(({ message }) => message.includes("repeats an identical call"))?.choices).toMatchObject([
    { line: "dependencies: { mail: { atMostOnce: true } }" },
    { line: "dependencies: { mail: { atMostOnce: false } }" },
  ]);
});

test.each<[string, string, Reading, string, number]>([
  ["the same key is a question", "a", STRICT, "pass", 1],
  ["the same key is inconclusive where no question stops a pass", "a", {}, "inconclusive", 0],
  ["the same key is inconclusive in a load", "a", { ...STRICT, isLoad: true }, "inconclusive", 0],
  ["a new key fails", "new", STRICT, "fail", 0],
])("with `atMostOnce`, a repeat with %s", (_, key, reading, result, questions) => {
  const calls = [
    mail(30, "a", { undeclaredKey: "a", cut: "after" }),
    mail(40, "b", { undeclaredKey: "b" }),
    mail(500, "a", { undeclaredKey: key }),
  ];
  const { run } = judged(failedCall(), calls, {}, { ...reading, atMostOnce: true });
  expect(run.scenarios.map((one) => oneDownstreamOperation.check(one).result)).toEqual([result]);
  expect(callQuestions(run)).toHaveLength(questions);
});

test("a fault that hit a read has fired, and one outside of this scenario's faults has not", () => {
  const hits = (call: OutboundCall) => judged(failedCall(), [call]).run.scenarios.map(hasFailedRead);
  const read = { noun: "read", result: "read", cut: "before" } as const;
  expect([hits(mail(30, "a", read)), hits(mail(2_000, "a", read)), hits(refused(30, "a"))].flat()).toEqual([
    true,
    false,
    false,
  ]);
});

test("a loss of Redis data in another scenario does not excuse the job of a failed call", () => {
  const [loss] = judged(sent().fault("store-evicts", {}, 950, 960), []).run.scenarios;
  const doubtAfter = (sketch: HistorySketch, reading: Reading) =>
    judged(sketch, [], {}, reading).run.scenarios.map((one) =>
      doubtAbout(Object.create(one, { otherFaults: { value: loss?.faults } }), {
        attempts: one.attempts,
        isOvertaken: true,
      }),
    );
  expect(doubtAfter(failedCall(), LEASE)).toEqual(["met-again"]);
  expect(doubtAfter(failedCall(), {})).toEqual(["no-limit"]);
  expect(doubtAfter(sent(), LEASE)).toEqual(["store-lost"]);
});

test.each([
  ["redis:bull:mails:*", "has its defaults", 90_000],
  ["pgboss.job", "only if you have shortened", 30_000],
  ["jobs", "30 s is an example", 30_000],
])("the question about a job in %s offers a time that fits its queue", (table, when, ms) => {
  const { run, work } = judged(killed(), []);
  const [question] = workQuestions(Object.assign({}, run, { watchedTables: { tables: [table] } }), work);
  expect(question?.choices[0]).toEqual({ when: expect.stringContaining(when), line: `work: { comesBackMs: ${ms} }` });
});
