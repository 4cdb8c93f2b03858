/**
 * Explores the interleavings of each pair of concurrent messages in a group, with one trial for each. Those with the
 * fewest switches between the messages run first.
 */

import { FLOOR_SWITCHES } from "../../../model/run/interleaving.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { trialInStoryOf } from "../../../model/run/trial-steps.ts";
import { InterleavingSearch } from "../../../service/store-proxy/interleaving-search.ts";
import { schedulerPartsOf } from "../../run/interleavings/interleavings.ts";
import type { Scheduled } from "../../run/interleavings/scheduler.ts";
import { touchesOldItems } from "./due-items.ts";
import { type Interleave, interleave, pairInWords, type SchedulerParts } from "./interleave.ts";
import type { ObjectRunner } from "./object-runner.ts";

/**
 * The time limit per pair for interleavings with one switch. The report says how many did not run. `growing` applies to
 * a job that gets slower with each run.
 */
const FLOOR_MS = { usual: 60_000, growing: 3_000 };
/**
 * After `ms`, a quick run stops searching a pair that has had `played` interleavings, as many as a request with a key
 * gets. It also stops after `missed` plans were not followed, which happens if each run lists all old items.
 */
const QUICK = { ms: 8_000, played: 16, missed: 4 };

interface Limits {
  /** The total time for the interleavings with more than one switch. */
  readonly ms?: number;
  readonly isQuick?: boolean;
}

type Parts = Omit<SchedulerParts, "isHarmless">;

/** Each plan in `races` must have one step that delivers two messages concurrently. */
export async function playInterleavings(
  runner: ObjectRunner,
  races: readonly TrialPlan[],
  { ms = 0, isQuick = false }: Limits,
): Promise<void> {
  if (races.length === 0) return;
  const { running, signal } = runner.stage;
  await using waits = await running.lockWaits(signal);
  const parts = await schedulerPartsOf(waits);
  const endsAt = performance.now() + ms;
  for (const [index, race] of races.entries())
    await playRace(runner, race, parts, { ms: (endsAt - performance.now()) / (races.length - index), isQuick });
}

async function playRace(
  runner: ObjectRunner,
  race: TrialPlan,
  parts: Parts,
  { ms, isQuick }: Required<Limits>,
): Promise<void> {
  const { stage } = runner;
  const { now, journal } = stage;
  const index = race.steps.findIndex((step) => step.do === "deliver" && step.members.length === 2);
  const burst = race.steps[index];
  if (burst?.do !== "deliver") throw new Error(`${race.words} has no race`);
  const { members } = burst;
  const search = new InterleavingSearch(members[0] === members[1] ? "at-start" : "none");
  const floorMs = (await touchesOldItems(runner)) ? FLOOR_MS.growing : FLOOR_MS.usual;
  const from = performance.now();
  let [played, missed] = [0, 0];
  const gaps: string[] = [];
  while (performance.now() - from < (search.level <= FLOOR_SWITCHES ? Math.max(floorMs, ms) : ms)) {
    const hasEnough = played >= QUICK.played || missed >= QUICK.missed;
    if (isQuick && hasEnough && performance.now() - from >= QUICK.ms) break;
    const interleaving = search.next();
    if (interleaving === null) break;
    const step: Interleave = { do: "interleave", members, moves: interleaving.plan };
    const plan = trialInStoryOf(race, race.kind, race.steps.with(index, step));
    await runner.playOwn(plan, async (trial) => {
      for (const earlier of race.steps.slice(0, index)) await runner.step(trial, earlier);
      const [one, other] = members.map((name) => runner.memberOf(trial, name));
      if (one === undefined || other === undefined) return false;
      played += 1;
      const isHarmless: SchedulerParts["isHarmless"] = (move) => search.isHarmless(move);
      const scheduled = await interleave(
        stage,
        { trial, pair: [one, other], step, number: played },
        { ...parts, isHarmless },
      );
      if (scheduled.followed === "not" || scheduled.isCutShort) missed += 1;
      if (played === 1 && one === other && one.command !== undefined && isKeptOut(scheduled))
        gaps.push(keptOut(one.name));
      if (scheduled.followed !== "not") search.learn(interleaving, scheduled.moves, scheduled.planned);
      if (index + 1 < race.steps.length) await runner.pause("afterMessageMs");
      for (const later of race.steps.slice(index + 1)) await runner.step(trial, later);
      return true;
    });
  }
  const left = search.left();
  if (missed > 0) gaps.push(`${missed} of ${played} interleavings did not run in the planned order`);
  journal.record({
    type: "explored",
    at: now(),
    scenario: stage.scenario,
    endpoint: pairInWords(members),
    start: "fresh",
    played,
    left,
    switches: left === 0 ? null : search.level - 1,
    ...(gaps.length > 0 && { gaps }),
  });
}

/** Whether the second run sent no statement while the first run was held at its first statement. */
function isKeptOut({ moves }: Scheduled): boolean {
  return moves.length > 0 && !moves.some(({ side, since }) => side === 1 && since === 0);
}

function keptOut(name: string): string {
  return `a second run of ${name} takes no step while the first is at work. If the lock on a file stops it, that holds on one machine only`;
}
