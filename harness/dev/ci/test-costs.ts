/**
 * Stores the durations ("costs") of the slow live tests. `IDEMPROOF_TEST_COSTS=record` updates them for the tests that
 * run.
 */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The worker seconds of each test, keyed by its full name. */
export type FileCosts = Readonly<Record<string, number>>;
/** The costs of all files, keyed by the path of the built file. */
export type TestCosts = Readonly<Record<string, FileCosts>>;

export interface TimedFile {
  readonly path: string;
  readonly seconds: number;
  /** `seconds` is missing if this run did not measure the test. */
  readonly tests: readonly { readonly name: string; readonly seconds?: number }[];
}

const PATH = "harness/dev/ci/test-costs.json";
/** A test file that takes less time than this gets no recorded cost, so CI always runs it. */
const SLOW_FILE_SECONDS = 8;
/** The property tests of the invariants run among the live tests. They guard verdicts, so they get no cost. */
const LIVE_FILE = /\.(integration|long)\.test\.js$/;

export function readCosts(project: string): TestCosts {
  return JSON.parse(readFileSync(join(project, PATH), "utf8")) as TestCosts;
}

export function recordCosts(project: string, files: readonly TimedFile[]): void {
  const costs = { ...readCosts(project) };
  for (const file of files) costs[file.path] = costsOf(file, costs[file.path] ?? {});
  const kept = Object.entries(costs)
    .filter(([path, tests]) => LIVE_FILE.test(path) && isSlow(tests) && existsSync(join(project, path)))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  writeFileSync(join(project, PATH), `${JSON.stringify(Object.fromEntries(kept), null, 2)}\n`);
}

/**
 * Divides the file's total time among its tests. So setup time is included, and concurrent tests do not count twice.
 */
export function costsOf(file: TimedFile, before: FileCosts): FileCosts {
  const scale = file.seconds / (sumOf(file.tests.map(({ seconds }) => seconds)) || 1);
  const entries = file.tests.flatMap(({ name, seconds }) => {
    const ofName = sumOf(file.tests.filter((test) => test.name === name).map((test) => test.seconds));
    const cost = seconds === undefined ? before[name] : Math.round(ofName * scale * 10) / 10;
    return cost === undefined ? [] : [[name, cost] as const];
  });
  return Object.fromEntries(entries);
}

export function sumOf(costs: readonly (number | undefined)[]): number {
  return costs.reduce<number>((sum, cost) => sum + (cost ?? 0), 0);
}

function isSlow(tests: FileCosts): boolean {
  return sumOf(Object.values(tests)) >= SLOW_FILE_SECONDS;
}
