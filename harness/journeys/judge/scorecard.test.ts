import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { reportOfGroup } from "../../dev/testing/route-sketch.ts";
import { FAULT, group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { type CellGap, SITUATION_IDS } from "../../model/run/scorecard.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { missedGap } from "../../model/run/trial-situation.ts";
import { runSummaryOf } from "../../report/reporters/run-summary.ts";
import { CandidateLog } from "../play/candidate-log.ts";
import { choicesAt } from "./counted-trials.ts";

const evidence = { holdsKey: [], keyRecords: [], polled: [], transient: [], caches: [], numbers: {} };
const WAYS = {
  retry: ["A201 A201", { kind: "repeat" }],
  "at-once": ["A201 A409", {}],
  errors: ["A500 A201", FAULT],
  crash: ["A500 A201", { ...FAULT, fault: { ...FAULT.fault, id: "kill" } }],
} as const;
type Played = keyof typeof WAYS;
const PLAYED = Object.keys(WAYS) as Played[];
const OTHERS = SITUATION_IDS.filter((one) => !(one in WAYS)).map(
  (situation): CellGap => ({ situation, kind: "impossible", reason: "no key" }),
);

function trial(situation: Played, changes: readonly StateChange[], end: Partial<RouteTrial["end"]> = {}) {
  const [told, more] = WAYS[situation];
  const reference = `${situation}${end.isSecondPlay ? "-again" : ""}`;
  return played(told, changes, { ...more, reference, words: situation }, { situation, ...end });
}

function route(once: readonly StateChange[], trials: RouteTrial[], facts: Partial<RouteFacts> = {}) {
  return group({ A201: once, "A201 A201": once }, { ...KEYED, evidence, gaps: OTHERS, ...facts }, trials);
}

function judged(one: RouteGroup) {
  const { verdict, routes = [] } = reportOfGroup(one);
  const cells = routes[0]?.cells ?? [];
  return {
    verdict,
    routes,
    cells,
    ticks: cells.flatMap(({ state, situation }) => (state === "pass" ? situation : [])),
  };
}

describe("whatever the names and values are", () => {
  const named = (...hints: string[]) => fc.oneof(fc.constantFrom(...hints), fc.stringMatching(/^[a-z]{3,9}$/));
  const word = named("skipped", "failed", "duplicate", "cancelled", "expired", "ignored", "void", "paid");
  const pricedRow = fc
    .tuple(
      named("orders", "audit_log", "sessions", "idempotency_keys", "cache", "events", "attempts", "outbox"),
      named("amount", "attempts", "version", "user_id", "position", "code"),
      fc.oneof(fc.integer({ min: 600, max: 9_000_000 }).map(String), fc.constantFrom("19.99", "-30", "0.5", "40")),
      named("status", "state", "receipt", "note", "result"),
      word,
    )
    .map(([table, column, amount, label, text]) => row(table, { [label]: text, [column]: amount }));
  const history = fc.record({
    once: fc.uniqueArray(pricedRow, { minLength: 1, maxLength: 3, selector: ({ place }) => place }),
    other: pricedRow,
    text: word,
    at: fc.constantFrom(...PLAYED),
    harm: fc.constantFrom("second", "foreign", "drop", "unreached", "forgotten"),
    isSecondPlay: fc.boolean(),
    snapshot: fc.constantFrom("none", "older", "lists all"),
  });

  /**
   * The test oracle: a scorecard column passes if it has trials, none was missed,
   * and each left exactly the baseline's rows.
   */
  function earned({ trials, facts }: RouteGroup, once: readonly StateChange[]) {
    return PLAYED.filter((situation) => {
      const own = trials.filter(({ end }) => end.situation === situation);
      const isMissed = facts.gaps?.some((gap) => gap.situation === situation);
      return (
        own.length > 0 && !isMissed && own.every(({ end }) => JSON.stringify(end.changes) === JSON.stringify(once))
      );
    });
  }

  test("a priced row more, a promised row less, or a missing trial takes the pass and the tick of its cell", () => {
    const property = fc.property(history, ({ once, other, text, at, harm, isSecondPlay, snapshot }) => {
      const [first = other] = once;
      const added =
        harm === "second" ? row(first.place, { ...first.cells, [Object.keys(first.cells)[0] ?? ""]: text }) : other;
      // Skip rows with a status column after a fault, because a `failed` payment may rightly record the attempt.
      const hasStatus = ["status", "state", "result"].some((column) => column in added.cells);
      fc.pre(!(hasStatus && "fault" in WAYS[at][1] && ["second", "foreign"].includes(harm)));
      const logs = snapshot === "lists all" && { logs: [...once, other].map(({ place }) => place) };
      const facts = snapshot === "none" ? {} : { snapshot: { name: "smoke.routes.yaml", ...logs } };
      const right = PLAYED.map((one) => trial(one, once));
      const rest = right.filter(({ end }) => end.situation !== at);
      const wrong = trial(at, harm === "drop" ? once.slice(1) : [...once, added], isSecondPlay ? { isSecondPlay } : {});
      const broken =
        harm === "unreached"
          ? route(once, right, { ...facts, gaps: [...OTHERS, missedGap(at, "a trial")] })
          : route(once, harm === "forgotten" ? rest : [...rest, wrong], facts);
      expect(judged(route(once, right, facts))).toMatchObject({ verdict: "pass", ticks: PLAYED });
      expect(judged(broken)).toMatchObject({
        verdict: expect.stringMatching(/fail|inconclusive/),
        ticks: earned(broken, once),
      });
    });
    fc.assert(property, { numRuns: 400 });
  });
});

const order = () => row("orders", { total: "30" });
const right = () => PLAYED.map((one) => trial(one, [order()]));

test.each([
  ["impossible", "pass", "impossible", "pass"],
  ["implied", "pass", "limit", "pass"],
  ["listed", "limit", "limit", "pass"],
  ["limit", "limit", "limit", "pass"],
  ["undecided", "undecided", "undecided", "inconclusive"],
] as const)(
  "a gap that is %s gives %s beside a right trial, %s alone, and the verdict %s",
  (kind, beside, alone, verdict) => {
    const gaps = [...OTHERS, { situation: "crash", kind, reason: "why", candidate: "a kill" } as const];
    const actual = [right(), right().slice(0, -1)].map((trials) => judged(route([order()], trials, { gaps })));
    expect(actual.map(({ cells }) => cells.find(({ situation }) => situation === "crash")?.state)).toEqual([
      beside,
      alone,
    ]);
    expect(actual.map((one) => one.verdict)).toEqual([verdict, verdict]);
  },
);

test("a surplus that was seen once stays undecided, unless an experiment has explained it", () => {
  const again = trial("errors", [order()], { isSecondPlay: true });
  const others = right().filter(({ end }) => end.situation !== "errors");
  const verdictOf = (first: RouteTrial) => judged(route([order()], [...others, again, first])).verdict;
  expect(verdictOf(trial("errors", [order(), order()]))).toBe("inconclusive");
  expect(verdictOf(trial("errors", [order(), order()], { isExplained: true }))).toBe("pass");
  expect(verdictOf(trial("errors", []))).toBe("pass");
});

test("an unreached trial of an older history takes the tick of its cell", () => {
  const older = group({ A201: [order()] }, { ...KEYED, missedTrials: ["A with a kill before the commit"] }, right());
  expect(judged(older)).toMatchObject({ verdict: "inconclusive", ticks: ["retry", "at-once", "errors"] });
});

test("a route that no longer plays keeps the run from passing, and leaves the others decided", () => {
  const { verdict, routes } = judged(route([order()], right(), { lostRoutes: [{ route: "B", reason: "not sent" }] }));
  expect([verdict, ...routes.map(({ result }) => result)]).toEqual(["inconclusive", "pass", "inconclusive"]);
});

test("a key that has run again only in the clean play of its repeat does not pass", () => {
  const facts = { ...KEYED, gaps: OTHERS, repeat: { effect: "runs-again", status: 201 } } as const;
  expect(judged(group({ A201: [order()], "A201 A201": [order(), order()] }, facts, right())).verdict).toBe(
    "inconclusive",
  );
});

test("an empty column prevents a pass only if the run had that column", () => {
  const verdictWith = (situations: typeof SITUATION_IDS | readonly Played[]) =>
    judged(route([order()], right(), { gaps: [], situations })).verdict;
  expect([verdictWith(SITUATION_IDS), verdictWith(PLAYED)]).toEqual(["inconclusive", "pass"]);
});

test("a listed candidate is closed by its own trial or by a rule, and the rest of a cut list stays open", () => {
  const gaps = [...OTHERS];
  const log = new CandidateLog(gaps, String);
  const kept = log.cut([..."abcd"], { situation: "crash", most: 3, what: "kills", idOf: String });
  for (const id of kept) log.list({ situation: "crash", id });
  log.settle({ situation: "crash", id: "b" }, { id: "rule", state: "implied", because: "why" });
  const trials = [trial("crash", [order()], { candidate: "a" }), trial("errors", [order()], { candidate: "c" })];
  const cell = judged(route([order()], trials, { gaps })).cells.find(({ situation }) => situation === "crash");
  expect([kept.length, cell?.state, cell?.reason]).toEqual([3, "limit", "this run tries at most 3 kills"]);
  expect(cell?.candidates?.map(({ id, state }) => `${id} ${state}`).sort()).toEqual([
    "a passed",
    "b implied",
    "c open",
    "d open",
  ]);
});

test("an obstacle takes each tick", () => {
  const { verdict, ticks } = judged({ ...route([order()], right()), obstacles: ["a store was not restored"] });
  expect([verdict, ticks]).toEqual(["inconclusive", []]);
});

test("the log notes a candidate once, and again after an interrupted phase has taken it back", () => {
  const gaps = OTHERS.slice(0, 0);
  const log = new CandidateLog(gaps, String);
  for (const id of "aba") log.list({ situation: "crash", id });
  gaps.splice(1, 1, { situation: "crash", kind: "listed", candidate: "c", reason: "of a helper" });
  for (const id of "abc") log.list({ situation: "crash", id });
  expect(gaps.map(({ candidate }) => candidate)).toEqual([..."acb"]);
});

test("a row tells the obstacles of an outdated snapshot from the others of the same cell", () => {
  const open = { situation: "retry", kind: "undecided" } as const;
  const gaps = [...OTHERS, { ...open, reason: "renamed", isOfSnapshot: true } as const, { ...open, reason: "slow" }];
  const lostRoutes = [
    { route: "B", reason: "not sent", isOfSnapshot: true } as const,
    { route: "C", reason: "wrote nothing" },
  ];
  const own = {
    ...route([order()], right(), { gaps, lostRoutes, missingSnapshot: "no file" }),
    obstacles: ["no file"],
  };
  expect(judged(own).routes.map(({ obstacles, ofSnapshot }) => [obstacles, ofSnapshot])).toEqual([
    [
      ["no file", "A: slow", "A: renamed"],
      ["no file", "A: renamed"],
    ],
    [["B: not sent"], ["B: not sent"]],
    [["C: wrote nothing"], undefined],
  ]);
});

test.for([
  ["refused", { effect: "changes-nothing", status: 200 }, "was refused, and now succeeds with 200. A link"],
  ["same-response", { effect: "refused", status: 409 }, "got the first response again, and now gets 409. A client"],
  [
    "same-response-and-status",
    { effect: "same-response", status: 200, firstStatus: 201 },
    "gets 200 after 201. A client",
  ],
] as const)(
  "a repeat that is no longer %s raises a question, which keeps the run from passing",
  ([was, repeat, words]) => {
    const facts = { repeat, snapshot: { name: "a.routes.yaml", logs: [] }, acceptingLine: "A: its value" };
    expect(judged(route([order()], right(), facts)).verdict).toBe("pass");
    const report = reportOfGroup(route([order()], right(), { ...facts, savedRepeat: was }));
    expect(report).toMatchObject({ verdict: "inconclusive", weakEvidence: [{ changedRoute: expect.any(String) }] });
    expect(report.routes?.[0]?.ofSnapshot).toBeUndefined();
    const [question] = runSummaryOf(report).questions;
    expect(question?.text).toContain(words);
    expect(question?.text).toMatch(/If you intend that, set `A: its value` in a.routes.yaml$/);
  },
);

test("a route with uncounted effects loses its ticks, but neither its pass nor its impossible cells", () => {
  const once = [row("orders", { total: "5" })];
  const trials = PLAYED.map((situation) => trial(situation, once));
  expect(judged(route(once, trials)).ticks).toEqual(PLAYED);
  const { ticks, cells, routes } = judged(route(once, trials, { hasUncountedEffects: true }));
  expect([ticks, routes[0]?.result]).toEqual([[], "pass"]);
  expect(cells.filter(({ state }) => state === "impossible")).toHaveLength(OTHERS.length);
});

test("a run in which no defect could fail any route does not pass", () => {
  const once = [row("orders", { total: "5" })];
  const one = route(
    once,
    PLAYED.map((situation) => trial(situation, once)),
  );
  const ignoring = { ...one, rules: { ...one.rules, ignore: ["orders"] } };
  expect([judged(one).verdict, judged(ignoring).verdict]).toEqual(["pass", "inconclusive"]);
});

test("an answer about a field of a JSON column leaves its other fields alone", () => {
  const change = row("customers", { "doc/tries": "2", "doc/balance": "5" });
  const difference = { change, side: "other", column: "doc/tries", actual: "2", expected: "1" } as const;
  const lines = choicesAt(route([change], []), difference).map(({ line }) => line);
  expect(lines).toContain('tables.ignore: ["customers.doc/tries"]');
});
