import { expect, test } from "vitest";
import { rowsOf, withOneRetry, type ZooOutput, type ZooRow } from "./zoo-retry.ts";

/** The outcomes of the reference and of a broken target, separated by a space. */
function rows(outcomes: string): ZooRow[] {
  const ids = ["reference", "race"];
  return outcomes.split(" ").map((outcome, index) => ({ id: ids[index], outcome, details: "" }) as ZooRow);
}

test.each<[string, string, string, string, string[]]>([
  ["a right zoo runs once", "right right", "wrong wrong", "right right", []],
  ["a missed defect is not retried", "right wrong", "right right", "right wrong", []],
  ["after a false alarm nothing is retried", "wrong inconclusive", "right right", "wrong inconclusive", []],
  ["an inconclusive reference is retried", "inconclusive right", "right", "right right", ["reference"]],
  ["an inconclusive target is retried", "right inconclusive", "inconclusive right", "right right", ["race"]],
  ["there is only one retry", "right inconclusive", "right inconclusive", "right inconclusive", ["race"]],
  ["a false alarm during a retry counts", "right inconclusive", "wrong right", "wrong right", ["race"]],
])("%s", (_, first, second, expected, retried) => {
  const asked: string[] = [];
  const named: string[] = [];
  const run = (ids: readonly string[]): ZooRow[] => {
    asked.push(...ids);
    return rows(second);
  };
  expect(withOneRetry(rows(first), run, ({ id }) => named.push(id))).toEqual(rows(expected));
  expect({ asked, named }).toEqual({ asked: retried, named: retried });
});

test.each([
  ["pass", [], "right"],
  ["inconclusive", [], "inconclusive"],
  ["fail", ["at-most-one-effect"], "wrong"],
  ["inconclusive", ["at-most-one-effect"], "wrong"],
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

const reference = { verdict: "pass", violated: [], accused: false, reasons: [] } as const;
const caught = {
  id: "race",
  verdict: "fail",
  caught: true,
  declared: ["a"],
  violated: ["a"],
  missed: [],
  undeclared: [],
} as const;

test.each([
  [{}, "right"],
  [{ caught: false }, "wrong"],
  [{ wrongRepair: "found none" }, "wrong"],
  [{ caught: false, verdict: "pass", violated: [] }, "wrong"],
  [{ caught: false, verdict: "inconclusive", violated: [] }, "inconclusive"],
] as const)("a broken target that differs from a caught one by %j is %s", (changes, outcome) => {
  expect(rowsOf({ targets: [{ ...caught, ...changes }], reference })[1]).toMatchObject({ outcome });
});

test("a target that did not run is wrong", () => {
  const found = rowsOf({ targets: [], reference, notRun: [{ id: "job", reason: "no Python" }] });
  expect(found.map(({ outcome }) => outcome)).toEqual(["right", "wrong"]);
});
