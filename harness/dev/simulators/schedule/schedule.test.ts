import timers from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { PHASES } from "../../../journeys/trials/columns/list.ts";
import { TURN_MS } from "../../../journeys/trials/schedule/agenda.ts";
import {
  falseTicks,
  keptRefused,
  type Mistakes,
  misplaced,
  needlesslyOpen,
  overtaken,
  playedTwice,
  tooEarly,
  unawaited,
  unconfirmed,
  unplayed,
  wronglyLeftOut,
} from "./mistakes.ts";
import { withOneRoute } from "./one-route.ts";
import { simulate } from "./simulate.ts";
import { momentMs, type World, worlds } from "./world.ts";

const OF_ANY_RUN = [falseTicks, keptRefused, wronglyLeftOut, unplayed, needlesslyOpen, misplaced];
const tokensMs = fc.array(fc.oneof(fc.constant(Infinity), momentMs), { minLength: 1, maxLength: 4 });

/** Asserts that no generated world shows these mistakes. It skips fast-check's shrinking, which would take minutes. */
function assertNone(mistakes: readonly Mistakes[], all: fc.Arbitrary<World>, numRuns: number): Promise<void> {
  const property = fc.asyncProperty(all, async (world) => {
    const simulation = await simulate(world);
    expect(mistakes.flatMap((find) => find(simulation))).toEqual([]);
  });
  return fc.assert(property, { numRuns, endOnFailure: true, unbiased: true });
}

test("each chosen trial runs once and in its order, however turns and helpers divide the work", () =>
  assertNone([...OF_ANY_RUN, playedTwice, unconfirmed, tooEarly, unawaited], worlds(), 30));

const alone = { tokensMs: fc.constant([Infinity]), choice: fc.constant(undefined) };

test("all routes get their repeats, then their openings, then the rest, and last searches and restarts", () => {
  const long = worlds(alone).filter(({ routes }) => routes.length > 1 && routes.every(({ isMinor }) => !isMinor));
  return assertNone([overtaken], long, 15);
});

test.each([
  ["minor", 50_000, "deadlocks 0"],
  ["minor", 0, "errors 0"],
  ["wrong", 50_000, "errors 0"],
] as const)(
  "an error that is %s, with a restart of %d ms, is confirmed after %s",
  async (outcome, restartMs, before) => {
    const trials: World["routes"][number]["trials"] = {
      errors: [outcome, "wrong", "right"],
      deadlocks: ["right"],
      kills: ["right"],
    };
    const [world] = fc.sample(worlds(alone), 1) as [World];
    const { log } = await simulate({ ...world, restartMs, routes: [{ isMinor: false, trials }] });
    const ids = log.flatMap(({ trial }) => trial?.id.split(": ")[1] ?? []);
    expect(ids[ids.lastIndexOf("errors 0") - 1]).toBe(before);
  },
);

test("a slow opening of duplicates ends before the errors of any route begin", async () => {
  const trials = { "held duplicates": Array(5).fill("wrong"), errors: Array(20).fill("right") };
  const [world] = fc.sample(worlds(alone), 1) as [World];
  const { log } = await simulate({ ...world, routes: Array(6).fill({ isMinor: false, trials }) });
  const titles = log.map(({ trial }) => trial?.phase.title);
  expect(titles.lastIndexOf("held duplicates")).toBeLessThan(titles.indexOf("errors"));
});

test("each turn of a phase is longer than the one before, because it repeats the phase's probes", () =>
  withOneRoute({ deadlocks: 100, declines: 100 }, async ({ play, time }) => {
    for (const length of [1, 2, 3]) {
      const fromMs = time.nowMs;
      await play("deadlocks");
      expect(Math.floor((time.nowMs - fromMs) / TURN_MS)).toBe(length);
    }
  }));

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
