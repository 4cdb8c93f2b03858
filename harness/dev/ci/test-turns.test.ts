import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { SITUATION_IDS } from "../../model/run/scorecard.ts";
import { PROJECT } from "../testing/command.ts";
import { ALWAYS, alwaysRuns, TWINS } from "./always.ts";
import { costsOf, readCosts, sumOf, type TestCosts } from "./test-costs.ts";
import { leftOutOf, patternWithout, runningSeconds, TURNS, testsOf, turnsOf } from "./test-turns.ts";

/** `.ci/run` may take 45 minutes. The rest is for new tests, which have no cost yet, and for a slow day. */
const LIMIT_SECONDS = 43 * 60;
/** The steps without live tests, on two cores. */
const OTHER_STEPS_SECONDS = 640;
/** The worker time for the files without a cost, and for the imports of all files. */
const FAST_FILES_SECONDS = 600;
const WORKERS = 3;
/** How much longer CI takes than the recorded costs predict. One run took 48 minutes, where they predicted 38. */
const SLOWER_TIMES = 1.28;

const costs = readCosts(PROJECT);
const tests = testsOf(costs);
const CYCLE = Array.from({ length: TURNS.rest }, (_, day) => day);
const schedule = scheduleOf(costs);

/** Returns each test with the days on which it runs, in the cycle that begins with `firstSeed`. */
function scheduleOf(some: TestCosts, firstSeed = 0) {
  const cycle = CYCLE.map((day) => leftOutOf(some, firstSeed + day));
  return testsOf(some).map((one) => ({
    ...one,
    days: CYCLE.filter((day) => !cycle[day]?.get(one.path)?.includes(one.name)),
  }));
}

/** Whether a test exists. It also searches the file, because a new test has no recorded cost yet. */
function hasTest(path: string, words: string): boolean {
  const texts = [...Object.keys(costs[path] ?? {}), readFileSync(join(PROJECT, path), "utf8")];
  return texts.some((text) => text.includes(words));
}

test("each test runs within as many consecutive seeds as there are turns", () => {
  for (const some of [schedule, scheduleOf(costs, 20_007)])
    expect(some.filter(({ path, days: [first = Infinity] }) => first >= turnsOf(path))).toEqual([]);
  expect(turnsOf("dist/harness/journeys/races.integration.test.js")).toBe(TURNS.engine);
});

test("each cost is a number, and belongs to a file that exists", () => {
  expect(tests.filter(({ seconds }) => !Number.isFinite(seconds) || seconds < 0)).toEqual([]);
  expect(Object.keys(costs).filter((path) => !existsSync(join(PROJECT, path)))).toEqual([]);
});

test.each(CYCLE)("the estimated time of CI at seed %i is within its limit", (seed) => {
  const leftOut = leftOutOf(costs, seed);
  const files = Object.keys(costs).map((path) => runningSeconds(costs, leftOut, path));
  const live = Math.max((sumOf(files) + FAST_FILES_SECONDS) / WORKERS, ...files);
  expect(SLOWER_TIMES * (OTHER_STEPS_SECONDS + live), "narrow, merge, or delete slow tests").toBeLessThan(
    LIMIT_SECONDS,
  );
});

test.each([
  /without a meaning, no broken route passes/,
  /a correct service passes on each route/,
  /harness\/faults\/|released-runs/,
  /^\S*(sandbox|secret|project-copy|(existing|given)-server|suite-role)/,
  /secrets|(no|its|prints a) (secret|password)|stays out of|stays secret|no file contains/,
  /nothing of the user's|a user's server|is not changed|nothing is sent before|never sent to|allowHost/,
])("the tests that match %s run at every seed", (pattern) => {
  const guards = schedule.filter(({ path, name }) => pattern.test(`${path} ${name}`));
  expect(new Set(guards.map(({ days }) => days.length))).toEqual(new Set([CYCLE.length]));
});

test("each entry of always.ts matches a test, so a renamed guard cannot begin to take turns", () => {
  expect(ALWAYS.filter(({ path, names }) => !names.every((words) => hasTest(path, words)))).toEqual([]);
});

test.each(["rivals", "states", ...SITUATION_IDS])("%s has a broken and a correct case at every seed", (subject) => {
  const { file, broken, correct } = TWINS[subject] ?? expect.fail("name both tests in TWINS of always.ts");
  const path = `dist/harness/${file}.test.js`;
  expect([broken, correct].filter((words) => !hasTest(path, words) || !alwaysRuns(path, words))).toEqual([]);
});

test("a new slow test leaves most of the work in its turn", () => {
  const after = scheduleOf({ ...costs, added: { slow: 60 } });
  const moved = schedule.filter(({ days }, index) => days.join() !== after[index]?.days.join());
  expect(sumOf(moved.map(({ seconds }) => seconds))).toBeLessThan(sumOf(tests.map(({ seconds }) => seconds)) / 5);
});

test("without a seed, nothing is left out", () => {
  expect(leftOutOf(costs, null).size).toBe(0);
});

test("only a whole name is left out, so a new or renamed test runs", () => {
  const pattern = patternWithout(["a suite > p50 > 1 (ms)", "b"]);
  const names = ["a suite p50 > 1 (ms)", "b", "b again", "new b"];
  expect(names.filter((name) => pattern.test(name))).toEqual(["b again", "new b"]);
});

test("a recording shares the time of a file, keeps unmeasured tests, and drops deleted ones", () => {
  const timed = [{ name: "new", seconds: 30 }, { name: "old", seconds: 10 }, { name: "left" }, { name: "failed" }];
  const before = { old: 1, left: 7, deleted: 9 };
  expect(costsOf({ path: "", seconds: 20, tests: timed }, before)).toEqual({ new: 15, old: 5, left: 7 });
});
