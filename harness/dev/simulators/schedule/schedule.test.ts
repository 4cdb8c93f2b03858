import timers from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { PHASES } from "../../../journeys/trials/columns/list.ts";
import {
  falseTicks,
  keptRefused,
  type Mistakes,
  misplaced,
  needlesslyOpen,
  playedTwice,
  tooEarly,
  unawaited,
  unconfirmed,
  unplayed,
  wronglyLeftOut,
} from "./mistakes.ts";
import { simulate } from "./simulate.ts";
import { momentMs, type World, worlds } from "./world.ts";

const OF_ANY_RUN = [falseTicks, keptRefused, wronglyLeftOut, unplayed, needlesslyOpen, misplaced];
const tokensMs = fc.array(fc.oneof(fc.constant(Infinity), momentMs), { minLength: 1, maxLength: 4 });

/** A world is not shrunk, because that takes minutes. Each mistake names its trial. */
function assertNone(mistakes: readonly Mistakes[], all: fc.Arbitrary<World>, numRuns: number): Promise<void> {
  const property = fc.asyncProperty(all, async (world) => {
    const simulation = await simulate(world);
    expect(mistakes.flatMap((find) => find(simulation))).toEqual([]);
  });
  return fc.assert(property, { numRuns, endOnFailure: true, unbiased: true });
}

test("each chosen trial runs once and in its order, however turns and helpers divide the work", () =>
  assertNone([...OF_ANY_RUN, playedTwice, unconfirmed, tooEarly, unawaited], worlds(), 30));

test("the trials that an expired token has spoiled run again", () => assertNone(OF_ANY_RUN, worlds({ tokensMs }), 50));

test("kills that end the sessions come last, and cost only their own cell its tick", () =>
  assertNone([...OF_ANY_RUN, tooEarly], worlds({ restartEndsSessions: fc.constant(true) }), 10));

test("wherever the budget ends a run, a cell that lacks a trial has an open candidate", () =>
  assertNone([falseTicks], worlds({ tokensMs, budgetMs: momentMs }), 30));

test("a simulation restores the clock and the phases", async () => {
  const patched = () => [timers.setTimeout, performance.now, PHASES.map((one) => ({ ...one }))];
  const before = patched();
  await assertNone([], worlds({ budgetMs: fc.constant(1_000) }), 1);
  expect(patched()).toEqual(before);
});
