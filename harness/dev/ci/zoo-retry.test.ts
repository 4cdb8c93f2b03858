import { expect, test } from "vitest";
import { rowsOf, withOneRetry, type ZooOutput, type ZooRow } from "./zoo-retry.ts";

/** The outcomes of the reference and of a broken target. */
type Outcomes = readonly ZooRow["outcome"][];

test.each<[string, Outcomes[], Outcomes, string[]]>([
  ["a right zoo runs once", [["right", "right"]], ["right", "right"], []],
  ["after a false alarm nothing is retried", [["accused", "wrong"]], ["accused", "wrong"], []],
  ["an undecided reference is retried", [["wrong", "right"], ["right"]], ["right", "right"], ["reference"]],
  [
    "a missed race is retried",
    [
      ["right", "wrong"],
      ["wrong", "right"],
    ],
    ["right", "right"],
    ["race"],
  ],
  [
    "a second miss counts",
    [
      ["right", "wrong"],
      ["right", "wrong"],
    ],
    ["right", "wrong"],
    ["race"],
  ],
  [
    "a false alarm during a retry counts",
    [
      ["right", "wrong"],
      ["accused", "right"],
    ],
    ["accused", "right"],
    ["race"],
  ],
])("%s", (_, runs, expected, retried) => {
  const asked: string[] = [];
  const named: string[] = [];
  const run = (ids: readonly string[]): ZooRow[] => {
    asked.push(...ids);
    const outcomes = runs[ids.length === 0 ? 0 : 1] ?? [];
    return outcomes.map((outcome, index) => ({ id: index === 0 ? "reference" : "race", outcome, details: "" }));
  };
  expect(withOneRetry(run, ({ id }) => named.push(id)).map(({ outcome }) => outcome)).toEqual(expected);
  expect({ asked, named }).toEqual({ asked: retried, named: retried });
});

test.each([
  ["pass", [], "right"],
  ["inconclusive", [], "wrong"],
  ["fail", ["at-most-one-effect"], "accused"],
  ["inconclusive", ["at-most-one-effect"], "accused"],
] as const)(
  "a correct target or client with the verdict %s and the violations %j is %s",
  (verdict, violated, outcome) => {
    const outputs: ZooOutput[] = [
      { targets: [], reference: { verdict, violated, accused: violated.length > 0, reasons: [] } },
      { clients: [{ id: "correct", verdict, violated, declared: [], isAsDeclared: verdict === "pass" }] },
    ];
    expect(outputs.flatMap(rowsOf)).toMatchObject([{ outcome }, { outcome }]);
  },
);

test("a broken target is right only if it was caught and got its repair", () => {
  const caught = { id: "race", caught: true, declared: ["a"], violated: ["a"], missed: [], undeclared: [] };
  const targets = [caught, { ...caught, caught: false }, { ...caught, wrongRepair: "found none" }];
  const rows = rowsOf({ targets, reference: { verdict: "pass", violated: [], accused: false, reasons: [] } });
  expect(rows.slice(1).map(({ outcome }) => outcome)).toEqual(["right", "wrong", "wrong"]);
});

test("a target that did not run is wrong", () => {
  const reference = { verdict: "pass", violated: [], accused: false, reasons: [] } as const;
  const rows = rowsOf({ targets: [], reference, notRun: [{ id: "job", reason: "no Python" }] });
  expect(rows.map(({ outcome }) => outcome)).toEqual(["right", "wrong"]);
});
