/**
 * Splits the slow live tests into "turns", which are groups of equal cost. The seed selects one turn to run. More tests
 * lead to more turns, so a run does not get longer. A test without a recorded cost always runs.
 */
import { sumOf, type TestCosts } from "./test-costs.ts";

/** The full names of the tests that a run leaves out, by the path of the built file. */
export type LeftOut = ReadonlyMap<string, readonly string[]>;

/** Consecutive tests of one file, which run together. */
interface Batch {
  readonly path: string;
  readonly names: string[];
  seconds: number;
}

/** The total duration of the group of slow tests that one CI run selects. Three workers share this time. */
export const TURN_SECONDS = 1_450;
/**
 * The maximum duration of a batch. One worker runs the whole batch, so a longer batch would leave the other workers
 * idle at the end.
 */
const BATCH_SECONDS = 100;

/** Tests that have one of these in their path or name always run. */
const ALWAYS = [
  // Tests that protect the data of users.
  /safety|sandbox|project-copy|(existing|given)-server/,
  /nothing of the user's|a user's server|is not changed|nothing is sent before|never sent to|allowHost/,
  // Tests that protect secrets.
  /secrets|kept-secret|(no|its|prints a) (secret|password)|stays out of|stays secret|no file contains/,
  // Tests of compatibility with earlier releases.
  /release[\w.-]*\.test|(first|earlier|former) release/,
  // Tests of each fault, each invariant, and the first commands that a user types.
  /harness\/faults\/|simulated-server|cli\/readme/,
];

export function leftOutOf(costs: TestCosts, seed: number | null): LeftOut {
  if (seed === null) return new Map();
  const turns = turnsOf(costs);
  const turn = turns[seed % turns.length] ?? [];
  const runs = (path: string, name: string): boolean =>
    alwaysRuns(path, name) || turn.some((batch) => batch.path === path && batch.names.includes(name));
  return new Map(
    Object.entries(costs).map(([path, tests]) => [path, Object.keys(tests).filter((name) => !runs(path, name))]),
  );
}

/** Assigns each batch to the turn that is cheapest so far, starting with the most expensive batch. */
export function turnsOf(costs: TestCosts): readonly (readonly Batch[])[] {
  const batches = batchesOf(costs).sort((one, other) => other.seconds - one.seconds);
  const turns = Array.from({ length: Math.ceil(secondsOf(batches) / TURN_SECONDS) || 1 }, (): Batch[] => []);
  for (const batch of batches)
    turns.reduce((cheapest, turn) => (secondsOf(turn) < secondsOf(cheapest) ? turn : cheapest)).push(batch);
  return turns;
}

/**
 * Returns a pattern that matches every test name except `names`. Vitest puts " > " after the suite when it reports a
 * name, but a space when it matches a name.
 */
export function patternWithout(names: readonly string[]): RegExp {
  const literals = names.map((name) => name.replaceAll(/[$()*+.?[\\\]^{|}]/g, "\\$&").replaceAll(" > ", " (?:> )?"));
  return new RegExp(`^(?!(?:${literals.join("|")})$)`);
}

function alwaysRuns(path: string, name: string): boolean {
  return ALWAYS.some((pattern) => pattern.test(`${path} ${name}`));
}

function batchesOf(costs: TestCosts): Batch[] {
  const batches: Batch[] = [];
  for (const [path, tests] of Object.entries(costs)) {
    for (const [name, seconds] of Object.entries(tests)) {
      if (seconds === null || alwaysRuns(path, name)) continue;
      const last = batches.at(-1);
      if (last?.path === path && last.seconds + seconds <= BATCH_SECONDS) {
        last.names.push(name);
        last.seconds += seconds;
      } else batches.push({ path, names: [name], seconds });
    }
  }
  return batches;
}

function secondsOf(batches: readonly Batch[]): number {
  return sumOf(batches.map(({ seconds }) => seconds));
}
