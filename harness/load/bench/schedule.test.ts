import { expect, test } from "vitest";
import { BENCH_CLASSES, type BenchClass } from "./report/bench-class.ts";
import { blocksIn, type Load, scheduleOf, type TargetClass } from "./schedule.ts";

const classes: readonly TargetClass[] = [0, 1].flatMap((target) =>
  BENCH_CLASSES.map((name: BenchClass) => ({ target, class: name })),
);
const load: Load = { rate: 500, durationMs: 20_000, pace: "exponential", seed: 7 };
const nameOf = ({ target, class: name }: TargetClass): string => `${target} ${name}`;

test("every block has every class of every target equally often, in a different order", () => {
  const requests = scheduleOf(classes, load);
  const orders = new Set<string>();
  for (let block = 0; block < blocksIn(requests); block += 1) {
    const inBlock = requests.filter((request) => request.block === block);
    const counts = classes.map((one) => inBlock.filter((request) => nameOf(request) === nameOf(one)).length);
    expect(new Set(counts).size).toBe(1);
    orders.add(inBlock.map(nameOf).join());
  }
  expect(orders.size).toBe(blocksIn(requests));
});

test("the same seed gives the same schedule, and another seed another one", () => {
  expect(scheduleOf(classes, load)).toEqual(scheduleOf(classes, load));
  expect(scheduleOf(classes, load)).not.toEqual(scheduleOf(classes, { ...load, seed: 8 }));
});

test("requests start at the rate that was asked for, after a warm-up that is not counted", () => {
  for (const pace of ["exponential", "constant"] as const) {
    const requests = scheduleOf(classes, { ...load, pace });
    const counted = requests.filter(({ block }) => block >= 0);
    const seconds = ((counted.at(-1)?.at ?? 0) - (counted[0]?.at ?? 0)) / 1_000_000;
    expect(counted.length / seconds).toBeGreaterThan(470);
    expect(counted.length / seconds).toBeLessThan(530);
    expect(requests.length).toBeGreaterThan(counted.length);
    expect(requests[0]?.block).toBe(-1);
  }
});

test("constant gaps are equal, and the standard deviation of exponential ones is their mean", () => {
  const gapsOf = (pace: Load["pace"]): number[] => {
    const requests = scheduleOf(classes, { ...load, pace });
    return requests.slice(1).map(({ at }, index) => at - (requests[index]?.at ?? 0));
  };
  expect(new Set(gapsOf("constant"))).toEqual(new Set([2_000]));
  const gaps = gapsOf("exponential");
  const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length;
  const deviation = Math.sqrt(gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0) / gaps.length);
  expect(deviation / mean).toBeGreaterThan(0.9);
  expect(deviation / mean).toBeLessThan(1.1);
});

test("too few requests for ten blocks are a usage error with the number that it takes", () => {
  expect(() => scheduleOf(classes, { ...load, rate: 10, durationMs: 1_000 })).toThrow(
    "expected at least 120 requests (10 blocks of 12 classes), found 10",
  );
});

test("a short bench has ten blocks, too", () => {
  expect(blocksIn(scheduleOf(classes, { ...load, rate: 150, durationMs: 2_000 }))).toBeGreaterThanOrEqual(10);
});
