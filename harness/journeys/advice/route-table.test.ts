import { expect, test } from "vitest";
import { reportOfGroup } from "../../dev/testing/route-sketch.ts";
import { group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import type { RouteFacts } from "../../model/run/route-facts.ts";
import { type CellGap, SITUATION_IDS } from "../../model/run/scorecard.ts";
import { scorecardOf } from "../../report/reporters/scorecard.ts";
import { rowOf } from "./route-table.ts";

const ONCE = [row("orders", { total: "30" })];
const TWICE = [...ONCE, ...structuredClone(ONCE)];
const SETTLED = SITUATION_IDS.map((situation): CellGap => ({ situation, kind: "impossible", reason: "no key" }));

/** Builds a route with one correct repeat, and one race that ends with the changes in `raced`. */
function routeOf({ gaps = [], ...facts }: Partial<RouteFacts> = {}, raced = ONCE) {
  return group({ A201: ONCE, "A201 A201": ONCE }, { ...KEYED, pairs: [], gaps: [...SETTLED, ...gaps], ...facts }, [
    played("A201 A201", ONCE, { kind: "repeat", reference: "repeat" }, { situation: "retry" }),
    played("A201 A201", raced, { reference: "race" }, { situation: "races", isSecondPlay: true }),
  ]);
}

const PASSED = reportOfGroup(routeOf());

/** Returns the result of the first route, and its marks in the columns `retry` and `races`. */
function marksOf(own = routeOf(), others: (typeof own)[] = [], report = {}) {
  const { result, cells = [] } = rowOf(own, [own, ...others], { ...PASSED, ...report });
  return [result, ...["retry", "races"].map((id) => cells.find(({ situation }) => situation === id)?.state)].join(" ");
}

const gap = (more: object): CellGap => ({
  situation: "races",
  kind: "limit",
  reason: "why",
  candidate: "a race",
  partner: "A",
  ...more,
});

test.for([
  [{}, "limit"],
  [{ kind: "listed" }, "limit"],
  [{ kind: "undecided" }, "limit"],
  [{ partner: undefined, identity: { partner: "A" } }, "limit"],
  [{ kind: "implied" }, "pass"],
  [{ partner: "C" }, "pass"],
  [{ situation: "user" }, "pass"],
] as const)("an unplayed race with %j gives its partner the mark %s", ([more, mark]) => {
  const other = routeOf({ route: "B", gaps: [gap({ kind: "implied", candidate: "another race" }), gap(more)] });
  expect(marksOf(routeOf(), [routeOf({ route: "C" }), other])).toBe(`pass pass ${mark}`);
});

test("a failed race takes the tick from the partner too", () => {
  const facts = { route: "B", requests: { A: { route: "A" } } };
  const marks = [ONCE, TWICE].map((raced) => marksOf(routeOf(), [routeOf(facts, raced)]));
  expect(marks).toEqual(["pass pass pass", "pass pass limit"]);
});

test("a route with a part in the failure of another one does not pass", () => {
  const violations = [[], ["C", "A"]].map((partners) => ({ route: { name: "B", partners } }));
  expect(marksOf(routeOf(), [], { invariants: [{ violations }] })).toBe("inconclusive pass limit");
});

test.for(["second", "missing"])("a %s write that the self-check has missed takes each tick", (defect) => {
  const proof = [{ operation: "A", name: "orders", second: "fails", missing: "fails", [defect]: "passes" }];
  expect(marksOf(routeOf(), [], { proof, reasons: ["blind"] })).toBe("inconclusive undecided undecided");
});

test.for<[string, Partial<RouteFacts>, string]>([
  ["an undecided candidate prevents a pass", { gaps: [gap({ kind: "undecided" })] }, "inconclusive pass undecided"],
  [
    "an open pair reaches the cell",
    { mayRace: true, pairs: [{ id: "a", route: "B", result: "open" }] },
    "pass pass limit",
  ],
  [
    "a rule does not hide an open entry of its candidate",
    { gaps: [gap({}), gap({ kind: "implied" })] },
    "pass pass limit",
  ],
  ["a route that was given up has no tick", { notTested: "refused" }, "inconclusive undecided undecided"],
  ["a route that is left out has no tick", { answer: "untested" }, "skip limit limit"],
  [
    "a repeat with a server error earns no tick",
    { repeat: { effect: "server-error", status: 500 } },
    "skip limit pass",
  ],
  [
    "a repeat that may run again earns no tick",
    { onceBy: {}, answer: "allowed", repeat: { effect: "runs-again", status: 201 } },
    "skip limit pass",
  ],
])("%s", ([, facts, marks]) => expect(marksOf(routeOf(facts))).toBe(marks));

test("a failed trial prevents a pass, even if it does not fail the run", () => {
  expect(marksOf(routeOf({}, TWICE))).toBe("inconclusive pass fail");
});

test("the row of the partner of a failed race says why it has a question mark, whatever else is open", () => {
  const own = routeOf({ mayRace: true, gaps: [gap({})], pairs: [{ id: "a", route: "B", result: "unbuilt" }] });
  const failed: object = { invariants: [{ violations: [{ route: { name: "B", partners: ["A"] } }] }] };
  const routes = [rowOf(own, [own], { ...PASSED, ...failed })];
  const { rows, footnotes } = scorecardOf({ ...PASSED, verdict: "inconclusive", routes });
  expect(rows[0]).toMatchObject({ mark: "inconclusive", footnote: 1 });
  expect(footnotes).toEqual(["the route is undecided, because it has a part in the failure of B"]);
});

test("a route whose own race explains the failure of its partner does not refer back to that partner", () => {
  const own = routeOf({ mayRace: true });
  const wrong = ["orders: extra"];
  const violations = [
    { route: { name: "A", partners: [], identity: { family: "duplicate-race", wrong } } },
    { route: { name: "B", partners: ["A"], identity: { family: "pair-race", partner: "A", wrong } } },
  ];
  const failed: object = { invariants: [{ violations }] };
  const { cells = [] } = rowOf(own, [own], { ...PASSED, ...failed });
  expect(cells.find(({ situation }) => situation === "races")?.reason).toBe("its race with B has failed too");
});
