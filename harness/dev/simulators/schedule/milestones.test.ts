import { expect, test } from "vitest";
import { sequenceTrial } from "../../../journeys/plans/route-plans.ts";
import type { RouteRun } from "../../../journeys/play/route-run.ts";
import { Milestones } from "../../../journeys/resume/milestones.ts";
import type { ListedPhase } from "../../../journeys/trials/columns/listed-phase.ts";
import { standIn } from "./stand-ins.ts";

function begun({ hasJustWorked = true, awaitsLateWrites = false, earlier = new Map<string, unknown>() } = {}) {
  const [trials, observations, postponed] = [[] as object[], [] as object[], [] as object[]];
  const stop = new AbortController();
  const service = { signal: stop.signal, state: { trialPlans: new Map() } };
  const setting = { service, plays: { restoring: {} }, target: { strays: { observations } } };
  const run = standIn<RouteRun>({
    setting,
    trials,
    gaps: [],
    facts: {},
    omitted: new Set(),
    turn: { postponed },
    hasJustWorked,
  });
  const milestones = new Milestones(run, earlier);
  milestones.beginTurn(standIn<ListedPhase>({ title: "errors", awaitsLateWrites }));
  const play = (member: string) =>
    milestones.playCandidate(sequenceTrial("repeat", [member]), async () => trials.push({ reference: trials.length }));
  const finished = () =>
    new Map(milestones.ready.flatMap(({ finishes, result }) => (finishes ? [[finishes, result] as const] : [])));
  return { milestones, play, finished, trials, observations, postponed, stop };
}

test("runs of one trial each finish a phase, and play each round once", async () => {
  const earlier = new Map<string, unknown>();
  const members = ["a", "a", "b (2)", "b (3)"];
  for (const count of members.keys()) {
    const { play, finished, trials } = begun({ earlier });
    for (const member of members.slice(0, count + 1)) expect(await play(member)).toBe(1);
    expect(trials).toHaveLength(1);
    for (const [id, result] of finished()) earlier.set(id, result);
  }
});

test.each([true, false])("a trial counts only if the request works after it (%s)", async (works) => {
  const { milestones, play, finished } = begun({ hasJustWorked: false });
  await play("a");
  expect(finished().size).toBe(0);
  if (!works) milestones.discard();
  milestones.prove();
  milestones.release();
  expect(finished().size).toBe(Number(works));
});

test("an error counts only after the wait for late writes, and after the search for their cause", async () => {
  const { milestones, play, finished, observations } = begun({ awaitsLateWrites: true });
  await play("a");
  observations.push({});
  milestones.release({ hasWaited: true });
  expect(finished().size).toBe(0);
  observations.pop();
  milestones.release({ hasWaited: true });
  expect(finished().size).toBe(1);
});

test("a postponed trial and an interrupted one do not count", async () => {
  const { milestones, play, finished, postponed, stop } = begun();
  await milestones.playPart("a", async () => postponed.push({}) > 0);
  stop.abort();
  await play("b");
  expect(finished().size).toBe(0);
});
