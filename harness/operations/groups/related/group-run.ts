/**
 * Runs the trials of one group, from a target file or from a Stripe flow, and records their effects.
 *
 * The trials first run without pauses, which suits a service that finishes its work before it responds. If late work
 * appears and may have affected the results, they run again with suitable waits. Faults come last.
 */

import { randomOf } from "../../../core/random.ts";
import type { RelatedGroup } from "../../../model/run/related.ts";
import type { RelatedStep } from "../../../model/run/scenario.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import type { Disturbable } from "../../../model/run/trial-steps.ts";
import { faultOf } from "../../../model/run/trial-steps.ts";
import { isKeyless } from "../../../model/target/related.ts";
import { randomTrial } from "../../plan/trials/random-trials.ts";
import type { ScenarioStage } from "../../run/stage.ts";
import { Bookings } from "./bookings.ts";
import type { Course } from "./course.ts";
import { dropIfLocked } from "./due-items.ts";
import { EarlyLooks, TrialsLeft } from "./early-looks.ts";
import { playFaults } from "./fault-trials.ts";
import { playInterleavings } from "./interleaved-trials.ts";
import { overdueIn, settle } from "./late-work.ts";
import type { ObjectRunner } from "./object-runner.ts";
import { recordOf } from "./record-group.ts";

/** Random trials run in batches. Their total is limited, because each read of the tables covers all earlier objects. */
const RANDOM_TRIALS = { wave: 10, most: 300 };
/** The minimum kill allowance for a request without a key, because no other scenario tests it with kills. */
const KEYLESS_KILLS = 8;

/** `complete` adds the caller's own facts to the recorded group. */
export async function runGroup(
  step: RelatedStep,
  stage: ScenarioStage,
  begin: (bookings: Bookings) => Promise<Course>,
  complete = (group: RelatedGroup) => group,
): Promise<RelatedGroup> {
  const beganMs = Date.now();
  const bookings = await Bookings.begin(stage);
  const first = await begin(bookings);
  const respondedAt = performance.now();
  const settled = () => settle(bookings, respondedAt);
  const { trialWatch: watch } = stage;
  const setting = { stage, isQuick: step.isQuick ?? false, beganMs, complete, settle: settled };
  using looks = watch && !step.only && !step.search ? new EarlyLooks({ ...setting, watch }) : undefined;
  try {
    const isDone = await playOrders(first, step, true, looks).catch((error: unknown) =>
      error instanceof TrialsLeft && error.group === undefined ? false : Promise.reject(error),
    );
    const late = await settled();
    if (looks) looks.late = late;
    const course = late.quietMs > 0 ? await first.slowedBy(late) : first;
    if (course !== first || !isDone) await playOrders(course, step, false, looks);
    const omitted = [...course.omitted, ...(await playLast(course, step))];
    course.runner.afterTrial = undefined;
    await course.runner.play(course.plan.twins);
    const obstacles = await dropIfLocked(course.runner, stage.target.file.work?.comesBackMs !== undefined);
    const group = complete(await recordOf(course.runner, { beganMs, omitted, obstacles, isQuiet: late.isQuiet }));
    return step.search?.do === "fuzz" ? { ...group, hasRandomTrials: true } : group;
  } catch (error) {
    if (error instanceof TrialsLeft && error.group !== undefined) return error.group;
    throw error;
  }
}

/** Runs the trials without faults. Resolves to false if it stopped early. */
async function playOrders(course: Course, step: RelatedStep, isFirst: boolean, looks?: EarlyLooks): Promise<boolean> {
  const { runner, plan } = course;
  runner.afterTrial = looks && (() => looks.afterTrial(course));
  const { only, search, withoutInterleavings } = step;
  const chosen = only?.trials.filter((one) => !faultOf(one)) ?? (search?.do === "explore" ? [] : undefined);
  // Always include the plain repeats. The judge needs them to distinguish a duplicate effect from a row that every
  // attempt writes.
  const repeats = plan.others.filter(({ kind }) => kind === "repeat" && runner.group.kind !== "inOrder");
  const others = chosen === undefined ? plan.others : [...chosen, ...repeats];
  if (runner.pace.isInStep) await runner.play([...plan.clean, ...others]);
  else {
    await runner.play(plan.clean);
    // Stop if events are queued for a worker. They would race there, so the trials must be repeated with pauses anyway.
    const isHasty = isFirst && runner.group.kind === "inOrder" && runner.pace.afterMessageMs === 0;
    if (isHasty && (await overdueIn(runner.bookings)).length > 0) return false;
    await runner.play(others);
  }
  if (looks) looks.ready = course;
  await runner.afterTrial?.();
  if (runner.group.kind !== "inOrder" && !only && !search && withoutInterleavings === null)
    await playInterleavings(runner, plan.races, { isQuick: step.isQuick ?? false });
  // End with a clean trial. Late work that names no object is visible only after the last trial. A held request could
  // hide it, and so could the time of an early check.
  const last = plan.twins.filter(({ story }) => story === undefined).slice(-1);
  if (isFirst) await runner.play(last, { skipsAfterTrial: true });
  return true;
}

/**
 * Runs the expensive trials, only once and after the pauses are known. Resolves to sentences about what was left out.
 */
async function playLast({ runner, plan }: Course, step: RelatedStep): Promise<readonly string[]> {
  const { only, search, withoutInterleavings, rounds } = step;
  const endsAt = performance.now() + (search?.ms ?? 0);
  const needsInterleavings = search === undefined ? runner.group.kind !== "inOrder" : search.do === "explore";
  const unexplored =
    needsInterleavings && withoutInterleavings ? [`no interleaving was run: ${withoutInterleavings}`] : [];
  if (only !== undefined) {
    await runner.play(only.trials.filter(faultOf));
    return [];
  }
  if (search?.do === "explore") {
    if (withoutInterleavings === null) await playInterleavings(runner, plan.races, { ms: search.ms });
    return [
      ...unexplored,
      isKeyless(runner.group.kind)
        ? "`explore` injects no fault: `run` does, for `once` and `scheduled`"
        : "`explore` injects no fault into handlers, and keeps messages in their order: `run` does both",
    ];
  }
  const killsMax = isKeyless(runner.group.kind) ? Math.max(rounds, KEYLESS_KILLS) : rounds;
  const unfaulted = await playFaults(runner, plan.faulted, search === undefined ? killsMax : Infinity, step.isQuick);
  if (search !== undefined) await playRandom(runner, plan.disturbable, search.seed, endsAt);
  return [...unexplored, ...unfaulted];
}

async function playRandom(
  runner: ObjectRunner,
  clean: readonly Disturbable[],
  seed: number,
  endsAt: number,
): Promise<void> {
  const random = randomOf(seed).fork(runner.group.name);
  // Leave out kills. Each has already had its own trial, and would need a replica restart.
  const faulty = runner.trials.flatMap(({ plan }): Disturbable | [] => {
    const { member = "", fault } = faultOf(plan) ?? {};
    return fault === undefined || fault.id === "kill" ? [] : { sequence: plan, movable: [], repeatable: [member] };
  });
  const draw = (): readonly TrialPlan[] => {
    const some = faulty.length > 0 && random.below(3) === 0 ? faulty : clean;
    const one = some[random.below(some.length)];
    return one === undefined ? [] : [randomTrial(one, random)];
  };
  for (
    let count = 0;
    count === 0 || (count < RANDOM_TRIALS.most && performance.now() < endsAt);
    count += RANDOM_TRIALS.wave
  )
    await runner.play(Array.from({ length: RANDOM_TRIALS.wave }, draw).flat());
}
