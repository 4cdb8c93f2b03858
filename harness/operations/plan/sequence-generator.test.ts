import { expect, test } from "vitest";
import { randomOf } from "../../core/random.ts";
import { richTarget } from "../../dev/testing/plan-contexts.ts";
import type { Step } from "../../model/run/scenario.ts";
import { faultOf, isShared, sequenceSchema } from "../../model/run/sequence.ts";
import { batchScenario, firstBatch } from "./sequence-batch.ts";
import { generateSequences } from "./sequence-generator.ts";
import { bySimplicity, simplerSequences } from "./sequence-shrinker.ts";

const context = { ...richTarget, bursts: [2, 50] as const, random: randomOf(1) };
const generate = (seed: number, isAlone = false) =>
  generateSequences(context, { seed, count: 300, leaseMs: 1000, isAlone });

test("the seed decides the sequences, and a history can store each of them", () => {
  expect(generate(1)).toEqual(generate(1));
  expect(generate(1)).not.toEqual(generate(2));
  for (const sequence of [...generate(1), ...generate(1, true)])
    expect(sequenceSchema.parse(sequence)).toEqual(sequence);
});

test("a sequence whose faults would affect others runs alone", () => {
  expect(generate(1).filter(({ steps }) => steps.some(isShared))).toEqual([]);
  expect(generate(1, true).filter(({ steps }) => !steps.some(isShared))).toEqual([]);
  expect(firstBatch(generate(1, true), 24, 3)).toHaveLength(1);
});

test("every fault that leaves a key unfinished is followed by every other", () => {
  const pairs = generate(1).map(({ steps }) =>
    steps
      .flatMap((step) => faultOf(step)?.kind ?? [])
      .slice(0, 2)
      .join(" "),
  );
  const kinds = ["die", "fail", "stall"];
  expect(pairs).toEqual(expect.arrayContaining(kinds.flatMap((one) => kinds.map((other) => `${one} ${other}`))));
});

test("a batch runs each sequence once, and only a few lanes stall a request", () => {
  const sequences = firstBatch(generate(1), 24, 3);
  const plan = batchScenario("fuzz", { purpose: "search", sequences }).plan(context);
  const [step]: readonly Step[] = Array.isArray(plan) ? plan : [];
  const lanes = (step?.do === "together" ? step.lanes : []).map((lane) => JSON.stringify(lane));
  expect(lanes).toHaveLength(24);
  expect(lanes.flatMap((lane) => [...new Set(lane.match(/sequence-\d+-/g))])).toHaveLength(72);
  expect(lanes.filter((lane) => lane.includes('"fault":"delay","ms":1700'))).toHaveLength(6);
});

test("shrinking ends, and tries to remove each step after the first", () => {
  for (const sequence of generate(3).slice(0, 50)) {
    const simpler = simplerSequences(sequence);
    expect(simpler.filter((one) => bySimplicity(one, sequence) >= 0)).toEqual([]);
    for (let index = 1; index < sequence.steps.length; index += 1) {
      expect(simpler).toContainEqual({ ...sequence, steps: sequence.steps.toSpliced(index, 1) });
    }
  }
});
