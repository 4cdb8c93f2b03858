/** A scheduled run takes whatever is due. So no trial may leave an item to the next one. */
import { isOverlap, type TrialPlan } from "../../model/run/trial-plan.ts";
import { trialOf } from "../../plan/trial-steps.ts";
import type { Bookings } from "./bookings.ts";
import type { Group } from "./group.ts";
import type { Trial } from "./trial.ts";

interface Runner {
  readonly group: Group;
  readonly bookings: Bookings;
  readonly trials: readonly Trial[];
  newTrial(plan: TrialPlan): Trial;
  playOwn(plan: TrialPlan, work: (trial: Trial) => Promise<unknown>): Promise<void>;
  pause(pause: "afterMessageMs"): Promise<void>;
}

/** For a group of requests that does not say so: does one of them change an object that it does not name? */
export async function takesOtherObjects(runner: Runner): Promise<boolean> {
  const { group, bookings } = runner;
  const [member] = group.members;
  if (group.kind !== "same" || !group.hasSetup || !member || group.members.some(({ way }) => way !== "request"))
    return false;
  await runner.playOwn(trialOf("clean", []), async () => true);
  let isTaken = false;
  await runner.playOwn(trialOf("clean", []), async (trial) => {
    await bookings.newWork();
    await trial.send([member], () => 0);
    const work = await bookings.newWork();
    const placesOf = (owner?: Trial) =>
      new Set(work.flatMap((one) => (one.isNamed && one.trial === owner ? one.place : [])));
    const [own, other] = [placesOf(trial), placesOf(runner.trials[0])];
    isTaken = own.size > 0 && [...own].every((place) => other.has(place));
  });
  return isTaken;
}

/**
 * Ends a trial. Two runs that get in each other's way may leave an item to the next run, so that one comes too. Items
 * that got no run are taken outside of all trials.
 */
export async function takeDueItems(runner: Runner, trial: Trial): Promise<void> {
  const { bookings, group } = runner;
  const [member] = group.members;
  if (!bookings.takesAll || member === undefined) return;
  const run = async (own: Trial): Promise<void> => {
    await own.sendAgain(member, 0);
    await runner.pause("afterMessageMs");
  };
  if (trial.plan.steps.some(isOverlap) && !(await isComplete(runner, trial)))
    await bookings.during(trial, () => run(trial));
  if (trial.messages.length === 0) {
    const sweep = runner.newTrial(trialOf("idle", []));
    sweep.values = trial.values;
    await bookings.outside(() => run(sweep));
  }
}

/** It has as many changes and calls with its name as a clean run. */
async function isComplete({ bookings, trials }: Runner, trial: Trial): Promise<boolean> {
  const work = await bookings.activity();
  const countOf = (owner?: Trial): number => work.filter((one) => one.isNamed && one.trial === owner).length;
  const [setup, clean] = [0, 1].map((steps) =>
    trials.find(({ plan }) => plan.kind === "clean" && plan.steps.length === steps),
  );
  return countOf(clean) > countOf(setup) && countOf(trial) === countOf(clean);
}
