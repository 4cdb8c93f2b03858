import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { RunHistory } from "../../../model/run/history.ts";
import type { CallSite, OutboundCall } from "../../../model/run/outbound.ts";
import { acknowledgedEffectExists } from "../invariants/acknowledged-effect-exists.ts";
import { oneDownstreamOperation } from "../invariants/one-downstream-operation.ts";
import { judge } from "../judge.ts";
import { callQuestions } from "../ledger/call-questions.ts";
import { Planter } from "./planter.ts";

const MARKERS = ["a", "b", "c"];
const USUAL = { dependency: "api", route: "POST /x", count: 1, isAwaited: true, isNamed: true };
const MAIL: CallSite = { ...USUAL, noun: "mail" };
const MONEY: CallSite = { ...USUAL, noun: "transfer", total: { sum: 10, currency: "usd", caller: "alice" } };
const { total: _, ...UNSETTLED } = MONEY;
const LATE = { isAwaited: false, due: 1 };

function sent(): HistorySketch {
  const sketch = new HistorySketch();
  for (const [index, one] of MARKERS.entries())
    sketch.attempt({ operation: one, reference: one, key: one }, index * 100, index * 100 + 20, answer(201));
  return sketch.books(MARKERS.map((one) => effect(one)));
}

function callsAt({ dependency, route, noun, isNamed }: CallSite): OutboundCall[] {
  return MARKERS.map((reference, index) => ({
    dependency,
    route,
    noun,
    at: index * 100_000 + 10_000,
    key: null,
    result: "executed",
    ...(noun !== "mail" && { amount: "10 usd" }),
    ...(isNamed && { tie: { reference, endpoint: "create", by: "name" } }),
  }));
}

function recorded(sites: CallSite[], calls = sites.flatMap(callsAt), sketch = sent(), mayAsk = false): RunHistory {
  const uncertain = calls.some(({ tie }) => tie === undefined) ? MARKERS : [];
  const known = { markers: { create: MARKERS.length }, called: ["api"], refusedHosts: [], late: { isSettled: true } };
  const outbound = { calls, footprints: { create: sites }, uncertain, ...known };
  const dependencies = { api: { honoursKeys: false, atMostOnce: false } };
  const events = sketch
    .events()
    .map(
      (one): Event =>
        one.type === "run"
          ? { ...one, run: { ...one.run, dependencies, ...(mayAsk && { undecided: "inconclusive" }) } }
          : one,
    );
  return historyOf([...events, { type: "calls", at: 0, stage: "calm", outbound }]);
}

/** Returns how the judge reacts to a planted duplicate call, missing call, and wrong amount. */
function outcomesIn(run: RunHistory, route = "POST /x at api") {
  const judgement = judge(run, [acknowledgedEffectExists, oneDownstreamOperation]);
  expect(judgement.invariants.flatMap(({ violations }) => violations)).toEqual([]);
  expect(callQuestions(run)).toEqual([]);
  const planter = new Planter(run, judgement);
  const place = planter.places.find(({ name }) => name === route);
  if (place === undefined) throw new Error(`found no place ${route}`);
  return (["second", "missing", "wrong-amount"] as const).map((defect) => {
    const outcome = planter.outcomeOf(place, defect, place.victims.slice(1, 2));
    return outcome === "passes" && place.excuses[defect] ? "excused" : outcome;
  });
}

test.each<[string, CallSite, (string | null)[]]>([
  ["money", MONEY, ["fails", "fails", "fails"]],
  ["money whose samples disagreed on the amount", UNSETTLED, ["fails", "fails", "asks"]],
  ["money with varying amounts", { ...UNSETTLED, hasVaryingAmounts: true }, ["fails", "fails", "excused"]],
  ["optional money", { ...UNSETTLED, isRequired: false }, ["fails", "excused", "excused"]],
  ["money after the response", { ...MONEY, ...LATE }, ["fails", "fails", "fails"]],
  ["new terms of a subscription", { ...MONEY, noun: "subscription change" }, ["excused", "fails", "fails"]],
  ["a mail", MAIL, ["fails", "asks", null]],
  ["a required mail", { ...MAIL, isRequired: true }, ["fails", "fails", null]],
  ["a mail without a name", { ...MAIL, isNamed: false }, ["asks", "asks", null]],
  ["a mail without a name after the response", { ...MAIL, ...LATE, isNamed: false }, ["asks", "fails", null]],
])("no defect passes silently at a route for %s", (_, site, outcomes) => {
  expect(outcomesIn(recorded([site]))).toEqual(outcomes);
});

test("a mail without a name does not hide the loss of a transfer", () => {
  expect(outcomesIn(recorded([MONEY, { ...MAIL, route: "POST /mail", isNamed: false }]))[1]).toBe("fails");
});

test("a charge at the processor is a place", () => {
  const sketch = new HistorySketch().attempt({ endpoint: "charge" }, 0, 20, answer(201)).books([effect("op")]);
  const run = historyOf(sketch.account([{ result: "charged" }]).events());
  const planter = new Planter(run, judge(run, [acknowledgedEffectExists, oneDownstreamOperation]));
  const places = planter.places.filter(({ name }) => name.startsWith("POST /charges"));
  const outcomes = places.flatMap((place) =>
    (["second", "missing"] as const).map((defect) => planter.outcomeOf(place, defect, place.victims)),
  );
  expect(outcomes).toEqual(["fails", "fails"]);
});

test("a call that no sample made is a question if only some operations make it", () => {
  const questionsOf = (calls: OutboundCall[]) => callQuestions(recorded([], calls));
  expect(questionsOf(callsAt(MONEY))).toEqual([]);
  expect(questionsOf(callsAt(MONEY).slice(1))).toMatchObject([
    {
      harms: ["lost"],
      choices: [{ line: expect.stringContaining("required") }, { line: expect.stringContaining("optional") }],
    },
  ]);
});

test("a mail that is missing because of its own fault raises no question", () => {
  const calls = callsAt(MAIL).map(
    (call, index): OutboundCall => (index > 0 ? call : { ...call, result: "failed", cut: "before" }),
  );
  const sketch = sent().fault("processor", { replica: 0, operation: "a" }, 0, 20);
  expect(callQuestions(recorded([MAIL], calls, sketch))).toEqual([]);
});

test("a repeat under a key that the file does not declare is a question, unless its key differs", () => {
  const resultWith = (second: string) => {
    const [first, ...others] = callsAt(MAIL);
    const calls = [first, { ...first, at: 15_000, undeclaredKey: second }, ...others];
    const run = recorded(
      [MAIL],
      calls.map((call) => ({ undeclaredKey: "one", ...call })) as OutboundCall[],
      sent(),
      true,
    );
    const { invariants } = judge(run, [oneDownstreamOperation]);
    return [invariants[0]?.result, ...callQuestions(run).map(({ choices }) => choices[0]?.when)];
  };
  expect(resultWith("one")).toEqual(["pass", "if api honours that key"]);
  expect(resultWith("other")).toEqual(["fail"]);
});
