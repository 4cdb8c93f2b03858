import { expect, test } from "vitest";
import { sketchedHandler } from "../../../../dev/testing/handler-sketch.ts";
import { differencesBetween, type StateChange } from "../../../../model/run/state-changes.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import type { Conflict, ConflictFacts } from "../../experiments/rivals/conflicts.ts";
import { contestedColumns } from "./contested-columns.ts";
import { ordersOf } from "./orders.ts";
import { lackOf, outcomeOf } from "./pair-race.ts";
import { pairsAmong, resultBeforePlays } from "./pairs.ts";

/** Builds a request from a list of steps. An update changes the only row of its table, and an insert adds a row. */
function requestOf(name: string, text: string): JourneyRequest {
  const steps = sketchedHandler(text).points;
  const changes = steps.flatMap(({ at }) =>
    at.kind === "write" ? { kind: at.statement?.name.split(" ")[0], place: at.place, was: { n: "0" } } : [],
  );
  const reads = steps.flatMap(({ at, tables }) => (at.kind === "read" ? tables : []));
  return { name, shape: name, steps, changes, reads, response: { status: 200 } } as unknown as JourneyRequest;
}

/** For each pair of the first request, returns its closest conflict, and its result if that needs no play. */
function pairsFor(own: string, others: readonly string[], { usesOthers = false } = {}) {
  const [request, rest] = [requestOf("own", own), others.map((text, at) => requestOf(`other ${at}`, text))];
  const recording = {
    all: [request, ...rest],
    rowsOf: ({ changes, name }: JourneyRequest) =>
      changes.map(({ kind, place }) => ({
        place,
        after: { n: "1" },
        ...(kind === "update" ? { id: "1", before: { n: "0" } } : { id: name }),
      })),
    owns: () => false,
    sourcesOf: (one: JourneyRequest) => (usesOthers && one === request ? rest : []),
    withSources: (some: unknown) => some,
  };
  const facts = {
    recording,
    isEffect: (place: string) => place !== "log",
    isPolled: () => false,
  } as unknown as ConflictFacts;
  const pairs = pairsAmong(request, facts);
  expect(pairs.filter(({ other }) => other === request)).toHaveLength(1);
  return pairs.flatMap((pair) =>
    pair.other === request ? [] : (resultBeforePlays(request, pair, facts) ?? pair.conflicts[0]?.kind),
  );
}

test("no number of closer rivals crowds out a pair that only reads each other", () => {
  const others = [...Array(40).fill("update c, commit c"), ...Array(40).fill("select b, insert a, commit a")];
  expect(pairsFor("select a, insert b, update c, commit b", others)).toEqual([
    ...Array(40).fill("column"),
    ...Array(40).fill("mutual"),
  ]);
});

test("two requests that change different columns of one row contest both, unless one of them makes the row", () => {
  const [request, other, before] = [requestOf("own", "update a"), requestOf("other", "update a"), { n: "0", m: "0" }];
  const contested = (ours: object) => {
    const sides = [{ row: { place: "a", ...ours } }, { row: { place: "a", before, after: { ...before, m: "1" } } }];
    return contestedColumns(request, { other, conflicts: [{ kind: "row", sides } as unknown as Conflict] });
  };
  expect(contested({ before, after: { ...before, n: "1" } })).toEqual(["a.n in a shared row", "a.m in a shared row"]);
  expect(contested({ after: before })).toEqual([]);
});

test("no-conflict holds for other tables and for logs, but not for a view, the condition of an update, or a job", () => {
  const other = ["select b, insert a, update log, commit a"];
  expect(pairsFor("select c, insert c, update log, commit c", other)).toEqual([]);
  expect(pairsFor("select view, insert b, commit b", other)).toEqual(["mutual"]);
  expect(pairsFor("update a, insert b, commit b", other)).toEqual(["mutual"]);
  expect(pairsFor("insert q, commit q, job, select a", other)).toEqual(["job"]);
});

test("one-look holds for one read of one commit, in either direction", () => {
  const [reader, writer] = ["select a, insert b, commit b", "insert a, commit a"];
  expect([pairsFor(reader, [writer]), pairsFor(writer, [reader])]).toEqual([["one-look"], ["one-look"]]);
  expect([pairsFor(`select a, ${reader}`, [writer]), pairsFor(reader, [`${writer}, ${writer}`])]).toEqual([
    ["read"],
    ["read"],
  ]);
});

test("never-ready-together holds for a sign-up in one commit and a request of its user", () => {
  const signUps = ["insert a, commit a", "insert a, commit a, insert c, commit c", "update a, commit a"];
  expect(pairsFor("select a, select a, insert b, commit b", signUps, { usesOthers: true })).toEqual([
    "apart",
    "read",
    "read",
  ]);
});

test.for(["column", "job", "row", "mutual", "read"])(
  "a %s conflict stays open if its rival cannot be built",
  (kind) => {
    const conflict = { kind, sides: [{ row: { before: {} } }, { row: { before: {} } }] } as unknown as Conflict;
    expect([false, true].map((isApart) => lackOf(conflict, { between: [], isApart, problem: "409" }, false))).toEqual([
      "409",
      undefined,
    ]);
  },
);

test("a race on one conflict does not close another one, unless both are in one table", () => {
  const [raced, open] = [
    { id: "a", hasRaced: true },
    { id: "b", hasRaced: false, reason: "409" },
  ];
  expect([[raced, open], [{ ...open, id: "a" }, raced], [{ ...raced, hasRaced: false }]].map(outcomeOf)).toEqual([
    { result: "unbuilt", reason: "409" },
    { result: "raced" },
    { result: "apart" },
  ]);
});

test("two orders differ by a refusal or by a value, and not by the progress of a job", () => {
  const row = (n: string, sent = "no"): StateChange => ({ kind: "insert", place: "q", cells: { n, sent } });
  const steps = sketchedHandler("insert q, job, update q set sent = $1").points;
  const ordersWith = (second: StateChange, more = {}) =>
    ordersOf(
      {
        alone: [[row("1")], [row("1")]],
        inTurn: [
          [row("1"), second],
          [row("1"), second],
        ],
        hasRefusal: false,
        sharesRow: false,
        steps,
        ...more,
      },
      (one, other) => differencesBetween(one, other, {}).length === 0,
    );
  expect([ordersWith(row("1", "yes")), ordersWith(row("1"), { sharesRow: true })]).toEqual(["independent", "equal"]);
  expect([
    ordersWith(row("2")),
    ordersWith(row("2"), { sharesRow: true }),
    ordersWith(row("1"), { hasRefusal: true }),
  ]).toEqual(Array(3).fill("different"));
});
