import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";
import { costsOf, readCosts, sumOf } from "./test-costs.ts";
import { leftOutOf, patternWithout, TURN_SECONDS, turnsOf } from "./test-turns.ts";

const costs = readCosts(PROJECT);
const week = Array.from({ length: 7 }, (_, day) => leftOutOf(costs, 20_000 + day));

test("each test with a cost runs within a week, and a nightly one does not", () => {
  for (const [path, tests] of Object.entries(costs)) {
    const names = Object.keys(tests);
    const unrun = names.filter((name) => week.every((leftOut) => leftOut.get(path)?.includes(name)));
    expect(unrun, path).toEqual(names.filter((name) => tests[name] === null));
  }
});

test("each turn keeps its budget, also with twice as many tests", () => {
  const copies = Object.fromEntries(Object.entries(costs).map(([path, tests]) => [`copy/${path}`, tests]));
  for (const turn of [...turnsOf(costs), ...turnsOf({ ...costs, ...copies })])
    expect(sumOf(turn.map(({ seconds }) => seconds))).toBeLessThan(TURN_SECONDS * 1.02);
});

test("the tests of users' data, of secrets, and of earlier releases always run", () => {
  const paths = week.flatMap((leftOut) => [...leftOut].filter(([, names]) => names.length > 0).map(([path]) => path));
  expect(paths.filter((path) => /safety|sandbox|secret|release|project-copy/.test(path))).toEqual([]);
  expect(leftOutOf({ file: { "it hides secrets": null, other: null } }, 1).get("file")).toEqual(["other"]);
});

test("without a seed, nothing is left out", () => {
  expect(leftOutOf(costs, null).size).toBe(0);
});

test("only a whole name is left out, so a new or renamed test runs", () => {
  const pattern = patternWithout(["a suite > p50 > 1 (ms)", "b"]);
  const names = ["a suite p50 > 1 (ms)", "b", "b again", "new b"];
  expect(names.filter((name) => pattern.test(name))).toEqual(["b again", "new b"]);
});

test("a recording shares the time of a file, keeps nightly and unmeasured tests, and drops deleted ones", () => {
  const tests = [{ name: "new", seconds: 30 }, { name: "nightly", seconds: 10 }, { name: "left" }, { name: "failed" }];
  const before = { nightly: null, left: 7, deleted: 9 };
  expect(costsOf({ path: "", seconds: 20, tests }, before)).toEqual({ new: 15, nightly: null, left: 7 });
});
