import { expect, test } from "vitest";
import { groupOf as sketchOf } from "../../../../dev/testing/group-sketch.ts";
import type { RelatedGroup, RelatedMeasure, RelatedTrait, RelatedTrial } from "../../../../model/run/related.ts";
import { relatedFootprints, relatedTables } from "./related-footprints.ts";

type Values = RelatedTrial["values"];

const rows = (place: string, ...traits: RelatedTrait[]): RelatedMeasure => ({
  source: "table",
  kind: "count",
  place,
  traits: ["named", ...traits],
});
const column = (place: string, name: string): RelatedMeasure => ({ ...rows(place), kind: "value", column: name });

/** Judges the order `b a`. `clean` has the state after each sequence, such as `a b`. A repeated `a` changes nothing. */
function judged(
  kind: RelatedGroup["kind"],
  measures: RelatedGroup["measures"],
  clean: Readonly<Record<string, Values>>,
  reversed: Values,
  refused: RelatedTrial["refused"] = {},
) {
  const trialOf = (words: string, values: Values, of: RelatedTrial["kind"] = "clean"): RelatedTrial => {
    const sent = words.split(" ").filter(Boolean);
    return { reference: words, kind: of, sent, words, values, refused, isUnfinished: false };
  };
  const once = Object.entries({ "": {}, ...clean }).map(([words, values]) => trialOf(words, values));
  const { tallies, obstacles } = relatedFootprints([
    {
      name: "group",
      kind,
      members: ["a", "b"],
      measures,
      tables: ["some"],
      dependencies: [],
      queries: [],
      ignoredFields: null,
      omitted: [],
      obstacles: [],
      isQuiet: true,
      rules: { count: [], ignore: [], queried: [], records: [] },
      trials: [...once, ...once, trialOf("a a", clean["a"] ?? {}, "repeat"), trialOf("b a", reversed, "order")],
    },
  ]);
  const wrong = (tallies.get("b a") ?? []).filter(({ least }) => least !== 1);
  return { found: wrong.map(({ site, least, isProof }) => `${site} ${least}${isProof ? "" : "?"}`), obstacles };
}

test("a history and a version may count fewer events, and a balance may not", () => {
  const measures = { steps: rows("steps"), plans: rows("plans"), v: column("plans", "v"), sum: column("plans", "sum") };
  const last = { steps: 1, plans: 1, v: 1, sum: 20 };
  const clean = { a: { ...last, sum: 10 }, b: last, "a b": { steps: 2, plans: 1, v: 2, sum: 30 } };
  expect(judged("inOrder", measures, clean, last)).toEqual({ found: ["sum 0"], obstacles: [] });
});

test("rows that only pile up prove no state, so the run asks for a read request", () => {
  const clean = { a: { steps: 1 }, b: { steps: 1 }, "a b": { steps: 2 } };
  const { obstacles } = judged("inOrder", { steps: rows("steps") }, clean, { steps: 2 });
  expect(obstacles).toEqual([expect.stringContaining("related.group.read")]);
});

test.each([
  ["has no event id", [], ["grants 2"]],
  ["holds only the event id", ["message-id"], []],
  ["holds the event id and a customer", ["message-id", "substance"], ["grants 2?"]],
] as const)("a row for each event fails, passes, or raises a question: it %s", (_, traits, found) => {
  const measures = { grants: rows("grants", ...traits), orders: rows("orders") };
  const [once, twice] = [
    { grants: 1, orders: 1 },
    { grants: 2, orders: 1 },
  ];
  expect(judged("same", measures, { a: once, b: once, "a b": twice }, twice).found).toEqual(found);
});

test("two tables that a worker updates do not excuse each other", () => {
  const measures = { work: rows("work", "consumed"), payouts: rows("payouts", "consumed") };
  const [once, twice] = [
    { work: 1, payouts: 1 },
    { work: 2, payouts: 2 },
  ];
  expect(judged("same", measures, { a: once, b: once, "a b": twice }, twice).found).toEqual(["work 2?", "payouts 2?"]);
});

test("a mail that only one member sends is lost if the other member comes first", () => {
  const measures = { orders: rows("orders"), mail: { ...rows("DATA at smtp"), source: "call" as const } };
  const both = { orders: 1, mail: 1 };
  expect(judged("same", measures, { a: both, b: { orders: 1 }, "a b": both }, { orders: 1 }).found).toEqual(["mail 0"]);
});

test("a member that is never accepted, or members that change nothing, are no pass", () => {
  const clean = { a: {}, b: {}, "a b": {} };
  expect(judged("same", {}, clean, {}, { b: "402" }).obstacles).toEqual([
    expect.stringContaining("b was never accepted"),
  ]);
  expect(judged("same", {}, clean, {}).obstacles).toEqual([expect.stringContaining("changed only logs")]);
});

test("a call that a group repeats under an undeclared key is a question with both answers", () => {
  const resentCalls = [{ dependency: "mail", route: "POST /emails" }];
  const { warnings } = relatedTables([sketchOf({ kind: "scheduled", measures: {}, resentCalls }, [])]);
  expect(warnings.flatMap(({ choices }) => choices.map(({ line }) => line))).toEqual([
    "dependencies: { mail: { key: { header: Idempotency-Key } } }",
    "dependencies: { mail: { ignoresKeys: true, atMostOnce: true } }",
  ]);
});
