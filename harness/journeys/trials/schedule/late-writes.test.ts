import { afterEach, expect, test, vi } from "vitest";
import type { CellGap } from "../../../model/run/scorecard.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { LATE_WRITE_MS, StrayWrites } from "../../play/background/stray-writes.ts";
import { CandidateLog } from "../../play/candidate-log.ts";
import type { RouteRun } from "../../play/route-run.ts";
import { awaitLateWrites, traceLateWrites } from "./late-writes.ts";

const [LOADS, NOTES] = ["loads: extra", "notes: extra"];
const DELAY_MS = 1_500;

afterEach(() => void vi.useRealTimers());

/** A route whose trials start timers. `writes` gives the late write of each trial that has one. */
function routeWith(writes: Record<string, string>) {
  vi.useFakeTimers();
  const [strays, gaps, tried] = [new StrayWrites(), [] as CellGap[], [] as string[]];
  let written: string[] = [];
  const play = ({ words }: TrialPlan) => {
    const [write, atMs] = [writes[words], Date.now()];
    written = [];
    if (write) setTimeout(() => written.push(write), DELAY_MS);
    vi.advanceTimersByTime(100);
    return { play: { base: { atMs }, look: () => undefined } };
  };
  const run = {
    name: "pay",
    setting: {
      service: {},
      learnt: {},
      plays: { send: (plan: TrialPlan) => play(plan).play },
      target: { strays, waits: { settle: () => undefined }, noise: { mayBeOfTimer: () => false } },
    },
    player: {
      play,
      awaitTimers: (ms = LATE_WRITE_MS) => vi.advanceTimersByTime(ms),
      wrongWritesOf: () => written,
      situationOf: () => "errors",
    },
    findings: { hasFailedAt: () => false },
    candidates: new CandidateLog(gaps, (text) => text),
    try: ({ words }: TrialPlan) => void tried.push(words.replace(/, and a wait.*/, "")),
  } as unknown as RouteRun;
  const passes = (...trials: string[]) => {
    for (const plan of trials.map((words) => sequenceTrial("repeat", ["pay"], { words })))
      strays.noteTrial({ route: "pay", plan, beganAtMs: play(plan).play.base.atMs });
  };
  const sees = (write: string) =>
    strays.noteObservation({ route: "pay", wrong: [write], atMs: Date.now() }, Date.now());
  return { run, gaps, tried, passes, sees, search: () => traceLateWrites(run, [run]) };
}

test("a write of an experiment blocks the pass, until a later trial causes the same", async () => {
  const { run, gaps, tried, passes, sees, search } = routeWith({ error: LOADS });
  passes("repeat");
  sees(LOADS);
  await search();
  expect(gaps).toMatchObject([{ kind: "undecided" }]);
  passes("error", "deadlock");
  await awaitLateWrites(run);
  await search();
  expect([tried.at(-1), gaps]).toEqual(["error", []]);
});

test("a trial is found although the write came sooner after it than its timer fires", async () => {
  const { gaps, tried, passes, sees, search } = routeWith({ error: LOADS });
  passes("repeat", "error");
  sees(LOADS);
  await search();
  expect([tried, gaps]).toEqual([["error"], []]);
});

test("the search for one write does not hide the write of a later trial", async () => {
  const { run, tried, passes, sees, search } = routeWith({ repeat: NOTES, error: LOADS });
  passes("repeat");
  run.player.awaitTimers(DELAY_MS);
  sees(NOTES);
  passes("error");
  await search();
  expect(tried).toEqual(["repeat", "error"]);
});

test("a write that no trial causes gets only three searches", async () => {
  const { gaps, tried, passes, sees, search } = routeWith({});
  for (let round = 0; round < 5; round++) {
    passes("repeat");
    sees(LOADS);
    await search();
  }
  expect([tried.length, gaps.length]).toEqual([3, 1]);
});
