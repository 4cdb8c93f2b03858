import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT } from "../testing/command.ts";
import { FILES_IN_TURNS, NIGHTLY_FILES, NIGHTLY_TESTS } from "./nightly-tests.ts";
import { leftOutOf, namesThatRun } from "./part.ts";

const SUITES = ["integration", "long"];
const SEEDS = Array.from({ length: 100 }, (_, seed) => seed);

test("each file with nightly tests exists", () => {
  const paths = [...NIGHTLY_FILES, ...FILES_IN_TURNS.flat(), ...Object.keys(NIGHTLY_TESTS)];
  expect(paths.filter((path) => !existsSync(join(PROJECT, `${path}.test.ts`)))).toEqual([]);
});

test("the tests of safety and of compatibility always run", () => {
  const paths = [...NIGHTLY_FILES, ...FILES_IN_TURNS.flat(), ...Object.keys(NIGHTLY_TESTS)];
  expect(paths.filter((path) => /safety|sandbox|secret|release|project-copy/.test(path))).toEqual([]);
});

test.each(SUITES)("in the suite %s, a seed runs exactly one of each list, and each gets its turn", (suite) => {
  const patterns = SEEDS.map((seed) => namesThatRun(leftOutOf(suite, seed)));
  for (const entry of Object.entries(NIGHTLY_TESTS).flatMap(([path, all]) => (path.endsWith(suite) ? all : []))) {
    const running = patterns.map((pattern) => [entry].flat().filter((text) => pattern.test(`a ${text} b`)));
    expect(new Set(running.map(String))).toEqual(new Set(typeof entry === "string" ? [""] : entry));
  }
});

test("a seed runs exactly one file of each list, and each gets its turn", () => {
  const leftOut = SEEDS.map((seed) => SUITES.flatMap((suite) => leftOutOf(suite, seed).files));
  for (const paths of FILES_IN_TURNS) {
    const running = leftOut.map((files) => paths.filter((path) => !files.includes(`dist/${path}.test.js`)));
    expect(new Set(running.map(String))).toEqual(new Set(paths));
  }
});

test.each(SUITES)("without a seed, the suite %s leaves nothing out", (suite) => {
  const leftOut = leftOutOf(suite, null);
  expect(leftOut).toEqual({ files: [], texts: new Map() });
  expect(namesThatRun(leftOut).test("--resume keeps")).toBe(true);
});
