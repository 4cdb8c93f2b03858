/**
 * Splits the slow live tests into "turns", which are groups of equal cost. The seed selects one turn to run. A
 * test always runs if it has no recorded cost, or if `always.ts` lists it.
 */
import { grouped } from "../../core/grouped.ts";
import { hashOf } from "../../core/random.ts";
import { alwaysRuns } from "./always.ts";
import { sumOf, type TestCosts } from "./test-costs.ts";

/** The full names of the tests that a run leaves out, by the path of the built file. */
export type LeftOut = ReadonlyMap<string, readonly string[]>;

/**
 * CI runs each slow test only once in this many runs. Tests of the engine in `journeys/` run twice as often as the
 * rest, because that code changes most.
 */
export const TURNS = { engine: 20, rest: 40 };

export function turnsOf(path: string): number {
  return /^dist\/harness\/journeys\/(?!record\/)/.test(path) ? TURNS.engine : TURNS.rest;
}

/**
 * Puts the tests in a fixed order, and cuts that list into parts of equal cost. So a changed cost moves only tests next
 * to a cut, and most files run their setup in only one turn. The order by hash spreads each folder over all turns.
 */
export function leftOutOf(costs: TestCosts, seed: number | null): LeftOut {
  const leftOut = new Map<string, string[]>();
  if (seed === null) return leftOut;
  const tests = testsOf(costs)
    .filter(({ path, name }) => !alwaysRuns(path, name))
    .sort((one, other) => hashOf(one.path) - hashOf(other.path));
  for (const [turns, own] of grouped(tests, ({ path }) => turnsOf(path))) {
    const turnSeconds = sumOf(own.map(({ seconds }) => seconds)) / turns || 1;
    let before = 0;
    for (const { path, name, seconds } of own) {
      const turn = Math.min(Math.floor((before + seconds / 2) / turnSeconds), turns - 1);
      before += seconds;
      if (turn !== seed % turns) leftOut.set(path, [...(leftOut.get(path) ?? []), name]);
    }
  }
  return leftOut;
}

/** The recorded cost of the tests that a run has in one file. */
export function runningSeconds(costs: TestCosts, leftOut: LeftOut, path: string): number {
  const running = Object.entries(costs[path] ?? {}).filter(([name]) => !leftOut.get(path)?.includes(name));
  return sumOf(running.map(([, seconds]) => seconds));
}

export function testsOf(costs: TestCosts): { path: string; name: string; seconds: number }[] {
  return Object.entries(costs).flatMap(([path, tests]) =>
    Object.entries(tests).map(([name, seconds]) => ({ path, name, seconds })),
  );
}

/**
 * Returns a pattern that matches every test name except `names`. Vitest puts " > " after the suite when it reports a
 * name, but a space when it matches a name.
 */
export function patternWithout(names: readonly string[]): RegExp {
  const literals = names.map((name) => name.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(" > ", " (?:> )?"));
  return new RegExp(`^(?!(?:${literals.join("|")})$)`);
}
