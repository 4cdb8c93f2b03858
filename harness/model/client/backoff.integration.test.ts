import { expect, test } from "vitest";
import { randomOf } from "../../core/random.ts";
import { CHAINS_MAX, growthIn, jitterIn, pauseIn, type Sign, type Waits } from "./backoff.ts";

const RUNS = 100;
type Policy = (attempt: number, chance: number) => number;

/** Adds retry chains until there is a result, as a run does. Counts how many runs end with each result. */
function signsOf(signIn: (chains: readonly Waits[]) => Sign, policy: Policy, retries: number, noiseMs = 1) {
  const counts = { present: 0, absent: 0, open: 0, unseen: 0 };
  for (let seed = 0; seed < RUNS; seed += 1) {
    const { next } = randomOf(seed);
    const wait = (_: unknown, attempt: number) =>
      policy(attempt, next()) + noiseMs * (attempt === 0 ? 10 : 2) * -Math.log(1 - next()) * 0.5;
    const chains: Waits[] = [];
    do chains.push(Array.from({ length: retries }, wait));
    while (signIn(chains) === "open" && chains.length < CHAINS_MAX);
    counts[signIn(chains)] += 1;
  }
  return counts;
}

test.each<[string, Policy, number]>([
  ["full jitter", (attempt, chance) => 100 * 2 ** attempt * chance, 4],
  ["full jitter with two retries", (attempt, chance) => 100 * 2 ** attempt * chance, 2],
  ["short waits", (attempt, chance) => 10 * 2 ** attempt * (1 + chance), 4],
  ["a small jitter", (attempt, chance) => 1000 * 2 ** attempt + 100 * chance, 2],
  ["linear growth", (attempt, chance) => 200 * (attempt + 1 + chance), 3],
  ["a slow first retry", (attempt, chance) => 25 * 2 ** attempt * chance + (attempt === 0 ? 60 : 0), 3],
  ["a floor", (attempt, chance) => Math.max(500, 250 * 2 ** attempt * (1 + chance)), 2],
  ["an early ceiling", (attempt, chance) => Math.min(200, 100 * 2 ** attempt) * chance, 4],
])("a backoff with %s is never reported, and passes in 95 of 100 runs", (_, policy, retries) => {
  for (const signIn of [growthIn, jitterIn]) {
    const { present, absent } = signsOf(signIn, policy, retries);
    expect(absent).toBe(0);
    expect(present).toBeGreaterThanOrEqual(95);
  }
});

test.each<[string, Policy, number]>([
  ["zero", () => 0, 100],
  ["constant", () => 500, 100],
  ["random", (_, chance) => 250 + 250 * chance, 95],
])("waits that are %s do not grow", (_, policy, runs) => {
  expect(signsOf(growthIn, policy, 4).absent).toBeGreaterThanOrEqual(runs);
});

test.each([1, 4])("noise of %d ms is not taken for jitter", (noiseMs) => {
  expect(signsOf(jitterIn, (attempt) => 200 * 2 ** attempt, 4, noiseMs).absent).toBeGreaterThanOrEqual(98);
});

test("on a busy machine, noise is not taken for jitter, and real jitter still shows", () => {
  const whenBusy = (chains: readonly Waits[]) => jitterIn(chains, true);
  expect(signsOf(whenBusy, (attempt) => 300 * 2 ** attempt, 2, 15).present).toBeLessThanOrEqual(2);
  expect(signsOf(whenBusy, (attempt, chance) => 150 * 2 ** attempt * (1 + chance), 2, 15).present).toBe(RUNS);
});

test("one repeat at once after a cut connection is ignored, and more are not", () => {
  expect(pauseIn([[2]])).toBe("unseen");
  expect(pauseIn(Array(2).fill([2, 500, 2]))).toBe("present");
  expect(pauseIn(Array(10).fill([2, 2, 2]))).toBe("absent");
});

test("a delay of the machine is not taken for a wait after a cut connection", () => {
  expect(pauseIn([[2, 500, 2]])).toBe("open");
  expect(pauseIn([[2, 500, 2], ...Array(9).fill([2, 2, 2])])).toBe("absent");
  expect(pauseIn(Array(10).fill([44, 24, 57]), true)).toBe("open");
  expect(pauseIn(Array(2).fill([44, 200, 400]), true)).toBe("present");
});
